import type { MysqlCluster } from '@radondb/api';
import { InvalidArgumentError } from 'commander';

export const STATUS_FORMATS = ['table', 'json', 'yaml'] as const;
export type StatusFormat = (typeof STATUS_FORMATS)[number];

export function parseStatusFormat(text: string): StatusFormat {
  const format = STATUS_FORMATS.find((it) => it === text);
  if (format !== undefined) return format;
  throw new InvalidArgumentError(`It must be one of ${STATUS_FORMATS.join(', ')}.`);
}

/** One cluster is itself, several are a List, as with kubectl. */
export function objectOf(clusters: readonly MysqlCluster[]): object {
  const [only] = clusters;
  if (clusters.length === 1 && only !== undefined) return only;
  return { apiVersion: 'v1', kind: 'List', items: clusters };
}
