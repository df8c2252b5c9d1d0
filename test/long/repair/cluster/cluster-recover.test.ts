/** The primary and one of two replicas lose their disks for good: a person has the cluster begin anew from the replica that is left, and it heals to three (ADR 49). */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import type { RowDataPacket } from 'mysql2/promise';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { type Login, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('radondb recover', { skip }, () => {
  let demo: DemoCluster;
  let login: Login;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    login = await demo.login();
  });
  after(async () => await demo?.close());

  it('is refused while there is a primary, and asks for a word that data may be lost', async () => {
    const { primary = '' } = await demo.status();
    const plain = await demo.run('recover', 'demo', primary);
    assert.equal(plain.code, 2);
    assert.match(plain.err, /bring back one of them with its volume.*--accept-data-loss/);
    const early = await demo.run('recover', 'demo', primary, '--accept-data-loss');
    assert.equal(early.code, 1);
    assert.match(early.err, /is the primary and accepts writes: there is nothing to recover/);
  });

  it('goes on with what the one that is left has, and gives it to the others', async () => {
    const writer = await steadyWriter(login);
    await demo.eventually('writes', async () => writer.measure().written > 0);
    const { acknowledged } = await writer.stop();
    await writer.close();
    await demo.whole();
    const { primary = '', epoch = 0 } = await demo.status();
    const [lost = '', left = ''] = await demo.replicas();
    for (const name of [primary, lost]) {
      const { local } = await demo.member(name);
      process.kill(local.agentPid, 'SIGKILL');
      rmSync(local.dataDir, { recursive: true, force: true, maxRetries: 20 });
    }
    await demo.eventually('nobody is primary', async () => {
      const { conditions = [] } = await demo.status();
      const is = conditions.find(({ type }) => type === 'Available');
      return is?.status === 'False' && Date.now() - Date.parse(is.lastTransitionTime) > 31_000;
    });
    const out = await demo.ok('recover', 'demo', left, '--accept-data-loss');
    assert.match(out, new RegExp(`recovered from the data of ${left}`));
    await demo.whole(180_000);
    const after = await demo.status();
    assert.ok((after.epoch ?? 0) > epoch, `${epoch} → ${after.epoch}`);
    await demo.sql('insert into app.steady values (-1)');
    await demo.whole();
    for (const { name, local } of after.members ?? []) {
      const [host = '', port = ''] = String(local?.mysqlAddress).split(':');
      const { user, password, database } = login;
      const connection = await connectMysql({
        ...{ host, port: Number(port), user, password, database },
      });
      const [rows] = await connection.query<RowDataPacket[]>('SELECT n FROM steady');
      await connection.end();
      const there = new Set(rows.map(({ n }) => n));
      const lacking = [...acknowledged, -1].filter((n) => !there.has(n));
      assert.deepEqual(lacking, [], `acknowledged, and not on ${name}`);
    }
  });
});
