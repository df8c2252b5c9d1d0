/** Cascades that are written in one foreign key mode of MySQL 9.7 and applied in the other. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { releasedRoot, THIRD_RELEASE } from '../../../compatibility/released.ts';
import { findArchived } from '../../../support/backup/restore-demo.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { addressOf, conditionOf, Site, until } from '../../../support/sites/site.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';
import {
  CASCADE_ROWS,
  CASCADE_TABLES,
  cascades,
  replaceParent,
} from '../../../support/workloads/cascades.ts';

const { installation, skip } = await serverOfSeries('9.7');
const DEFAULTS = { settings: 'default' } as const;
const MODE = 'SELECT @@innodb_native_foreign_keys';
const native = (value: boolean | null) => ({
  mysql: { config: { innodb_native_foreign_keys: value } },
});

async function write({ runtime, clusterName }: Site, ...statements: string[]): Promise<void> {
  await query(await runtime.login(clusterName), statements.join(';'));
}

/** The first value of the result, from each member. */
async function answers(site: Site, sql: string, database = 'app'): Promise<unknown[]> {
  const login = { ...(await site.runtime.login(site.clusterName)), database, rowsAsArray: true };
  const ask = async ({ local }) =>
    (await query({ ...login, ...addressOf(local.mysqlAddress) }, sql))[0][0];
  return await Promise.all((await site.status()).members.map(ask));
}

async function reaches(site: Site, sql: string, expected: unknown[], database?: string) {
  await until(`${site.name} has the expected values`, async () => {
    assert.deepEqual(await answers(site, sql, database), expected);
    return true;
  });
}

test('a cluster of an earlier release', { skip }, async (t) => {
  const runtime = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' }, DEFAULTS);
  t.after(() => runtime.close());
  // That release stores `durability: standard` in a spec that has `ha`.
  const demo = new Site('demo', { runtime, spec: { ha: { maxLag: '30s' } } });
  const current = runtime.main;
  runtime.main = join(await releasedRoot(THIRD_RELEASE), 'cli/src/main.ts');
  await demo.up();
  await write(demo, ...CASCADE_TABLES);
  await runtime.ok('backup', 'create', 'demo', '--no-verify');
  await write(demo, ...cascades(1));
  await runtime.ok('down');
  runtime.main = current;
  await demo.up();

  async function checkRestore(name: string): Promise<void> {
    await write(demo, `CREATE TABLE ${name} (id INT PRIMARY KEY)`);
    await findArchived(runtime, name);
    await runtime.ok('restore', 'demo', '--into', name, '--replicas', '1', '--no-backup');
    const copy = new Site(name, { runtime });
    await reaches(copy, MODE, [1]);
    assert.deepEqual(await answers(copy, CASCADE_ROWS), [await runtime.sql(CASCADE_ROWS)]);
    await demo.delete(`mysqlclusters/${name}`);
  }

  await t.test('keeps its mode, and is warned', async () => {
    assert.deepEqual(await answers(demo, MODE), [0, 0, 0]);
    await until('the warning', async () =>
      (await runtime.read('status', 'demo')).includes('innodb_native_foreign_keys'),
    );
  });

  await t.test('has an archive that a new cluster restores', () => checkRestore('older'));

  await t.test('keeps equal rows through a rolling change under cascades', async () => {
    const acknowledged: number[] = [];
    let [round, whileMixed, isDone] = [1, 0, false];
    await demo.change({ ...native(true), ha: { durability: null } });
    const rolled = reaches(demo, MODE, [1, 1, 1]).finally(() => {
      isDone = true;
    });
    const writing = async () => {
      for (; !isDone; await sleep(200)) {
        round += 1;
        const statements = ['BEGIN', ...cascades(round), 'COMMIT'];
        // The switchover closes a connection.
        if (await write(demo, ...statements).catch(() => 'failed')) continue;
        acknowledged.push(round);
        if (new Set(await answers(demo, MODE).catch(() => [])).size === 2) whileMixed += 1;
      }
    };
    await Promise.all([rolled, writing()]);
    t.diagnostic(`${acknowledged.length} rounds, ${whileMixed} with members in both modes`);
    assert.ok(whileMixed > 0);
    await write(demo, replaceParent(1));
    await runtime.whole();
    const rows = await runtime.sql(CASCADE_ROWS);
    await reaches(demo, CASCADE_ROWS, [rows, rows, rows]);
    assert.doesNotMatch(rows, /\b13:13\b/);
    for (const n of acknowledged) assert.ok(rows.includes(`,${n}2:${n}9,`), `round ${n} is lost`);
    assert.deepEqual(await answers(demo, 'SELECT @@sync_relay_log'), [10_000, 10_000, 10_000]);
    assert.equal(conditionOf(await demo.cluster(), 'ForeignKeysUnsafe'), undefined);
  });

  await t.test('restores an archive that has both modes', () => checkRestore('mixed'));
});

test('a standby site applies the cascades of the other mode, in both directions', {
  skip,
}, async (t) => {
  const sites = new TwoSites(false, {}, DEFAULTS);
  t.after(() => sites.close());
  await sites.start({ east: 1, west: 1 }, native(false));
  await sites.standby.change(native(null));
  await reaches(sites.standby, MODE, [1]);
  await sites.standby.aimRelay();
  const replicate = async (...statements: string[]) => {
    await write(sites.active, ...statements);
    await reaches(sites.standby, CASCADE_ROWS, await answers(sites.active, CASCADE_ROWS));
  };
  await replicate(...CASCADE_TABLES, ...cascades(1));
  await sites.converged();
  await sites.switch();
  await replicate(...cascades(2), replaceParent(1));
  assert.deepEqual(await answers(sites.standby, MODE), [0]);
});

test('clusters of both modes migrate from a source in either mode', { skip }, async (t) => {
  const runtime = new MigrationDemo({}, DEFAULTS);
  const source = new SourceServer(installation, runtime.folder);
  t.after(async () => {
    await source.kill();
    await runtime.close();
  });
  const onSource = (...statements: string[]) => source.sql(['USE shop', ...statements].join(';'));
  await source.create();
  await onSource(...CASCADE_TABLES, ...cascades(1));
  const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
  const spec = { replicas: 1, bootstrap: { migrate } };
  await runtime.begin(clusterOf('demo', spec), clusterOf('other', { ...spec, ...native(false) }));
  await runtime.sourceSecret(source.caFile);
  const targets = ['other', 'demo'].map((name) => new Site(name, { runtime }));
  const replicate = async (...statements: string[]) => {
    const [{ text }] = (await onSource(...statements, CASCADE_ROWS)).at(-1);
    for (const target of targets) await reaches(target, CASCADE_ROWS, [text], 'shop');
  };
  await replicate();
  await replicate(...cascades(2));
  await source.kill();
  await source.start('--innodb-native-foreign-keys=ON');
  await replicate(...cascades(3), replaceParent(1));
  for (const [mode, target] of targets.entries())
    assert.deepEqual(await answers(target, MODE, 'shop'), [mode]);
});
