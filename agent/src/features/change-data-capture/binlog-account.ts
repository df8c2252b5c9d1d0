/** The account with which the binlog endpoint reads a member's binlog. The fence disconnects it. */

import { derivedAccount } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';
import { BINLOG_USER } from '../../ha/mysqld/accounts/internal-accounts.ts';

export function binlogAccount(agentPassword: string): { user: string; password: string } {
  return derivedAccount(agentPassword, BINLOG_USER);
}

export function binlogAccountStatements(agentPassword: string): readonly string[] {
  const name = quoteAccount(BINLOG_USER, '%');
  const password = quote(binlogAccount(agentPassword).password);
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED WITH caching_sha2_password BY ${password} REQUIRE SSL PASSWORD EXPIRE NEVER`,
    `GRANT REPLICATION SLAVE ON *.* TO ${name}`,
  ];
}
