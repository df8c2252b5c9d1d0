/** Brings the script of `spec.initSql` to the agents as the file RADONDB_INIT_SQL. */
import type { InitSqlSpec } from '@radondb/api/v1';
import { type Mounted, userSecret } from './store-access.ts';

/** The key of the cluster's own ConfigMap that holds an inline script. */
export const INLINE_SQL_KEY = 'init.sql';
const VOLUME = 'radondb-init-sql';
/** Keeps MySQL's error messages, which can quote the script, out of the status. */
const IS_SECRET = { name: 'RADONDB_INIT_SQL_SECRET', value: 'true' };
const FOLDER = '/etc/radondb/init-sql';

/** The source is optional, so that deleting it later never keeps a member from starting. */
export function initSqlPodParts(spec: InitSqlSpec | undefined, configFolder: string): Mounted {
  if (spec === undefined) return { env: [], volumes: [], volumeMounts: [] };
  const fileAt = (value: string) => [{ name: 'RADONDB_INIT_SQL', value }];
  const reference = spec.configMapKeyRef ?? spec.secretKeyRef;
  if (reference === undefined)
    return { env: fileAt(`${configFolder}/${INLINE_SQL_KEY}`), volumes: [], volumeMounts: [] };
  const { name, key } = reference;
  const source = spec.secretKeyRef ? userSecret(name) : { configMap: { name, optional: true } };
  return {
    env: [...fileAt(`${FOLDER}/${key}`), ...(spec.secretKeyRef ? [IS_SECRET] : [])],
    volumes: [{ name: VOLUME, ...source }],
    volumeMounts: [{ name: VOLUME, mountPath: FOLDER, readOnly: true }],
  };
}
