import { OWN_DEFAULTS, quote, quoteAccount } from '@radondb/mysql/client';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { accountStatements, replicaAccounts } from './replica-accounts.ts';

/** The agent connects over loopback. One of these matches, with or without skip_name_resolve. */
export const AGENT_HOSTS = ['localhost', '127.0.0.1', '::1'];

const AGENT_PRIVILEGES = ['ALL PRIVILEGES'];

/** `epoch` takes barriers and nudges, and is replicated. `ping` takes local liveness writes. */
const SCHEMA = [
  'CREATE SCHEMA radondb',
  `CREATE TABLE radondb.epoch (
    id TINYINT UNSIGNED NOT NULL PRIMARY KEY,
    epoch BIGINT UNSIGNED NOT NULL,
    server_uuid CHAR(36) NOT NULL,
    written_at TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)
  ) ENGINE=InnoDB COMMENT='written by the agent of each new primary before it opens'`,
  `CREATE TABLE radondb.ping (
    id TINYINT UNSIGNED NOT NULL PRIMARY KEY,
    pings BIGINT UNSIGNED NOT NULL
  ) ENGINE=InnoDB COMMENT='written by this member\\'s agent, never replicated'`,
  'INSERT INTO radondb.ping VALUES (1, 0)',
];

/**
 * Creates the internal accounts and schema outside the binlog, so that all members start with the
 * same system tables and an empty gtid_executed.
 */
export function initStatements(credentials: AgentCredentials): readonly string[] {
  const { agent, replication } = credentials;
  const replicas = [replication.user, ...replicaAccounts(replication.user)];
  return [
    OWN_DEFAULTS,
    'SET SESSION sql_log_bin=0',
    ...AGENT_HOSTS.flatMap((host) => [
      `CREATE USER ${quoteAccount(agent.user, host)} IDENTIFIED BY ${quote(agent.password)} PASSWORD EXPIRE NEVER`,
      `GRANT ${AGENT_PRIVILEGES.join(', ')} ON *.* TO ${quoteAccount(agent.user, host)} WITH GRANT OPTION`,
    ]),
    ...accountStatements(replicas.map((user) => ({ user, password: replication.password }))),
    ...SCHEMA,
    `ALTER USER ${quoteAccount('root', 'localhost')} ACCOUNT LOCK`,
  ];
}

/** An init file needs one statement per line. */
export function initFileContent(credentials: AgentCredentials): string {
  return initStatements(credentials)
    .map((statement) => `${statement.replaceAll(/\s*\n\s*/gu, ' ')};\n`)
    .join('');
}
