import {
  API_VERSION,
  asWritten,
  type MysqlCluster,
  recordOf,
  validateMysqlCluster,
  withLocalStore,
} from '@radondb/api';
import { UsageError } from '../exit-codes.ts';
import { readClusterDocuments } from '../manifest-file.ts';

/** @param name selects one of several clusters. @throws UsageError */
export async function readOrigin(
  file: string,
  name: string | undefined,
  isLocal: boolean,
): Promise<MysqlCluster> {
  const all = await readClusterDocuments(file);
  const names = all.map(({ metadata }) => String(recordOf(metadata)['name']));
  const [found, another] = all.filter((_, at) => name === undefined || names[at] === name);
  if (all.length === 0) throw new UsageError(`${file} defines no MysqlCluster of ${API_VERSION}`);
  if (found === undefined || another !== undefined)
    throw new UsageError(`${file} defines ${names.join(', ')}: name exactly one of them`);
  // The output of `kubectl get` has a status, which may be that of another release.
  const written = asWritten({ ...found, status: null });
  const { cluster, problems } = validateMysqlCluster(isLocal ? withLocalStore(written) : written);
  if (cluster !== null) return cluster;
  const lines = problems.map((it) => `  ${it.field}: ${it.message}`);
  throw new UsageError(`The cluster in ${file} is not valid:\n${lines.join('\n')}`);
}
