/** One multi-table DELETE stops every applier (MySQL bug 102586). No write may be lost by it. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const stopAppliers = (n) => `USE app;
  CREATE TABLE basket${n} (id INT PRIMARY KEY);
  CREATE TABLE line${n} (id INT PRIMARY KEY, basket INT,
    FOREIGN KEY (basket) REFERENCES basket${n} (id) ON DELETE CASCADE);
  INSERT INTO basket${n} VALUES (1), (2);
  INSERT INTO line${n} VALUES (10, 1), (11, 1), (20, 2);
  DELETE b, l FROM basket${n} b STRAIGHT_JOIN line${n} l ON l.basket = b.id WHERE b.id = 1;
  INSERT INTO basket${n} VALUES (3);`;

describe('appliers that stop at one transaction', { skip }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
  });
  after(async () => await demo?.close());

  const condition = async (type) => (await demo.status()).conditions.find((it) => it.type === type);
  const rowsOf = (n) =>
    demo.sql(`SELECT GROUP_CONCAT(id ORDER BY id) FROM app.basket${n}
      UNION ALL SELECT GROUP_CONCAT(id) FROM app.line${n}`);
  const bothStopped = () =>
    demo.eventually('both appliers have stopped', async () => {
      const { reason, message } = await condition('Redundant');
      return reason === 'ApplierStopped' && message.match(/\(1032:/g)?.length === 2;
    });

  it('are reported, rebuilt one at a time under a writer, and can take over again', async () => {
    const login = await demo.login();
    const writer = await steadyWriter(login);
    try {
      await demo.sql(stopAppliers(1));
      await bothStopped();
      const [first] = (await demo.inProcess('status', 'demo')).out.split('\n');
      assert.match(first, /replication has stopped/);
      const refused = await demo.run('force-apply', 'demo', '--ignore-conflicts');
      assert.match(refused.err, /is the primary/);
      await demo.eventually(
        'redundant again',
        async () => {
          const { members, conditions } = await demo.status();
          assert.ok(members.filter(({ state }) => state === 'cloning').length <= 1);
          return conditions.some(({ type, status }) => type === 'Redundant' && status === 'True');
        },
        300_000,
      );
      await writer.stop();
      await demo.whole();
      await demo.ok('switchover', 'demo');
      assert.equal(await rowsOf(1), '2,3\n20');
      writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
    } finally {
      await writer.close();
    }
  });

  it('keep the writes in their relay logs when the primary is lost first', async () => {
    await demo.whole();
    const { local } = await demo.primary();
    await demo.sql(stopAppliers(2));
    await bothStopped();
    // A killed member would be restarted; a frozen one stays away.
    for (const pid of [local.agentPid, local.mysqldPid]) process.kill(pid, 'SIGSTOP');
    try {
      await demo.eventually('no replica can be promoted', async () =>
        /force-apply/.test((await condition('Available')).message),
      );
      assert.match((await demo.run('force-apply', 'demo')).err, /--ignore-conflicts/);
      const out = await demo.ok('force-apply', 'demo', '--ignore-conflicts');
      assert.match(out, /is the primary.*row conflicts ignored; the relay log is saved in/);
      assert.equal(await rowsOf(2), '2,3\n20');
      assert.equal(await demo.sql('SELECT @@GLOBAL.replica_exec_mode'), 'STRICT');
      await demo.sql('INSERT INTO app.basket2 VALUES (4)');
    } finally {
      for (const pid of [local.mysqldPid, local.agentPid]) process.kill(pid, 'SIGCONT');
    }
    await demo.whole(300_000);
    await demo.ok('switchover', 'demo');
    assert.equal(await rowsOf(2), '2,3,4\n20');
  });
});
