import { readQuantity } from '../quantity.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { DEFAULT_STORAGE_SIZE } from '../v1/storage.ts';

/** The size of a volume for a copy of the cluster's data: the spec's, unless they have grown. */
export function volumeSizeOf({ spec, status }: Pick<MysqlCluster, 'spec' | 'status'>): string {
  const declared = spec.storage?.size ?? DEFAULT_STORAGE_SIZE;
  const actual = status?.storage?.size ?? declared;
  return (readQuantity(actual) ?? 0) > (readQuantity(declared) ?? 0) ? actual : declared;
}
