/**
 * The account with which a table restore or an import creates views and stored programs for their
 * own definers. It can look those up, but cannot read a password hash.
 * Dumps and table restores also use it in place of an application account that has been restricted.
 * It has neither SUPER nor CONNECTION_ADMIN, so the fence and read_only stop it like any client.
 */

import { quote, quoteAccount } from '../client/quote.ts';
import { derivedAccount } from './derived-account.ts';
import { PRIVILEGE_COLUMNS } from './privileges.ts';

const USER = 'radondb_restore';
const PRIVILEGES =
  'SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, ALTER, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, EVENT, TRIGGER';
/** SYSTEM_USER is for root, which is the definer of many migrated objects. */
const DEFINER_PRIVILEGES = 'SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER, SYSTEM_USER';

/** The record of a table restore. It is the only table of our schema that the account can use. */
export const RESTORE_RECORD = 'radondb.table_restore';

export function definerAccount(agentPassword: string): { user: string; password: string } {
  return derivedAccount(agentPassword, USER);
}

export function definerAccountStatements(agentPassword: string): readonly string[] {
  const name = quoteAccount(USER, '%');
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED BY ${quote(definerAccount(agentPassword).password)} REQUIRE SSL PASSWORD EXPIRE NEVER`,
    `GRANT ${PRIVILEGES}, ${DEFINER_PRIVILEGES} ON *.* TO ${name}`,
    `REVOKE ${PRIVILEGES} ON mysql.* FROM ${name}`,
    `REVOKE ${PRIVILEGES} ON radondb.* FROM ${name}`,
    `GRANT CREATE, SELECT, INSERT, DELETE ON ${RESTORE_RECORD} TO ${name}`,
    `GRANT SELECT (User, Host, ${Object.values(PRIVILEGE_COLUMNS).join()}) ON mysql.user TO ${name}`,
    ...['db', 'global_grants', 'role_edges'].map((it) => `GRANT SELECT ON mysql.${it} TO ${name}`),
  ];
}
