/**
 * A cluster with encryption, initSql, accounts and its own settings runs ordinary SQL through
 * failovers. Then every object and volume is deleted, and the newest backup is corrupted. The same
 * manifests must bring back every archived transaction.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { describeTimelines, inspectPlan } from '@radondb/backup/restore';
import { MysqlConnection } from '@radondb/mysql/checker';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { readObject, type Store } from '../../../lib/backup/src/store/store.ts';
import type { Profile } from '../cluster/profile.ts';
import { eventually } from '../wait.ts';
import { contentOf, ordinarySql } from '../workloads/ordinary-sql.ts';

export interface Scene {
  readonly namespace: string;
  readonly folder: string;
  /** `spec.backup.store`, the Secrets that it names, and the same store opened by the test. */
  readonly storeSpec: object;
  readonly storeSecrets: readonly object[];
  readonly store: Store;
  /** For `inspectPlan`. */
  readonly storeAccess: { readonly credentials?: object; readonly volumeDir?: string };
  readonly mysql?: object;
  readonly profile?: Profile;
  kubectl(args: readonly string[]): Promise<string>;
  /** Where clients reach the primary. */
  address(): Promise<{ host: string; port: number }>;
  killPrimary(name: string): Promise<void>;
  say(what: string): void;
}

const apiVersion = 'radondb.com/v1';
const PASSWORD = 'Orders-password-1';
const STEPS_PER_ROUND = 10;
const CONFIG = {
  default_time_zone: 'Asia/Shanghai',
  sql_mode: 'STRICT_ALL_TABLES,PIPES_AS_CONCAT',
  innodb_ft_min_token_size: 2,
  innodb_default_row_format: 'COMPACT',
};
const SETTINGS =
  'SELECT @@time_zone, @@sql_mode, @@innodb_ft_min_token_size, @@innodb_default_row_format';

