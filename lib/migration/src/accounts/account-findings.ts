/** What a DBA is told about accounts that are not migrated unchanged. Pure. */
import type { SourceFinding } from '@radondb/api/agent-protocol';
import type { AccountName } from '@radondb/mysql/accounts';
import { quoteAccount } from '@radondb/mysql/client';
import { nameList } from '@radondb/runtime';
import { about } from '../finding.ts';

const DECLARE =
  'Declare each as a MysqlUser with its password and grants; it is created right after the cutover. One that is a definer is created locked, and a MysqlUser with the same host takes it over.';

const TEXTS = {
  NativePasswords: [
    'These accounts use mysql_native_password, which the cluster has not enabled, so they cannot log in after the cutover',
    `They are migrated if the cluster has spec.mysql.version: "8.4" and mysql_native_password: "ON" in spec.mysql.config. MySQL 9.7 lacks the plugin. Or set the same password again on the source (on MySQL 5.7, use sha256_password):\nALTER USER 'user'@'host' IDENTIFIED WITH caching_sha2_password BY 'password';\nOtherwise: ${DECLARE}`,
  ],
  AuthenticationPlugins: [
    'These accounts use an authentication plugin that the cluster does not have, so they cannot log in after the cutover',
    DECLARE,
  ],
  AccountsReserved: [
    'The names of these accounts are reserved in the cluster, so their passwords and grants are not migrated',
    'Move their clients to the application account or to another account before the cutover.',
  ],
  AccountHostNames: [
    'These accounts have a host name, but members do not resolve host names',
    "Use an address pattern on the source:\nRENAME USER 'user'@'host' TO 'user'@'10.%';",
  ],
  PrivilegesRemoved: [
    'These accounts lose privileges that administer the server or reach its system schemas',
    'Check that their clients do not depend on these privileges.',
  ],
  GrantPatterns: [
    'These accounts have grants on schema patterns, which become grants on the schemas that match now',
    'Grant access to later schemas explicitly.',
  ],
  GrantsOrphaned: [
    'These accounts lose their grants on tables, columns or routines that do not exist on the source',
    'If such an object is created later, grant access to it again.',
  ],
  DefinersReserved: [
    "These definers have the name of the cluster's application account and cannot be migrated, so their views, triggers and routines will fail",
    "Give their objects another definer on the source. The same user with the host '%' exists in the cluster.",
  ],
  DefinersMissing: [
    'These definers of views or stored programs do not exist on the source, and will not exist in the cluster',
    'Create the accounts on the source, or give their objects another definer.',
  ],
} as const;

export interface AccountNote {
  readonly reason: keyof typeof TEXTS;
  readonly name: AccountName;
  readonly details?: readonly string[];
}

export function accountFindings(notes: readonly AccountNote[]): SourceFinding[] {
  return Object.entries(TEXTS).flatMap(([reason, [cause, fix]]) => {
    const objects = notes
      .filter((note) => note.reason === reason)
      .map(({ name, details }) => {
        const account = quoteAccount(name.user, name.host);
        return details === undefined ? account : `${account} (${nameList(details)})`;
      });
    return about(objects, { severity: 'warning', reason, cause, fix });
  });
}
