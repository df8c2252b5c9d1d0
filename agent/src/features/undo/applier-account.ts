/**
 * The account that runs BINLOG statements. It has neither SUPER nor CONNECTION_ADMIN, so the fence
 * disconnects it, and read_only stops it, like any client.
 */

import { derivedAccount } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';

const USER = 'radondb_applier';

export function applierAccount(agentPassword: string): { user: string; password: string } {
  return derivedAccount(agentPassword, USER);
}

export function applierAccountStatements(agentPassword: string): readonly string[] {
  const name = quoteAccount(USER, '%');
  const privileges = 'SELECT, INSERT, UPDATE, DELETE, CREATE, DROP';
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED BY ${quote(applierAccount(agentPassword).password)} REQUIRE SSL PASSWORD EXPIRE NEVER`,
    `GRANT ${privileges}, REPLICATION_APPLIER, SESSION_VARIABLES_ADMIN ON *.* TO ${name}`,
    `REVOKE ${privileges} ON mysql.* FROM ${name}`,
  ];
}
