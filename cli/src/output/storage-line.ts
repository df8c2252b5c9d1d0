import type { MysqlCluster } from '@radondb/api';
import type { Terminal } from '../terminal.ts';

/** The line of `status` that says how large and how full the volumes are. */
export function storageLineOf(
  { spec, status }: MysqlCluster,
  terminal: Terminal,
): readonly string[] {
  const { size, usedPercent } = status?.storage ?? {};
  if (size === undefined) return [];
  const maximum = spec.storage?.expand?.maximum;
  const parts = [
    size,
    ...(usedPercent === undefined ? [] : [`${usedPercent}% used`]),
    ...(maximum === undefined ? [] : [`expanding automatically up to ${maximum}`]),
  ];
  return [terminal.paint('dim', `volumes: ${parts.join(', ')}`)];
}
