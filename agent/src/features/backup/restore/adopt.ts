/** Makes restored data fit the cluster that takes it over. Nothing here adds a GTID. */

import { FIXED_SETTINGS } from '@radondb/api';
import type { BackupManifest } from '@radondb/api/backup';
import { wholeNumber } from '@radondb/api/my-cnf';
import type { Restored } from '@radondb/api/v1';
import { RestoreError } from '@radondb/backup/restore';
import { moveStatements, NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quote, quoteAccount, type Session } from '@radondb/mysql/client';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { AGENT_HOSTS } from '../../../ha/mysqld/accounts/init-sql.ts';
import { adoptionStatements } from '../../../ha/mysqld/accounts/site-accounts.ts';

const LISTED = 20;

/** @throws RestoreError if the cluster's server could not run the backup's data */
export function requireCompatible(
  { id, mysql }: BackupManifest,
  cluster: { readonly series: string; readonly myCnf: string },
): void {
  const series = mysql.version.split('.').slice(0, 2).join('.');
  if (series !== cluster.series) {
    throw new RestoreError(
      'IncompatibleServer',
      `Backup ${id} is from MySQL ${series}, and the cluster runs ${cluster.series}. Restore it into a cluster with spec.mysql.version ${series}`,
    );
  }
  for (const [name, fallback] of Object.entries(FIXED_SETTINGS)) {
    const own = new RegExp(`^${name} = (.*)$`, 'm').exec(cluster.myCnf)?.[1] ?? fallback;
    const stored = mysql.settings[name] ?? fallback;
    if (wholeNumber(own) === wholeNumber(stored)) continue;
    throw new RestoreError(
      'IncompatibleServer',
      `Backup ${id} has ${name}=${stored}, and the cluster has ${own}. Restore it into a cluster with that value in spec.mysql.config`,
    );
  }
}

/** The data has the original cluster's passwords, which a restore must not need. */
export async function resetInternalAccounts(
  session: Session,
  { agent, replication }: Pick<AgentCredentials, 'agent' | 'replication'>,
): Promise<void> {
  const statements = [
    ...AGENT_HOSTS.map((host) => quoteAccount(agent.user, host)).flatMap((account) => [
      `CREATE USER IF NOT EXISTS ${account}`,
      `ALTER USER ${account} IDENTIFIED BY ${quote(agent.password)} ${NO_PASSWORD_POLICY} ACCOUNT UNLOCK`,
      `GRANT ALL PRIVILEGES ON *.* TO ${account} WITH GRANT OPTION`,
    ]),
    ...adoptionStatements({ replication }),
  ];
  for (const statement of statements) await session.execute(statement);
}

export async function moveOwners(session: Session, from: string, to: string): Promise<void> {
  for (const statement of await moveStatements(session, from, to)) await session.execute(statement);
}

/** What the user must know about before applications connect. */
export async function readLeftovers(
  session: Session,
): Promise<Pick<Restored, 'preparedXa' | 'events'>> {
  const prepared = await session.rows('XA RECOVER CONVERT XID');
  const events = await session.rows(
    `SELECT CONCAT(EVENT_SCHEMA, '.', EVENT_NAME) AS name FROM information_schema.EVENTS
     WHERE STATUS <> 'DISABLED' ORDER BY 1 LIMIT ${LISTED}`,
  );
  return {
    preparedXa: prepared.slice(0, LISTED).map(xidOf).toSorted(),
    events: events.map(({ name }) => String(name)),
  };
}

/** Formats an XID for XA COMMIT and XA ROLLBACK. */
function xidOf({ formatID, gtrid_length, data }: Readonly<Record<string, unknown>>): string {
  const hex = String(data).slice(2);
  const split = Number(gtrid_length) * 2;
  return `X'${hex.slice(0, split)}',X'${hex.slice(split)}',${Number(formatID)}`;
}
