/** The steps that the tests of restores on a local cluster share. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SECRETS } from '@radondb/kube/resources';
import { withAccess } from '../../../cli/src/kube/with-access.ts';
import type { DemoCluster } from '../cluster/radondb-command.ts';
import { findRealMysqld } from '../mysql/mysqld-sandbox.ts';
import type { Minio } from './minio.ts';

/** Starts the cluster, and takes a backup in which table `t` has the row 1. */
export async function startWithBackup(
  demo: DemoCluster,
  spec: object,
  prepare = async () => {},
): Promise<void> {
  const version = (await findRealMysqld()).installation.version.slice(0, 3);
  const file = join(demo.folder, 'cluster.yaml');
  const cluster = {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
  };
  await writeFile(file, JSON.stringify({ ...cluster, spec: { mysql: { version }, ...spec } }));
  await demo.ok('up', '--detach', '--timeout', '180s', '--file', file);
  await prepare();
  await demo.sql('CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)');
  await demo.ok('backup', 'create', 'demo', '--no-verify');
}

/** As `startWithBackup`, with one member and the bucket as its store. */
export async function startOnBucket(demo: DemoCluster, minio: Minio, backup = {}): Promise<void> {
  const store = { s3: { ...minio.settings.s3, credentialsSecret: 'keys' } };
  const spec = { replicas: 1, backup: { automatic: false, store, ...backup } };
  await startWithBackup(demo, spec, () => createKeys(demo, minio));
}

/** Creates the Secret `keys`. */
export async function createKeys(demo: DemoCluster, { credentials }: Minio): Promise<void> {
  const { accessKeyId, secretAccessKey } = credentials;
  const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  const metadata = { namespace: 'default', name: 'keys' };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata, stringData };
  await withApi(demo, (client, call) => client.create(SECRETS, secret, call));
}

/** `work` gets the Kubernetes client, the options of a call, and the whole access. */
export function withApi(demo: DemoCluster, work) {
  const options = { data: demo.data, requestTimeout: 20_000 };
  return withAccess({ env: {}, terminal: null }, options, (it) =>
    work(it.client, { ...it.call, fieldManager: 'test' }, it),
  );
}

/** Waits until the archive has a matching statement, and returns the newest. */
export async function findArchived(demo: DemoCluster, match: string) {
  let statements = [];
  await demo.eventually(`${match} in the archive`, async () => {
    const out = await demo.ok('backup', 'find', 'demo', '--match', match, '-o', 'json');
    ({ statements } = JSON.parse(out));
    return statements.length > 0;
  });
  return statements.at(-1);
}

/** Adds tables of about 100 MB, whose rows are half random hexadecimal digits and half repeated text. */
export async function growTables(demo: DemoCluster, fromMegabytes: number, toMegabytes: number) {
  await demo.sql(`CREATE TABLE IF NOT EXISTS n (id INT PRIMARY KEY);
    REPLACE INTO n WITH RECURSIVE r AS (SELECT 1 i UNION ALL SELECT i + 1 FROM r WHERE i < 200) SELECT i FROM r`);
  // Four rows fill a page of 16 KiB, so 200 × 122 rows are about 100 MB.
  const rows = '(SELECT id FROM n LIMIT 200) a, (SELECT id FROM n LIMIT 122) b';
  const text = "CONCAT(HEX(RANDOM_BYTES(900)), REPEAT('lorem ipsum ', 160))";
  for (let table = Math.ceil(fromMegabytes / 100); table < toMegabytes / 100; table += 1) {
    await demo.sql(`CREATE TABLE t${table} (id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(4000));
      INSERT INTO t${table} (v) SELECT ${text} FROM ${rows}`);
  }
}
