/** All that two members must agree on: rows, definitions, accounts, prepared transactions, what was executed. One line each. */
import { createHash } from 'node:crypto';
import type { Connection, RowDataPacket } from 'mysql2/promise';

const SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema')";
/** Written by each member for itself (radondb.ping). */
const OWN_TABLE = 'radondb.ping';

/** Sorted lines; equal on two members exactly when they hold the same. */
export async function everythingOf(connection: Connection): Promise<readonly string[]> {
  const lines: string[] = [];
  const rows = async (sql: string): Promise<readonly RowDataPacket[]> =>
    (await connection.query<RowDataPacket[]>(sql))[0];
  const note = async (what: string, sql: string): Promise<void> => {
    for (const row of await rows(sql)) lines.push(`${what} ${JSON.stringify(Object.values(row))}`);
  };
  const tables = await rows(
    `SELECT TABLE_SCHEMA AS s, TABLE_NAME AS t FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA NOT IN ${SYSTEM}`,
  );
  for (const { s, t } of tables) {
    const name = `${String(s)}.${String(t)}`;
    const [definition] = await rows(`SHOW CREATE TABLE \`${String(s)}\`.\`${String(t)}\``);
    // The counter is a hint, in no binlog event by itself.
    lines.push(
      `table ${name} ${String(definition?.['Create Table']).replace(/ AUTO_INCREMENT=\d+/u, '')}`,
    );
    if (name === OWN_TABLE) continue;
    for (const row of await rows(`SELECT * FROM \`${String(s)}\`.\`${String(t)}\``)) {
      const text = JSON.stringify(Object.values(row));
      lines.push(`row ${name} ${text.slice(0, 60)} ${digest(text)}`);
    }
  }
  await note(
    'schema',
    `SELECT SCHEMA_NAME, DEFAULT_CHARACTER_SET_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ${SYSTEM}`,
  );
  await note(
    'view',
    `SELECT TABLE_SCHEMA, TABLE_NAME, VIEW_DEFINITION FROM information_schema.VIEWS WHERE TABLE_SCHEMA NOT IN ${SYSTEM}`,
  );
  await note(
    'routine',
    `SELECT ROUTINE_SCHEMA, ROUTINE_NAME, ROUTINE_DEFINITION FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA NOT IN ${SYSTEM}`,
  );
  await note(
    'trigger',
    `SELECT TRIGGER_SCHEMA, TRIGGER_NAME, ACTION_STATEMENT FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA NOT IN ${SYSTEM}`,
  );
  // Each start sets the passwords of the internal accounts again, with a new salt.
  await note(
    'account',
    "SELECT User, Host, IF(LEFT(User, 8) = 'radondb_', '', authentication_string), Select_priv FROM mysql.user",
  );
  await note('grant', 'SELECT User, Host, Db, Select_priv FROM mysql.db');
  await note('prepared', 'XA RECOVER CONVERT XID');
  await note('executed', "SELECT REPLACE(@@GLOBAL.gtid_executed, '\\n', '')");
  return lines.sort();
}

/** The first lines that only one of them has. */
export function differences(ours: readonly string[], theirs: readonly string[]): readonly string[] {
  const count = new Map<string, number>();
  for (const line of ours) count.set(line, (count.get(line) ?? 0) + 1);
  for (const line of theirs) count.set(line, (count.get(line) ?? 0) - 1);
  return [...count]
    .filter(([, n]) => n !== 0)
    .map(([line, n]) => `${n > 0 ? 'only here' : 'only there'}: ${line.slice(0, 200)}`)
    .slice(0, 10);
}

function digest(text: string): string {
  return createHash('sha1').update(text).digest('base64');
}
