/** Upgrades of a real cluster from MySQL 8.4 to 9.7, under a writer whose every row is checked. */
import assert from 'node:assert/strict';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { connectMysql } from '../../../support/cluster/profile.ts';
import {
  withoutBothSeries as skip,
  startOnOldSeries,
} from '../../../support/cluster/upgraded-demo.ts';

const version = (series, image = null) => ({ mysql: { version: series, image } });
const phase = (name) => (status) => status.upgrade?.phase === name;
const running = (status, series) => status.members.filter((it) => it.version?.startsWith(series));
const reasonOf = (status, type) => status.conditions.find((it) => it.type === type)?.reason;

test('an upgrade waits for its precheck and a backup, and costs one switchover', {
  skip,
}, async (t) => {
  const cluster = await startOnOldSeries(
    t,
    { RADONDB_LOCAL_BACKUPS: 'manual' },
    { routing: { proxy: { enabled: true } } },
  );
  const { demo, until, patch, query, writer } = cluster;
  const before = await cluster.allRun('8.4');
  await query('CREATE TABLE hashed (i INT PRIMARY KEY, h CHAR(32) AS (MD5(i)) STORED)');
  await query("CREATE VIEW digest AS SELECT MD5('a') AS h");
  const refused = await demo.run('upgrade', 'check', 'demo', '--to', '9.7', '-o', 'json');
  assert.equal(refused.code, 1, refused.err);
  const { passed, findings } = JSON.parse(refused.out);
  assert.deepEqual([passed, findings[0].object], [false, 'generated column `app`.`hashed`.`h`']);

  const { host, port, user, password } = await demo.login();
  const versions = [];
  for (const at of [port, Number((await demo.status()).endpoints.replicas.split(':')[1])]) {
    const ssl = { ca: await readFile(join(demo.data, 'clusters/demo/ca.crt')) };
    const session = await connectMysql({ host, port: at, user, password, ssl });
    t.after(() => session.destroy());
    versions.push(await session.on('error', () => {}).prepare('SELECT LEFT(@@version, ?) AS v'));
  }

  await patch(version('9.7'));
  const blocked = await until('the precheck to fail', phase('Blocked'));
  assert.equal(reasonOf(blocked, 'Stalled'), 'UpgradeBlocked');
  assert.equal(running(blocked, '8.4').length, 3);
  await query('ALTER TABLE hashed MODIFY h CHAR(32)');
  assert.match(await demo.ok('upgrade', 'check', 'demo', '--to', '9.7'), /can be upgraded/);

  const { upgrade } = await until('the first restart', phase('UpgradingReplicas'));
  writer.measure();
  const { status: backup } = await cluster.get(`backups/${upgrade.backup}`);
  assert.match(backup.mysqlVersion, /^8\.4/);
  assert.notEqual(backup.verification.outcome, 'Failed');
  const after = await cluster.allRun('9.7');
  assert.deepEqual([after.epoch, after.failovers[0].kind], [before.epoch + 1, 'switchover']);
  for (const moved of versions) assert.deepEqual((await moved.execute([3]))[0], [{ v: '9.7' }]);
  assert.match((await query('TABLE digest'))[0].h, /^0cc175b9/);
  const { longestStallMs } = writer.measure();
  t.diagnostic(
    `switchover: ${after.failovers[0].unavailableMs} ms, longest stall: ${longestStallMs} ms`,
  );
  await assert.rejects(patch(version('8.4')), /cannot be downgraded/);
  const isRequested = (status) => status.backupRequest?.reason === 'Upgraded';
  assert.deepEqual((await until('a request for a backup', isRequested)).recoverable, []);
  await demo.ok('backup', 'create', 'demo', '--no-verify');
  await until('a recoverable period', (it) => it.recoverable.length === 1 && !isRequested(it));
  await cluster.checkWrites();
});

test('a bad image stops at one member, and a held upgrade is rolled back', { skip }, async (t) => {
  const cluster = await startOnOldSeries(t);
  const { demo, until, patch } = cluster;
  const before = await cluster.allRun('8.4');
  await patch({ ...version('9.7', 'mysql:9.99'), upgrade: { holdBeforePrimary: true } });
  const failed = await until('the bad image to be noticed', phase('Failed'));
  assert.match(failed.upgrade.message, /does not start.*needs MySQL 9\.99/);
  assert.equal(running(failed, '8.4').length, 2);

  await patch(version('9.7', 'mysql:9.7'));
  const held = await until('the hold', phase('Held'));
  assert.equal(running(held, '9.7').length, 2);
  const switchover = await demo.run('switchover', 'demo');
  assert.match(switchover.err, /would make the upgrade irreversible/);

  await patch(version('8.4'));
  const after = await cluster.allRun('8.4');
  assert.deepEqual([after.epoch, after.mysqlVersion], [before.epoch, '8.4']);
  await cluster.checkWrites();
});

test('an upgrade loses no write when the primary is killed midway', { skip }, async (t) => {
  const cluster = await startOnOldSeries(t);
  const { demo, until, patch } = cluster;
  const before = await cluster.allRun('8.4');
  const { local } = await demo.member(before.primary);
  await patch(version('9.7'));
  await until('the first member on 9.7', (status) => running(status, '9.7').length === 1);
  process.kill(local.mysqldPid, 'SIGKILL');
  process.kill(local.agentPid, 'SIGKILL');
  const after = await cluster.allRun('9.7');
  const changes = after.failovers.filter(({ epoch }) => epoch > before.epoch).toReversed();
  assert.equal(changes[0].kind, 'failover');
  t.diagnostic(changes.map((it) => `${it.kind} to ${it.to}: ${it.unavailableMs} ms`).join(', '));
  await cluster.checkWrites();
});

test('an upgraded member that loses its data clones the older primary', { skip }, async (t) => {
  const cluster = await startOnOldSeries(t);
  const { demo, until, patch } = cluster;
  const before = await cluster.allRun('8.4');
  await patch({ ...version('9.7'), upgrade: { holdBeforePrimary: true } });
  const [{ name }] = running(await until('the hold', phase('Held')), '9.7');
  const { local } = await demo.member(name);
  process.kill(local.agentPid, 'SIGSTOP');
  process.kill(local.mysqldPid, 'SIGKILL');
  await rm(join(local.dataDir, 'mysql'), { recursive: true, maxRetries: 5 });
  process.kill(local.agentPid, 'SIGKILL');
  await until('its return to 8.4', ({ upgrade }) => upgrade.cloned?.includes(name));
  const held = await until('the second hold', phase('Held'));
  assert.deepEqual([running(held, '9.7').length, held.epoch], [2, before.epoch]);
  await cluster.checkWrites();
});
