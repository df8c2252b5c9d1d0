/** The account through which a private server is used while it has its grant tables loaded. */
import { randomBytes } from 'node:crypto';
import { OWN_DEFAULTS, type Session } from '../client/sessions.ts';

interface Account {
  readonly user: string;
  readonly password: string;
}

/** The name is random, so that no replayed statement can refer to it. */
export function temporaryAccount(): Account {
  const user = `radondb_private_${randomBytes(8).toString('hex')}`;
  return { user, password: randomBytes(24).toString('hex') };
}

/** The content of an init file. */
export function createStatements({ user, password }: Account): string {
  return [
    OWN_DEFAULTS.replaceAll('\n', ' '),
    'SET SESSION sql_log_bin=0',
    `CREATE USER ${user}@localhost IDENTIFIED BY '${password}' PASSWORD EXPIRE NEVER`,
    `GRANT ALL ON *.* TO ${user}@localhost WITH GRANT OPTION`,
    '',
  ].join(';\n');
}

/** Also drops those that interrupted servers have left. */
export async function dropTemporaryAccounts(session: Session): Promise<void> {
  const rows = await session.rows(
    "SELECT User AS user FROM mysql.user WHERE Host = 'localhost' AND User REGEXP '^radondb_private_[0-9a-f]{16}$'",
  );
  await session.execute(`DROP USER ${rows.map(({ user }) => `${user}@localhost`).join(', ')}`);
}
