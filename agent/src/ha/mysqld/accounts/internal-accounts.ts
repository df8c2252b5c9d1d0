/**
 * Keeps an administrator from controlling the operator's accounts. Without SYSTEM_USER, it can
 * neither change an account that has this privilege, nor use one as a role (ADR 115).
 */
import { type AccountName, GRANTOR, NO_LOGIN, NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quoteAccount } from '@radondb/mysql/client';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { linkUser } from '../../site-ports.ts';
import { replicaAccounts } from './replica-accounts.ts';

/** The binlog endpoint reads a member's binlog as this user. */
export const BINLOG_USER = 'radondb_binlog';

const SERVICES: readonly AccountName[] = [
  ...['applier', 'backup', 'binlog', 'probe', 'restore', 'verify', 'verify_link'].map((name) =>
    fromAnyHost(`radondb_${name}`),
  ),
  { user: 'radondb_admin', host: 'localhost' },
  { user: 'radondb_exporter', host: '127.0.0.1' },
  GRANTOR,
];

/** The users of the agent and of replication, whose sessions are not those of clients. */
export function ownUsersOf({ agent, replication }: AgentCredentials): readonly string[] {
  return [agent.user, replication.user, ...replicaAccounts(replication.user)];
}

/** All except the agent's, which have every privilege, and hosts that nothing matches before. */
export function internalAccounts(replicationUser: string): readonly AccountName[] {
  const user = replicationUser;
  return [...SERVICES, ...[user, linkUser({ user }), ...replicaAccounts(user)].map(fromAnyHost)];
}

/**
 * Also reserves the accounts that are not in use yet, because the agent would otherwise adopt one
 * that an administrator has created. The statements can be repeated, and must stay out of the binlog.
 */
export function protectionStatements(replicationUser: string): readonly string[] {
  const replicas = replicaAccounts(replicationUser).map(fromAnyHost);
  const all = internalAccounts(replicationUser);
  return [
    // It is not locked, because a released agent that gets this data would not unlock it.
    reserve([fromAnyHost(linkUser({ user: replicationUser }))]),
    // The attribute makes `admitReplicas` set the password.
    `${reserve(replicas)} ACCOUNT LOCK ATTRIBUTE '{"joined": "never"}'`,
    `GRANT REPLICATION SLAVE, CONNECTION_ADMIN, BACKUP_ADMIN ON *.* TO ${accountList(replicas)}`,
    `${reserve(all)} ACCOUNT LOCK`,
    `GRANT SYSTEM_USER ON *.* TO ${accountList(all)}`,
  ];
}

export function accountList(accounts: readonly AccountName[]): string {
  return accounts.map(({ user, host }) => quoteAccount(user, host)).join(', ');
}

function reserve(accounts: readonly AccountName[]): string {
  const identified = accounts.map((it) => `${accountList([it])} ${NO_LOGIN}`);
  return `CREATE USER IF NOT EXISTS ${identified.join(', ')} ${NO_PASSWORD_POLICY}`;
}

function fromAnyHost(user: string): AccountName {
  return { user, host: '%' };
}
