/** Accounts and schemas belong to `NAMESPACE/NAME`. Those of the cluster's own namespace move with its data. */
import { quote, quoteAccount } from '../client/quote.ts';
import type { WriteSession } from './observe.ts';
import { CLAIMS_TABLE } from './render.ts';

/**
 * The namespace that the owners were last moved to. Only a copy of volumes has this table. Without
 * it, a second move would take the accounts of later tenants in the former namespace.
 */
const HOME_TABLE = 'radondb.owner_namespace';

/** An interrupted move can be planned again. */
export async function moveStatements(
  session: WriteSession,
  from: string,
  to: string,
): Promise<readonly string[]> {
  if (from === to) return [];
  const isOld = (owner: string): string => `SUBSTRING_INDEX(${owner}, '/', 1) = ${quote(from)}`;
  const moved = (owner: string): string =>
    `CONCAT(${quote(to)}, '/', SUBSTRING_INDEX(${owner}, '/', -1))`;
  const mark = "User_attributes->>'$.metadata.radondb.owner'";
  const accounts = await session.rows(
    `SELECT User AS user, Host AS host, ${moved(mark)} AS owner FROM mysql.user WHERE ${isOld(mark)}`,
  );
  const statements = accounts.map(({ user, host, owner }) => {
    const attribute = quote(JSON.stringify({ radondb: { owner: String(owner) } }));
    return `ALTER USER ${quoteAccount(String(user), String(host))} ATTRIBUTE ${attribute}`;
  });
  if (await exists(session, CLAIMS_TABLE))
    statements.push(`UPDATE ${CLAIMS_TABLE} SET owner = ${moved('owner')} WHERE ${isOld('owner')}`);
  if (await exists(session, HOME_TABLE))
    statements.push(`UPDATE ${HOME_TABLE} SET name = ${quote(to)} WHERE name = ${quote(from)}`);
  return statements;
}

/**
 * Moves the owners in a copy of volumes, unless that has been done.
 * @param original the namespace that the first copy was taken from
 */
export async function copyStatements(
  session: WriteSession,
  original: string,
  to: string,
): Promise<readonly string[]> {
  const [home] = (await exists(session, HOME_TABLE))
    ? await session.rows(`SELECT name FROM ${HOME_TABLE}`)
    : [];
  if (home !== undefined) return await moveStatements(session, String(home['name']), to);
  return [
    ...(await moveStatements(session, original, to)),
    `CREATE TABLE IF NOT EXISTS ${HOME_TABLE} (name VARCHAR(63) CHARACTER SET ascii PRIMARY KEY) ENGINE=InnoDB COMMENT='the namespace of this copy; written by the agent'`,
    `INSERT INTO ${HOME_TABLE} VALUES (${quote(to)})`,
  ];
}

async function exists(session: WriteSession, table: string): Promise<boolean> {
  const rows = await session.rows(
    `SELECT 1 FROM information_schema.TABLES WHERE CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) = ${quote(table)} AND TABLE_SCHEMA = 'radondb'`,
  );
  return rows.length > 0;
}
