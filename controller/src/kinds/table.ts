import { mysqlDatabaseKind, mysqlUserKind } from './accounts/kinds.ts';
import { backupKind } from './backup/kind.ts';
import { backupScheduleKind } from './backup-schedule/kind.ts';
import { mysqlClusterKind } from './cluster-kind.ts';
import type { Kind } from './kind.ts';
import { restoreKind } from './restore/kind.ts';

/** Every kind that is reconciled. */
export const KINDS: readonly Kind[] = [
  mysqlClusterKind,
  mysqlUserKind,
  mysqlDatabaseKind,
  backupKind,
  backupScheduleKind,
  restoreKind,
];
