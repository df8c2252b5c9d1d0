/**
 * The account with which the agent checks that clients can log in. It has only SYSTEM_USER, because
 * mysqld skips init_connect and several limits for administrators.
 */

import { derivedAccount } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';

const USER = 'radondb_probe';

export function probeAccount(agentPassword: string): { user: string; password: string } {
  return derivedAccount(agentPassword, USER);
}

export function probeAccountStatements(agentPassword: string): readonly string[] {
  const name = quoteAccount(USER, '%');
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED BY ${quote(probeAccount(agentPassword).password)} REQUIRE SSL PASSWORD EXPIRE NEVER`,
  ];
}
