import { API_VERSION } from '@radondb/api';
import type { ObjectAddress } from '../admission-review.ts';
import { backupRules, backupScheduleRules, restoreRules } from './backups.ts';
import type { KindRules } from './kind-rules.ts';
import { mysqlClusterRules } from './mysql-cluster.ts';
import { mysqlDatabaseRules } from './mysql-database.ts';
import { mysqlUserRules } from './mysql-user.ts';

/** Every kind that is reviewed. */
export const KINDS: readonly KindRules[] = [
  mysqlClusterRules,
  mysqlUserRules,
  mysqlDatabaseRules,
  backupRules,
  backupScheduleRules,
  restoreRules,
];

const [GROUP = '', VERSION = ''] = API_VERSION.split('/');

/** Returns undefined for an unknown group, version or kind. */
export function rulesFor(address: ObjectAddress, version: string): KindRules | undefined {
  if (address.group !== GROUP || version !== VERSION) return undefined;
  return KINDS.find(({ kind }) => kind === address.kind);
}
