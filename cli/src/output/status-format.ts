import type { MysqlCluster } from '@radondb/api';
import { oneOf } from '../option-values.ts';

export const STATUS_FORMATS = ['table', 'json', 'yaml'] as const;
export type StatusFormat = (typeof STATUS_FORMATS)[number];

export const parseStatusFormat = oneOf(STATUS_FORMATS);

/** One cluster is itself, several are a List, as with kubectl. */
export function objectOf(clusters: readonly MysqlCluster[]): object {
  const [only] = clusters;
  if (clusters.length === 1 && only !== undefined) return only;
  return { apiVersion: 'v1', kind: 'List', items: clusters };
}
