/** The lead of a migration keeps its copy through its own restarts and those of the source. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const { installation, skip } = await serverOfSeries('8.4');

it('a copy survives a pause and crashes of the lead and the source', { skip }, async (t) => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  let writer: SteadyWriter | undefined;
  t.after(async () => {
    await writer?.close();
    await source.kill();
    await demo.close();
  });
  await source.create();
  await source.sql(`CREATE TABLE shop.large (id INT PRIMARY KEY, pad TEXT);
    INSERT INTO shop.large SELECT id * 10 + d, REPEAT('x', 600) FROM shop.items, shop.digits ORDER BY 1;
    ANALYZE TABLE shop.large;
    CREATE TABLE shop.cache (id INT PRIMARY KEY);
    CREATE EVENT shop.clear ON SCHEDULE EVERY 10 SECOND DO TRUNCATE shop.cache`);
  const { host, port } = source;
  writer = await steadyWriter({ host, port, ...SHOP_USER });
  const bootstrap = { migrate: { host, port, credentialsSecret: 'source' } };
  const migration = { maxCopyMiBPerSecond: 1 };
  await demo.begin(clusterOf('demo', { replicas: 3, bootstrap, migration }));
  await demo.sourceSecret();

  let reached = 0;
  /** The progress must not fall by more than what a crash can cost. */
  const advance = async (what: string, holds = (_status) => true) => {
    const before = reached;
    const status = await demo.until(what, (now) => {
      const percent = now.migration?.progress?.percent;
      assert.ok(!(percent < before - 8), `${what}: from ${before} % back to ${percent} %`);
      return holds(now) && percent > Math.max(before + 2, 10);
    });
    reached = status.migration.progress.percent;
    return status;
  };
  const first = await advance('the copy');
  const { lead } = first.migration;
  const { local } = await demo.member(lead);

  process.kill(local.agentPid, 'SIGSTOP');
  await sleep(4_000);
  process.kill(local.agentPid, 'SIGCONT');
  const second = await advance('progress after a pause', ({ epoch }) => epoch > first.epoch);
  await demo.kill(lead, 'agentPid');
  await advance('progress after a crash of the agent', ({ epoch }) => epoch > second.epoch);
  process.kill(Number(await readFile(join(local.dataDir, 'mysql.new/mysqld.pid'))), 'SIGKILL');
  await demo.blocked('CopyFailed');
  await advance('progress after a crash of mysqld');
  await source.kill();
  await demo.blocked('CopyFailed');
  await source.start();
  const last = await advance('progress after a crash of the source');
  assert.equal(last.migration.lead, lead);

  // The limit would also slow down the comparison. The running attempt keeps it.
  await demo.patch({ migration: { maxCopyMiBPerSecond: null } });
  await demo.until('the end of the copy', ({ migration }) => migration.phase !== 'Copying');
  await source.sql('DROP EVENT shop.clear');
  assert.equal((await demo.ready()).migration.verification.equal, true);
  await source.sql('SET GLOBAL super_read_only=ON');
  const { acknowledged } = await writer.stop();
  await demo.timeCutOver();
  await demo.assertMigrated(source, acknowledged);
});
