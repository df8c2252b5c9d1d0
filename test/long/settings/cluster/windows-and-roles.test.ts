/** A maintenance window and `spec.primary` on a local cluster, under a writer. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const SPEC = {
  // Half a day from now.
  maintenance: { schedule: `0 ${(new Date().getUTCHours() + 12) % 24} * * *`, duration: '1h' },
  primary: {
    preferred: { members: ['demo-2'] },
    nonPromotable: { members: ['demo-0'] },
    switchBack: { delay: '1s' },
  },
};

describe('a cluster with a maintenance window and roles', { skip }, () => {
  let demo: DemoCluster;
  let writer: SteadyWriter;
  const agents = async () => (await demo.status()).members?.map((it) => it.local?.agentPid);
  const changesAfter = async (epoch: number) =>
    ((await demo.status()).failovers ?? []).filter((it) => it.epoch > epoch).toReversed();

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'cluster.yaml');
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    writeFileSync(file, JSON.stringify({ ...head, spec: SPEC }));
    await demo.ok('up', '-f', file, '--detach', '--timeout', '180s');
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('starts on a promotable voter, and refuses a switchover to the other one', async () => {
    assert.notEqual((await demo.status()).primary, 'demo-0');
    const { code, err } = await demo.run('switchover', 'demo', '--to', 'demo-0');
    assert.equal(code, 1);
    assert.match(err, /spec.primary.nonPromotable selects demo-0/);
  });

  it('defers a restart and applies a dynamic setting', async () => {
    const pids = await agents();
    const spec = { mysql: { config: { table_open_cache: 999, max_connections: 77 } } };
    const kubectl = await kubectlOf(demo);
    await kubectl('patch', 'myc', 'demo', '--type=merge', '-p', JSON.stringify({ spec }));
    await demo.eventually(
      'the dynamic setting',
      async () => (await demo.sql('select @@max_connections')) === '77',
    );
    assert.match(
      await demo.ok('status', 'demo'),
      /Waiting for the maintenance window at \S+: restart of demo-0, demo-1, demo-2/,
    );
    assert.deepEqual(await agents(), pids);
  });

  it('elects the non-promotable voter when no other is running, and moves on without a window', async () => {
    const { primary = '', epoch = 0 } = await demo.status();
    const pidOf = async (name: string) => Number((await demo.member(name)).local.mysqldPid);
    const [writing, other] = [
      await pidOf(primary),
      await pidOf(primary === 'demo-1' ? 'demo-2' : 'demo-1'),
    ];
    process.kill(other, 'SIGKILL');
    process.kill(writing, 'SIGKILL');
    writer = await steadyWriter(await demo.login());
    const leaving = async () => (await changesAfter(epoch)).find((it) => it.from === 'demo-0');
    await demo.eventually('demo-0 hands over', async () => Boolean((await leaving())?.to));
    const { to, cause = '' } = (await leaving()) ?? {};
    // On a starved machine, a failover can come first.
    assert.match(cause, /^switchover from demo-0|^demo-0 stopped responding/);
    assert.notEqual(to, 'demo-0');
  });

  it('runs the pending restart on request, ends on the preferred voter, and loses no write', async () => {
    const { epoch = 0 } = await demo.status();
    // With its own timeout, a command that is too slow says what it was waiting for.
    const out = await demo.ok('maintenance', 'run', 'demo', '--timeout', '150s');
    assert.match(out, /pending maintenance has finished/);
    assert.equal(await demo.sql('select @@table_open_cache'), '999');
    assert.equal((await demo.status()).primary, 'demo-2');
    assert.ok(
      (await changesAfter(epoch)).every((it) => it.kind === 'failover' || it.to !== 'demo-0'),
    );

    await writer.stop();
    writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
  });
});
