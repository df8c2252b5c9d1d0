/** A consumer never fills the disk. The file enters a mount namespace of its own for a small one. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import {
  binlogUser,
  untilBinlogEndpointListens,
  upWithBinlogEndpoint,
} from '../../../support/binlog/binlog-cluster.ts';
import { consume } from '../../../support/binlog/binlog-consumer.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

/** Less than twice the free space that counts as low. */
const SHORT_BYTES = 180 * 1024 ** 2;

const skip =
  (await findRealMysqld()).reason ??
  (spawnSync('unshare', ['--mount', 'true']).status !== 0 && 'mount namespaces need root');
if (!skip && process.env['RADONDB_TEST_INSIDE'] === undefined) {
  const command = ['unshare', '--mount', process.execPath, ...process.execArgv];
  process.execve('/usr/bin/env', ['env', ...command, ...process.argv.slice(1)], {
    ...process.env,
    RADONDB_TEST_INSIDE: '1',
  });
}

test('a frozen consumer loses its binlogs before free space is low', { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'off' });
  mkdirSync(demo.data);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2000m', 'tmpfs', demo.data]);
  t.after(async () => {
    await demo.run('down', '--delete');
    execFileSync('umount', ['--lazy', demo.data]);
    await demo.close();
  });
  await upWithBinlogEndpoint(demo, {
    storage: { size: '1Gi' },
    binlog: { maxVolumePercent: 1 },
    mysql: { config: { max_binlog_size: '1M' } },
  });
  const login = { ...(await binlogUser(demo)), tls: { mode: 'Required' } };
  await untilBinlogEndpointListens(demo);
  const gtids = async (name) => parseGtidSet(await demo.sql(`SELECT @@GLOBAL.gtid_${name}`));
  const reports = (reason, text) =>
    demo.eventually(reason, async () =>
      (await demo.status()).conditions.some((it) => it.reason === reason && text.test(it.message)),
    );
  await demo.sql('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, b LONGBLOB)');
  const has = await gtids('executed');
  const frozen = await consume(login, { has, onTransaction: () => new Promise(() => {}) });
  t.after(() => frozen.connection.close());
  await demo.eventually('it is listed', async () => (await demo.status()).binlogConsumers?.[0]);
  await demo.sql("INSERT INTO t (b) VALUES (REPEAT('x', 2000000));".repeat(40));
  await reports('BinlogsStillNeeded', /the consumer cdc \(server ID 7\)/);

  const { bavail, bsize } = statfsSync(demo.data);
  execFileSync('fallocate', ['-l', String(bavail * bsize - SHORT_BYTES), join(demo.data, 'fill')]);
  await reports('BinlogsPurgedEarly', /the consumer cdc \(server ID 7\)/);
  const log = join(demo.data, 'clusters/demo/members/demo-0/logs/agent.log');
  await demo.eventually('its stream is ended', async () =>
    readFileSync(log, 'utf8').includes('ended the binlog streams, because free space is short'),
  );
  await demo.sql("INSERT INTO t (b) VALUES ('writes go on')");
  const again = await consume(login, { has });
  assert.match(await again.ended, /The cluster has purged transactions that the consumer needs/);
});
