/**
 * Gives existing data the passwords that `NAME-internal` holds now. The statements run in an init
 * file at every start, outside the binlog, and can be interrupted anywhere. A replica stores no
 * password, because it passes one to each START REPLICA.
 */
import { NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { exporterAccount } from '../../../config/exporter-account.ts';
import { backupAccount } from './backup-account.ts';
import { AGENT_HOSTS } from './init-sql.ts';
import { replicaAccounts } from './replica-accounts.ts';

export function passwordResetStatements({
  agent,
  replication,
}: AgentCredentials): readonly string[] {
  const { fingerprint, ...backup } = backupAccount(replication.password);
  const identified = [
    ...AGENT_HOSTS.map((host) => ({ ...agent, host })),
    { ...replication, host: '%' },
    { ...backup, host: '%' },
    // It remains when the exporter is disabled.
    { ...exporterAccount(agent.password), host: '127.0.0.1' },
  ].map((it) => `${quoteAccount(it.user, it.host)} IDENTIFIED BY ${quote(it.password)}`);
  const outdated = (users: readonly string[]): string =>
    `User IN (${users.map(quote).join(', ')}) AND ${attribute('fingerprint')} <> ${quote(fingerprint)}`;
  const members = outdated(replicaAccounts(replication.user));
  // The hash is copied, because MySQL does not redact a password in dynamic SQL.
  const asShared = `(SELECT CONCAT(' IDENTIFIED WITH ', plugin, ' AS 0x', HEX(authentication_string))
    FROM mysql.user WHERE User = ${quote(replication.user)} AND Host = '%')`;
  return [
    'SET SESSION group_concat_max_len=1048576',
    // An old password of this account can still arrive from a relay log. So only the primary writes
    // the new fingerprint, with a statement that every member applies after the old one.
    ...alterWhere(
      `${outdated([backup.user])} AND ${attribute('fingerprint')} <> ''`,
      `ATTRIBUTE '{"fingerprint": null}'`,
    ),
    `ALTER USER IF EXISTS ${identified.join(', ')} ${NO_PASSWORD_POLICY}`,
    // The disk that a member has replaced knows the shared password (X14). Such an account stays
    // locked until `admitReplicas` gives it a password of its own.
    ...alterWhere(
      `${members} AND ${attribute('joined')} <> ''`,
      `ACCOUNT LOCK ATTRIBUTE '{"joined": "never"}'`,
    ),
    ...alterWhere(
      members,
      `${NO_PASSWORD_POLICY} ATTRIBUTE '${JSON.stringify({ fingerprint })}'`,
      asShared,
    ),
  ];
}

function attribute(name: string): string {
  return `IFNULL(User_attributes->>'$.metadata.${name}', '')`;
}

/** @param suffix an SQL expression for the text that follows each account name */
function alterWhere(condition: string, options: string, suffix = "''"): readonly string[] {
  const alter = `CONCAT('ALTER USER ', GROUP_CONCAT(QUOTE(User), ${suffix}), ' ', ${quote(options)})`;
  return [
    `SET @change = (SELECT IFNULL(${alter}, 'DO 0') FROM mysql.user WHERE Host = '%' AND ${condition})`,
    'PREPARE account_change FROM @change',
    'EXECUTE account_change',
  ];
}
