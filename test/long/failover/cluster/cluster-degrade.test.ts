/** Two of three voters lose their disks, and with `quorumLossPolicy: degrade` the cluster heals to three without a person (ADR 56). */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const MANIFEST = join(import.meta.dirname, '../../../support/cluster/ha-degrade.yaml');

describe('quorumLossPolicy: degrade', { skip }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s', '-f', MANIFEST);
    await demo.sql('create table app.kept (n int primary key)');
  });
  after(async () => await demo?.close());

  for (const [round, role] of ['replica', 'primary'].entries()) {
    it(`goes on with a ${role} that is left, and says that writes may be lost`, async () => {
      await demo.sql(`insert into app.kept values (${round})`);
      await demo.whole();
      const { members = [] } = await demo.status();
      const left = members.find((member) => member.role === role);
      const lost = members.flatMap((member) => (member === left ? [] : (member.local ?? [])));
      // Stopped first: neither may be started again before its disk is empty.
      for (const { agentPid } of lost) process.kill(agentPid, 'SIGSTOP');
      for (const { agentPid, mysqldPid } of lost) process.kill(mysqldPid ?? agentPid, 'SIGKILL');
      for (const { dataDir } of lost) rmSync(dataDir, { recursive: true, maxRetries: 20 });
      for (const { agentPid } of lost) process.kill(agentPid, 'SIGKILL');
      await demo.eventually('the time runs', async () =>
        (await demo.read('status', 'demo')).includes('no majority since'),
      );
      const isDone = async (): Promise<boolean> =>
        (await demo.status()).operations?.filter(({ state }) => state === 'Done').length ===
        round + 1;
      await demo.eventually('it is recovered', isDone, 180_000);
      const { operations = [] } = await demo.status();
      assert.equal(operations[0]?.member, left?.name);
      assert.match(operations[0]?.message ?? '', /are lost, including acknowledged ones/);
      await demo.eventually(
        'all vote',
        async () => {
          const { conditions = [] } = await demo.status();
          return conditions.some(({ type, status }) => type === 'Redundant' && status === 'True');
        },
        180_000,
      );
      assert.match(
        await demo.read('status', 'demo'),
        /writes may be lost: the cluster was recovered/,
      );
      assert.equal(await demo.sql('select count(*) from app.kept', '--replica'), `${round + 1}`);
    });
  }
});
