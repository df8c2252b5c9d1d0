/** One manifest starts a cluster on its first day, and restores it after each disaster. */
import assert from 'node:assert/strict';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LOCAL_STORE_CLAIM } from '@radondb/api';
import { dataFolderLayout } from '../../../../local-runtime/src/data-folder/layout.ts';
import { findArchived } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const ROWS = 'SELECT GROUP_CONCAT(v ORDER BY id) FROM t';
const INIT_SQL = `CREATE TABLE IF NOT EXISTS t (id INT AUTO_INCREMENT PRIMARY KEY, v TEXT);
INSERT INTO t (v) VALUES ('init');`;

describe('an optional restore', { skip: 'reason' in found ? found.reason : false }, () => {
  let [demo, file, store] = Array.of();
  const up = () => demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
  const restore = async () => (await demo.status().catch(() => ({}))).restore;

  /** The command may give up on a stalled cluster, which keeps running. */
  async function upUntilFailed() {
    await demo.run('up', '--detach', '--timeout', '20s', '--file', file);
    await demo.eventually('a failure', async () => (await restore())?.phase === 'Failed', 120_000);
    return await restore();
  }

  /** Only the store survives. */
  async function disaster() {
    await demo.ok('down');
    const { backups, formatFile } = dataFolderLayout(demo.data);
    for (const path of (await readdir(demo.data)).map((name) => join(demo.data, name)))
      if (path !== backups && path !== formatFile) await rm(path, { recursive: true });
  }

  /** Writes one row before a backup and one that is only in the archive. */
  async function work(day) {
    await demo.sql(`INSERT INTO t (v) VALUES ('${day}a')`);
    await demo.ok('backup', 'create', 'demo', '--no-verify');
    await demo.sql(`INSERT INTO t (v) VALUES ('${day}b'); CREATE TABLE day${day} (i INT KEY)`);
    await findArchived(demo, `day${day}`);
  }

  before(async () => {
    demo = new DemoCluster();
    file = join(demo.folder, 'cluster.yaml');
    store = join(demo.data, 'backups', 'mysql');
    const spec = {
      replicas: 1,
      mysql: { version: found.installation.version.slice(0, 3) },
      backup: {
        automatic: false,
        store: { volume: { claimName: LOCAL_STORE_CLAIM, path: 'mysql' } },
      },
      bootstrap: { restore: { optional: true } },
      initSql: { sql: INIT_SQL },
    };
    const type = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
    await writeFile(file, JSON.stringify({ ...type, metadata: { name: 'demo' }, spec }));
  });
  after(() => demo?.close());

  it('waits for a missing directory, then starts empty and runs initSql', async () => {
    const { reason, message } = await upUntilFailed();
    assert.equal(reason, 'StoreUnreadable');
    assert.match(message, /directory mysql does not exist/);
    await mkdir(store);
    const isInitialized = async () =>
      (await demo.status()).conditions.some((it) => it.reason === 'InitSqlDone');
    await demo.eventually('initSql', isInitialized, 220_000);
    const started = await restore();
    assert.deepEqual([started.phase, started.reason], ['Skipped', 'StoreEmpty']);
    assert.equal(await demo.sql(ROWS), 'init');
  });

  it('restores the latest timeline after each disaster, and does not repeat initSql', async () => {
    const rows = ['init'];
    const objects = declaredObjects(demo);
    const declare = async (password) => {
      for (const ready of [await objects.database('orders'), await objects.user('web', password)])
        assert.equal(ready.status, 'True', ready.message);
    };
    await declare('Password-0');
    for (const day of [1, 2]) {
      await work(day);
      rows.push(`${day}a`, `${day}b`);
      await disaster();
      await up();
      assert.equal((await restore()).phase, 'Restored');
      assert.equal(await demo.sql(ROWS), rows.join());
      await declare(`Password-${day}`);
      assert.equal(await objects.login('web', `Password-${day}`), 'ok');
      assert.equal(await objects.login('web', `Password-${day - 1}`), '1045');
    }
  });

  it('does not start empty if the store has segments but no backup', async () => {
    await disaster();
    const cluster = join(store, 'default', 'demo');
    for (const timeline of await readdir(cluster))
      await rm(join(cluster, timeline, 'backups'), { recursive: true, force: true });
    assert.equal((await upUntilFailed()).reason, 'BackupNotFound');
  });
});
