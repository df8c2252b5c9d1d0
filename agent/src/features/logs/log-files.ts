/** Where mysqld's logs are, and where they go when they are rotated. */
import { join } from 'node:path';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';

export type LogTable = 'slow_log' | 'general_log';

export interface LogFiles {
  readonly current: string;
  /** The file before the last rotation. */
  readonly previous: string;
  /** Where the reader saves how far it has read. */
  readonly position?: string | undefined;
}

export function errorLogFiles(directory: string): LogFiles {
  const { log } = mysqldLayout(directory);
  return { current: log, previous: `${log}.1`, position: `${log}.position` };
}

export function tableFiles(directory: string, table: LogTable): LogFiles {
  const { data, root } = mysqldLayout(directory);
  return {
    current: join(data, 'mysql', `${table}.CSV`),
    previous: join(root, 'logs', `${table}.CSV.1`),
    position: join(root, 'logs', `${table}.position`),
  };
}
