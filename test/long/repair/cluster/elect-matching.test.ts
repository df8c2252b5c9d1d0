import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('a failover avoids a replica that differs, although it is ahead of the other', {
  skip: found.reason ?? false,
}, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '180s');
  await demo.sql('CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)');
  await demo.whole();
  const { primary: wrong } = await demo.status();
  const connect = async (name: string) => {
    const session = await adminOf(demo, name, (await demo.member(name)).local.mysqlAddress);
    t.after(() => session.destroy());
    return session.on('error', () => {});
  };
  const unlogged = await connect(wrong);
  await unlogged.query('SET sql_log_bin = 0');
  await unlogged.query('DELETE FROM app.t');
  await demo.ok('switchover', 'demo');
  await demo.whole();
  assert.match((await demo.run('verify', 'demo', '--load', '100')).err, /differs/);
  const { primary, epoch } = await demo.statusWithPrimary();
  const { mysqldPid } = (await demo.member(primary)).local;
  const source = await connect(primary);
  const behind = await connect((await demo.replicas()).find((it) => it !== wrong));
  await behind.query('STOP REPLICA IO_THREAD');
  await source.query('INSERT INTO app.t VALUES (2)');
  process.kill(mysqldPid, 'SIGKILL');
  await demo.eventually('a failover', async () =>
    (await demo.status()).failovers.find((it) => it.epoch > epoch),
  );
  // The member that differs lacks row 1.
  assert.equal(await demo.sql('SELECT SUM(id) FROM t'), '3');
});
