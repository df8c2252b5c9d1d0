/** A cluster whose backup store is down: commits, failover, retention and the archive's return. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { containsGtids, EMPTY_GTIDS, parseGtidSet } from '@radondb/api/gtid';
import { followArchive } from '@radondb/backup/archiver';
import { Document, parse } from 'yaml';
import { VolumeStore } from '../../../../lib/backup/src/store/volume-store.ts';
import { readArchive } from '../../../../lib/backup/test/archiver/read-archive.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const SAMPLE = new URL('../../../../manifests/samples/cluster.yaml', import.meta.url);
/** Each statement fills a binlog file; together they exceed 1% of 1 GiB. */
const LARGE_WRITES = "INSERT INTO t (b) VALUES (REPEAT('x', 2000000));".repeat(9);

test('the archive survives an outage of its store', { skip: found.reason ?? false }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => demo.close());
  const manifest = new Document(demo.profile.over(parse(readFileSync(SAMPLE, 'utf8'))));
  manifest.setIn(['spec', 'storage', 'size'], '1Gi');
  manifest.setIn(['spec', 'binlog', 'maxVolumePercent'], 1);
  manifest.setIn(['spec', 'mysql', 'config', 'max_binlog_size'], '1M');
  writeFileSync(join(demo.folder, 'cluster.yaml'), String(manifest));
  await demo.ok('up', '--detach', '-f', join(demo.folder, 'cluster.yaml'));

  const [volume, away] = [join(demo.data, 'backups'), join(demo.data, 'backups-away')];
  const store = new VolumeStore(volume, '');
  const conditionOf = async (type) =>
    (await demo.status()).conditions?.find((it) => it.type === type);
  const hasReason = (type, reason) =>
    demo.eventually(reason, async () => (await conditionOf(type))?.reason === reason, 120_000);
  const binlogsOf = (member) =>
    readdirSync(join(demo.data, 'clusters/demo/members', member, 'mysql'))
      .filter((name) => /^binlog\.\d+$/.test(name))
      .sort();
  const isComplete = async () => {
    const executed = parseGtidSet(
      (await demo.sql('SELECT @@GLOBAL.gtid_executed')).replaceAll('\\n', ''),
    );
    const [namespace] = await store.folders('');
    const [id] = await store.folders(`${namespace}/demo/`);
    const archive = await readArchive(store, `${namespace}/demo/${id}/`);
    const { reached } = followArchive(EMPTY_GTIDS, archive);
    assert.ok(containsGtids(executed, reached));
    return containsGtids(reached, executed);
  };

  await t.test('a new cluster archives and asks for its first backup', async () => {
    await demo.sql('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, b LONGBLOB)');
    await hasReason('Archiving', 'AwaitingBackup');
    assert.equal((await demo.status()).backupRequest?.reason, 'NoBackup');
    assert.match(await demo.ok('status', 'demo'), /recoverable: nothing until a backup/);
    assert.equal(await demo.sql('SELECT @@binlog_expire_logs_auto_purge'), '0');
    await demo.eventually('a complete archive', isComplete);
  });

  await t.test('B6: commits and a failover do not wait for the store', async () => {
    renameSync(volume, away);
    await demo.sql(LARGE_WRITES);
    await hasReason('Archiving', 'ArchiveFailing');
    assert.match((await conditionOf('Archiving'))!.message, /backup volume .* does not exist/);
    const { primary, epoch } = await demo.statusWithPrimary();
    process.kill((await demo.member(primary!)).local.mysqldPid!, 'SIGKILL');
    await demo.eventually('a failover', async () => (await demo.status()).epoch! > epoch!);
    await demo.whole();
    await demo.sql("INSERT INTO t (b) VALUES ('after the failover')");
  });

  await t.test('B5: members keep what the archive lacks, and say so', async () => {
    await hasReason('BinlogRetention', 'BinlogsStillNeeded');
    await sleep(3_000);
    for (const member of ['demo-0', 'demo-1', 'demo-2']) assert.ok(binlogsOf(member).length > 9);
  });

  await t.test(
    'a replica fills the hole of a cloned primary, and then files are purged',
    async () => {
      const [cloned, other] = await demo.replicas();
      await demo.ok('rebuild', 'demo', cloned!);
      await demo.whole();
      await demo.ok('switchover', 'demo', '--to', cloned!);
      rmSync(volume, { recursive: true, force: true });
      renameSync(away, volume);
      await demo.eventually('a complete archive', isComplete);
      await hasReason('Archiving', 'AwaitingBackup');
      await demo.eventually('a purge', async () => binlogsOf(other).length < 9, 120_000);
      await demo.eventually('no finding', async () => !(await conditionOf('BinlogRetention')));
    },
  );
});
