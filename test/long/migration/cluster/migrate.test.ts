/** Real servers of older series are migrated under a writer, each with other bad days. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

async function migration(series, name: string, body): Promise<void> {
  const { installation, skip } = await serverOfSeries(series);
  await it(`${series}: ${name}`, { skip }, async (t) => {
    const demo = new MigrationDemo();
    const source = new SourceServer(installation, demo.folder);
    let writer: SteadyWriter | undefined;
    t.after(async () => {
      await writer?.close();
      await source.kill();
      await demo.close();
    });
    await source.create();
    const { host, port } = source;
    writer = await steadyWriter({ host, port, ...SHOP_USER });
    const begin = (tls: string, spec: object) => {
      const migrate = { host, port, credentialsSecret: 'source', tls };
      return demo.begin(clusterOf('demo', { bootstrap: { migrate }, ...spec }));
    };
    const finish = async (migration?: object) => {
      const { acknowledged } = await writer.stop();
      await demo.until('no lag', (it) => it.migration.lagSeconds === 0);
      const tookMs = await demo.timeCutOver(migration);
      await demo.assertMigrated(source, acknowledged);
      t.diagnostic(`cutover: ${tookMs} ms; ${acknowledged.length} acknowledged writes`);
    };
    await body({ demo, source, begin, finish });
  });
}

const waitsFor = (demo, why: RegExp) =>
  demo.until(String(why), ({ migration }) => why.test(migration.message));

await migration('5.7', 'a wrong password, a wrong cell and a managed source', async (it) => {
  const { demo, source, begin, finish } = it;
  await begin('Disabled', { replicas: 1 });
  await demo.sourceSecret(undefined, 'wrong');
  assert.match((await demo.blocked('SourceCheckFailed')).migration.message, /error 1045/);
  assert.match(await demo.ok('logs', 'demo'), /the migration is blocked.*error 1045/);
  await demo.sourceSecret();
  const { migration } = await demo.ready();
  assert.match(migration.warnings.join(), /shop/, 'the account with a native password is listed');

  const unlogged = (name) =>
    `SET sql_log_bin=0; UPDATE shop.items SET name = ${name} WHERE id = 77`;
  await source.sql(unlogged("'other'"));
  const verified = await demo.run('migrate', 'verify', 'demo');
  assert.equal(verified.code, 1);
  assert.match(verified.err, /differs from the source\n.*items/);
  assert.match((await demo.run('migrate', 'cutover', 'demo')).err, /are not verified/);
  await source.sql(unlogged("REPEAT('é', 100)"));
  assert.match(await demo.ok('migrate', 'verify', 'demo'), /all are equal/);

  await source.sql('SET GLOBAL read_only=ON');
  await demo.patch({ migration: { cutOver: true } });
  await waitsFor(demo, /administrators can still write/);
  await finish({ acceptReadOnly: true });
});

await migration('8.0', 'the lead crashes, and accounts change', async (it) => {
  const { demo, source, begin, finish } = it;
  await begin('Required', { replicas: 3 });
  await demo.sourceSecret();
  const first = await demo.ready();
  await source.sql(
    "CREATE USER old IDENTIFIED WITH mysql_native_password BY 'x'; GRANT SUPER ON *.* TO old",
  );
  await demo.kill(first.migration.lead, 'mysqldPid');
  await demo.until('another epoch', ({ epoch }) => epoch > first.epoch);
  await source.sql(
    'CREATE USER older; GRANT SUPER ON *.* TO older; ALTER TABLE shop.digits COMMENT "d"',
  );
  const { conditions, migration } = await demo.ready();
  assert.deepEqual(migration.verification, first.migration.verification);
  assert.ok(!conditions.some(({ type }) => type === 'FenceHolds'));

  await source.sql('SET GLOBAL super_read_only=ON');
  await finish();

  // It is an ordinary cluster now: no filter remains, and the fields go without a restart.
  const before = await demo.ready();
  const pids = async () => (await demo.members()).map(({ local }) => local.agentPid);
  const running = await pids();
  await demo.patch({ bootstrap: null, migration: null });
  const { conditions: after } = await demo.ready();
  assert.equal(after.find(({ type }) => type === 'PendingRestart').status, 'False');
  assert.deepEqual(await pids(), running);
  const login = await demo.login();
  await query(login, 'INSERT INTO shop.digits VALUES (11)');
  await demo.kill(before.primary, 'mysqldPid');
  await demo.until('a failover', ({ epoch, primary }) => epoch > before.epoch && primary);
  assert.deepEqual(await query(login, 'SELECT MAX(d) AS d FROM shop.digits'), [{ d: 11 }]);
  await demo.ready();
  for (const { local } of await demo.members()) {
    const member = { ...login, ...addressOf(local) };
    const filters = 'SELECT * FROM performance_schema.replication_applier_filters';
    assert.deepEqual(await query(member, filters), []);
  }
});

await migration('8.4', 'a filtered binlog, a running applier and a prepared XA', async (it) => {
  const { demo, source, begin, finish } = it;
  await begin('VerifyIdentity', { replicas: 1 });
  await demo.sourceSecret(source.caFile);
  await demo.ready();

  await source.kill();
  await demo.blocked('SourceUnreachable');
  await source.start('--binlog-ignore-db=other');
  await demo.blocked('SourceBinlogIncomplete');
  await source.kill();
  await source.start();

  await source.sql(`XA START 'x'; INSERT INTO shop.digits VALUES (12); XA END 'x'; XA PREPARE 'x';
    SET GLOBAL super_read_only=ON; CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1',
    SOURCE_PORT=${source.port}; START REPLICA SQL_THREAD`);
  await demo.patch({ migration: { cutOver: true } });
  await waitsFor(demo, /the source is a replica/);
  await source.sql('STOP REPLICA');
  await waitsFor(demo, /1 prepared XA transaction/);
  await demo.patch({ migration: { cutOver: false } });
  await demo.ready();
  await source.sql("SET GLOBAL read_only=OFF; XA COMMIT 'x'; SET GLOBAL super_read_only=ON");
  await finish();
});

await migration('8.4', 'a killed copy, purged binlogs and lost transactions', async (it) => {
  const { demo, source, begin } = it;
  await begin('VerifyCA', { replicas: 1, migration: { cutOver: true, maxCopyMiBPerSecond: 1 } });
  await demo.sourceSecret(source.caFile);
  const hasBegun = ({ migration }) => migration !== undefined && migration.phase !== 'Starting';
  await demo.kill((await demo.until('the copy', hasBegun)).migration.lead, 'agentPid');
  await waitsFor(demo, /the source still accepts writes/);

  await source.kill();
  await source.start('--skip-networking');
  await source.sql(`INSERT INTO shop.digits VALUES (13); FLUSH BINARY LOGS;
    PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY`);
  await source.kill();
  await source.start('--super-read-only');
  await demo.blocked('SourceBinlogPurged');
  await source.sql('RESET BINARY LOGS AND GTIDS');
  const { migration, primary } = await demo.blocked('SourceDiverged');
  assert.deepEqual([migration.phase, primary], ['Following', undefined]);
});
