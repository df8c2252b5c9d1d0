import { LOCAL_STORE, LOCAL_STORE_CLAIM, type MysqlCluster } from '@radondb/api';
import { SpecRefusedError } from '@radondb/runtime/command';

const MODES = ['on', 'manual', 'off'];

/**
 * Returns the cluster to apply for a manifest. A new cluster without `spec.backup` gets the local
 * store. An existing cluster gets it only if it already uses it, so an upgrade restarts no member.
 * @param stored the cluster in the API, if it exists
 * @throws SpecRefusedError for an unknown value of RADONDB_LOCAL_BACKUPS
 */
export function withLocalBackups(
  cluster: MysqlCluster,
  stored: MysqlCluster | null,
  env: NodeJS.ProcessEnv,
): MysqlCluster {
  const mode = env['RADONDB_LOCAL_BACKUPS'] || 'on';
  if (!MODES.includes(mode)) {
    throw new SpecRefusedError(
      `RADONDB_LOCAL_BACKUPS must be one of ${MODES.join(', ')}, not ${JSON.stringify(mode)}`,
    );
  }
  const isWanted =
    stored === null
      ? mode !== 'off'
      : stored.spec.backup?.store.volume?.claimName === LOCAL_STORE_CLAIM;
  if (cluster.spec.backup !== undefined || !isWanted) return cluster;
  const backup = { store: LOCAL_STORE, ...(mode === 'manual' && { automatic: false }) };
  return { ...cluster, spec: { ...cluster.spec, backup } };
}