export async function surviveDisaster(scene: Scene, seed = 1): Promise<void> {
  const { namespace, store, kubectl, say } = scene;
  const identity = await generateIdentity();
  const file = join(scene.folder, 'manifests.json');
  const items = manifests(scene, identity, await identityToRecipient(identity)).map(
    (it) => scene.profile?.object(it) ?? it,
  );
  await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const get = async (...what) => JSON.parse(await kubectl(['get', ...what, '-o', 'json']));
  const status = async () => (await get('myc', 'demo')).status ?? {};
  const explain = () => kubectl(['get', 'myc,mybk,myu,myd,pods', '-o', 'yaml']);
  const until = (what, look) =>
    eventually(what, look, { withinMs: 400_000, everyMs: 1_000, explain }).then(() => say(what));
  const isReady = ({ status: it }) =>
    it?.conditions?.some((c) => c.type === 'Ready' && c.status === 'True');
  const allReady = async () => (await get('myc,myu,myd')).items.every(isReady);
  const backups = async (count) => (await get('mybk')).items.filter(isReady).length >= count;
  const session = async (work) => {
    const login = { user: 'orders', password: PASSWORD, database: 'orders', dateStrings: true };
    let connection = null;
    await until('the application logs in', async () => {
      const options = { ...login, ...scene.profile?.client, ...(await scene.address()) };
      connection = await MysqlConnection.open(options, {
        connectMs: 20_000,
        statementMs: 60_000,
      }).catch(() => null);
      return connection !== null;
    });
    try {
      return await work((sql) => connection.rows(sql));
    } finally {
      connection.close();
    }
  };
  const steps = ordinarySql(seed);
  const work = () =>
    session(async (rows) => {
      for (let count = 0; count < STEPS_PER_ROUND; count += 1)
        for (const statement of steps.next().value) await rows(statement);
    });
  const failOver = async () => {
    const { primary, epoch } = await status();
    await scene.killPrimary(primary);
    await until('a failover', async () => (await status()).epoch > epoch && (await allReady()));
  };
  const read = () =>
    session(async (rows) => ({
      content: await contentOf(rows, 'orders'),
      settings: await rows(SETTINGS),
      initialized: await rows('SELECT COUNT(*) AS runs FROM app.initialized'),
    }));
  const keys = async () => (await Array.fromAsync(store.list(''))).map(({ key }) => key);

  await kubectl(['apply', '-f', file]);
  await until(
    'the first day begins, with a backup',
    async () => (await allReady()) && (await backups(1)),
  );
  assert.equal((await status()).restore.reason, 'StoreEmpty');
  await work();
  await failOver();
  await work();
  const manual = join(scene.folder, 'backup.json');
  const metadata = { name: 'newest', namespace };
  await writeFile(
    manual,
    JSON.stringify({
      apiVersion,
      kind: 'Backup',
      metadata,
      spec: { clusterRef: { name: 'demo' } },
    }),
  );
  await kubectl(['apply', '-f', manual]);
  await until('the second backup is verified', () => backups(2));
  await failOver();
  await work();
  const before = await read();
  const [{ executed }] = await session((rows) => rows('SELECT @@GLOBAL.gtid_executed AS executed'));
  const now = Date.now();
  await until(
    'all is archived',
    async () => Date.parse((await status()).recoverable.at(-1).to) > now,
  );
  const { clusterId } = await status();
  const { id } = (await get('mybk', 'newest')).status;

  // Without its cluster, a MysqlUser is deleted and its account is not.
  await kubectl(['delete', 'myc', 'demo', '--wait=false']);
  await until('the members are gone', async () => (await get('pods')).items.length === 0);
  await kubectl(['delete', 'myu,myd,mybk,backupschedules,secrets', '--all', '--wait=false']);
  await kubectl(['delete', 'pvc,configmaps', '-l', 'radondb.com/cluster=demo', '--wait=false']);
  const left = async () => [
    (await get('myc,myu,myd,mybk')).items,
    (await get('pvc', '-l', 'radondb.com/cluster=demo')).items,
  ];
  await until('every object and volume is gone', async () => (await left()).flat().length === 0);
  const stored = (await keys()).filter((key) => !/\/hold-/.test(key));
  assert.deepEqual(
    stored.filter(
      (key) => /\.(tar|json)\.zst$|cluster-.*json$/.test(key) && !/\/index\//.test(key),
    ),
    [],
    'plain text',
  );
  const data = stored.find((key) => key.includes(`${id}/data-0001-`));
  const bytes = await readObject(store, data);
  bytes[bytes.length - 20] ^= 1;
  await store.put(data, bytes);

  await kubectl(['apply', '-f', file]);
  await until('the same manifests are ready again', allReady);
  const { restored } = (await status()).restore;
  say(JSON.stringify(restored));
  assert.equal(restored.timeline, clusterId);
  assert.match(restored.warnings[0], new RegExp(`Backup ${id} is marked as failed`));
  assert.ok(containsGtids(parseGtidSet(restored.gtids), parseGtidSet(executed)));
  assert.deepEqual(await read(), before);
  assert.deepEqual(before.initialized, [{ runs: 1 }]);
  await work();
  await until('the new timeline has a backup, and its retention has run', () => backups(1));
  const kept = new Set(await keys());
  assert.deepEqual(
    stored.filter((key) => !kept.has(key)),
    [],
    'lost from the store',
  );
  const [old, current, ...others] = await describeTimelines(store, { namespace, name: 'demo' });
  assert.deepEqual(
    old.backups.map((it) => [it.keeper, it.verification]),
    [
      ['automatic', 'Verified'],
      ['pinned', 'Failed'],
    ],
  );
  assert.deepEqual([current.parent.clusterId, current.backups[0].encrypted], [clusterId, true]);
  assert.deepEqual([current.timeline, others], [(await status()).clusterId, []]);
  const { volumeDir, credentials } = scene.storeAccess;
  const source = {
    store: scene.storeSpec,
    namespace,
    name: 'demo',
    timeline: clusterId,
    credentials,
    identity,
  };
  const { spec } = await inspectPlan(
    { source, to: {} },
    { volumeDir, signal: AbortSignal.timeout(60_000) },
  );
  assert.deepEqual([spec.mysql.config, spec.initSql], [CONFIG, undefined]);
}

function manifests(
  { namespace, storeSpec, storeSecrets, mysql }: Scene,
  identity: string,
  recipient: string,
) {
  const named = (name) => ({ name, namespace });
  const secret = (name, stringData) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: named(name),
    stringData,
  });
  const object = (kind, name, spec) => ({ apiVersion, kind, metadata: named(name), spec });
  const clusterRef = { name: 'demo' };
  const grants = [
    { privileges: ['ALL'], schema: 'orders' },
    { privileges: ['SELECT'], schema: 'app' },
  ];
  return [
    ...storeSecrets,
    secret('age', { identity }),
    secret('orders', { password: PASSWORD }),
    object('MysqlCluster', 'demo', {
      replicas: 3,
      mysql: { ...mysql, config: CONFIG },
      backup: { store: storeSpec, encryption: { recipients: [recipient], identitySecret: 'age' } },
      bootstrap: { restore: { optional: true } },
      initSql: {
        sql: 'CREATE TABLE IF NOT EXISTS initialized (id INT AUTO_INCREMENT KEY); INSERT INTO initialized VALUES ();',
      },
    }),
    object('BackupSchedule', 'yearly', {
      clusterRef,
      schedule: '0 0 29 2 *',
      keep: { last: 2, for: '2160h' },
    }),
    object('MysqlDatabase', 'orders', { clusterRef }),
    object('MysqlUser', 'orders', { clusterRef, grants, passwordSecretRef: { name: 'orders' } }),
  ];
}
