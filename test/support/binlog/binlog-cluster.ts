/** A local cluster with a binlog endpoint, and accounts that may read from it. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { declaredObjects } from '../cluster/declared-objects.ts';
import type { DemoCluster } from '../cluster/radondb-command.ts';

export const CONSUMER_PASSWORD = 'Consumer-pw-12345';
export const SNAPSHOT_PRIVILEGES = ['SELECT', 'SHOW DATABASES', 'LOCK TABLES', 'FLUSH_TABLES'];
export const MIGRATION_PRIVILEGES = [
  ...['SELECT', 'SHOW VIEW', 'TRIGGER', 'EVENT', 'LOCK TABLES', 'PROCESS', 'XA_RECOVER_ADMIN'],
];

/** Starts the cluster `demo`, with one member unless `spec` says otherwise. The caller closes it. */
export async function upWithBinlogEndpoint(demo: DemoCluster, spec: object = {}): Promise<void> {
  const file = join(demo.folder, 'cluster.json');
  const identity = {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
  };
  const whole = { replicas: 1, ...spec, binlog: { endpoint: true, ...spec.binlog } };
  await writeFile(file, JSON.stringify({ ...identity, spec: whole }));
  await demo.ok('up', '-f', file, '--detach', '--timeout', '230s');
}

/**
 * Declares a MysqlUser with `binlogAccess` and the privileges for a snapshot.
 * @param spec replaces fields of its spec
 * @returns its login at the binlog endpoint
 */
export async function binlogUser(demo: DemoCluster, user = 'cdc', spec: object = {}) {
  const grants = [{ privileges: SNAPSHOT_PRIVILEGES, schema: '*' }];
  const declared = { binlogAccess: true, grants, ...spec };
  const ready = await declaredObjects(demo).user(user, CONSUMER_PASSWORD, declared);
  assert.equal(ready.status, 'True', ready.message);
  const [host, port] = (await demo.status()).endpoints.binlog.split(':');
  const caFile = join(demo.data, 'clusters/demo/ca.crt');
  const ca = await readFile(caFile, 'utf8');
  return { host, port: Number(port), user, password: CONSUMER_PASSWORD, ca, caFile };
}

/** `Ready` does not wait for the endpoint. */
export async function untilBinlogEndpointListens(demo: DemoCluster): Promise<void> {
  await demo.eventually('the binlog endpoint', async () =>
    (await demo.status()).conditions.some(
      ({ type, status }) => type === 'BinlogEndpointReady' && status === 'True',
    ),
  );
}
