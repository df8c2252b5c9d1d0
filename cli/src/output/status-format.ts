import type { MysqlCluster } from '@radondb/api';
import { Option } from 'commander';
import { oneOf } from '../option-values.ts';
import { toYaml } from '../yaml-documents.ts';

export const STATUS_FORMATS = ['table', 'json', 'yaml'] as const;
export type StatusFormat = (typeof STATUS_FORMATS)[number];

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'table, json or yaml')
    .argParser(oneOf(STATUS_FORMATS))
    .default('table');
}

/** @param table gives the lines of the format `table` */
export function formatted(
  format: StatusFormat,
  value: unknown,
  table: () => readonly string[],
): string {
  if (format === 'yaml') return toYaml(value);
  return `${format === 'json' ? JSON.stringify(value, null, 2) : table().join('\n')}\n`;
}

/** One cluster is itself, several are a List, as with kubectl. */
export function objectOf(clusters: readonly MysqlCluster[]): object {
  const [only] = clusters;
  if (clusters.length === 1 && only !== undefined) return only;
  return { apiVersion: 'v1', kind: 'List', items: clusters };
}
