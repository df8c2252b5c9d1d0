/** What a server contains, as mysqldump, SHOW GRANTS and reads by each index tell it. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { findMysqld } from '@radondb/binaries';
import { connectRaw } from './workload.ts';

const DUMP_OPTIONS = `--no-defaults --force --single-transaction --routines --events --triggers --hex-blob
  --skip-extended-insert --set-gtid-purged=OFF --no-tablespaces --column-statistics=0 --skip-add-locks
  --skip-disable-keys --default-character-set=binary --max-allowed-packet=1G --ssl-mode=REQUIRED`;
const OWN_SCHEMAS = "'mysql', 'sys', 'performance_schema', 'information_schema', 'radondb'";
const HEADING =
  /^-- (Current Database:|Table structure for table|Dumping data for table|(?:Temporary|Final) view structure for view) `(.*)`$/;
const PROGRAM =
  /^(?:\/\*!\d+ )?(?:DROP (PROCEDURE|FUNCTION|EVENT|LIBRARY) IF EXISTS|CREATE\*\/ .*?\/\*!50003 (TRIGGER)) `?([^`\s]+)/;
/** mysqldump's own lines, and those that surround every definition. */
const NO_CONTENT =
  /^(--( .*)?$|$|DELIMITER |USE `|DROP TABLE IF|\/\*!\d+ (DROP|SET (@|\w+ *= *@))|SET (@|character_set_client))/i;
const OWNER_MARK = / ATTRIBUTE '\{"radondb": \{[^}]*\}\}'|,? ?"radondb": \{[^}]*\}/;
const SHOWN_LINES = 300;

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
}

/** One aspect of one object: lines in any order. */
export class Part {
  readonly lines: string[] = [];
  count = 0;
  #sum = 0n;

  add(line: string): void {
    this.#sum += createHash('sha1').update(line, 'latin1').digest().readBigUInt64LE();
    if (this.count++ < SHOWN_LINES) this.lines.push(line.slice(0, 2_000));
  }

  equals(other: Part | undefined): boolean {
    return other !== undefined && this.#sum === other.#sum;
  }
}

/** The keys are JSON arrays of a schema, a name and an aspect. */
export type Contents = Map<string, Part>;
type Add = (key: readonly string[], line: string) => void;

export async function readContents(login: Login, ignoredUsers: string[]): Promise<Contents> {
  const contents: Contents = new Map();
  const add: Add = (parts, line) => {
    const key = JSON.stringify(parts);
    if (!contents.has(key)) contents.set(key, new Part());
    contents.get(key).add(line);
  };
  const session = await connectRaw({ ...login, ssl: { rejectUnauthorized: false } });
  const rows = async (sql: string): Promise<string[][]> => {
    const [found] = await session.query(sql);
    if (!Array.isArray(found)) return [];
    return found.map((row) => row.map((value) => value?.toString('latin1') ?? null));
  };
  try {
    await rows(`SET character_set_results = binary, print_identified_with_as_hex = ON,
      optimizer_switch = 'use_invisible_indexes=on', lock_wait_timeout = 60`);
    const schemas = await rows(
      `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN (${OWN_SCHEMAS})`,
    );
    const names = schemas.map(([name]) => Buffer.from(name, 'latin1').toString());
    await Promise.all([readDump(login, names, add), readIndexes(rows, add)]);
    await readAccounts(rows, ignoredUsers, add);
  } finally {
    session.destroy();
  }
  return contents;
}

async function readDump({ host, port, user, password }: Login, schemas: string[], add: Add) {
  const { mysqldump } = await findMysqld({ env: process.env, fetch: 'never' });
  const place = [`--host=${host}`, `--port=${port}`, `--user=${user}`, '--databases', '--'];
  const args = [...mysqldump.args, ...DUMP_OPTIONS.split(/\s+/), ...place, ...schemas];
  const child = spawn(mysqldump.file, args, { env: { ...process.env, MYSQL_PWD: password } });
  const [errors, exited] = [text(child.stderr), once(child, 'exit')];
  let [schema, name, aspect] = ['', '', ''];
  let settings: string[] = [];
  let isComplete = false;
  for await (const line of createInterface(child.stdout.setEncoding('latin1'))) {
    const [, heading, named] = HEADING.exec(line) ?? [];
    const [, kind, trigger, program] = PROGRAM.exec(line) ?? [];
    if (heading?.startsWith('Current')) [schema, name, aspect] = [named, '', 'database'];
    else if (heading?.startsWith('Temporary')) aspect = '';
    else if (heading !== undefined)
      [name, aspect] = [named, { T: 'table', D: 'rows', F: 'view' }[heading[0]]];
    else if (program !== undefined) [name, aspect] = [program, (kind ?? trigger).toLowerCase()];
    isComplete = line.startsWith('-- Dump completed');
    if (NO_CONTENT.test(line) || aspect === '') continue;
    // The settings of a stored program precede its name.
    if (/^\/\*!\d+ SET |^ALTER DATABASE .* CHARACTER SET/.test(line)) {
      if (!/client.*= *(utf8mb4 )?\*\/;$|^ALTER|TIME_ZONE='|SET NAMES/.test(line))
        settings.push(line);
      continue;
    }
    const isProgram = !['database', 'table', 'rows'].includes(aspect);
    for (const it of [...(isProgram ? settings : []), line])
      add([schema, name, aspect], aspect === 'rows' ? it : comparable(it));
    settings = [];
  }
  await exited;
  if (!isComplete) throw new Error(`mysqldump failed: ${(await errors).slice(-1_000)}`);
}

/**
 * A replica disables its events, and its counters do not count the inserts that were rolled back.
 * A collation can be written in several ways, so it is read from the catalog.
 */
function comparable(line: string): string {
  return line
    .replace(/^( {2}.*),$/, '$1')
    .replace(/^( {2}`.*?)( CHARACTER SET \w+( COLLATE \w+)?| COLLATE \w+)/, '$1')
    .replace(/^(\) .*ENGINE=.*?) AUTO_INCREMENT=\d+/, '$1')
    .replace(/(ON COMPLETION (?:NOT )?PRESERVE) (ENABLE|DISABLE( ON \w+)?)/, '$1');
}

const quoted = (name: string) => `\`${name.replaceAll('`', '``')}\``;

async function readIndexes(rows, add: Add): Promise<void> {
  const isOurs = `TABLE_SCHEMA NOT IN (${OWN_SCHEMAS})`;
  const read = async (key: string[], ...queries: string[]) => {
    try {
      for (const query of queries)
        for (const row of await rows(query)) add(key, JSON.stringify(row));
    } catch (error) {
      if (!(error.errno > 0) || error.fatal) throw error;
      add(key, `error ${error.errno}`);
    }
  };
  const columns =
    await rows(`SELECT TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME, DATA_TYPE, EXTRA, COLLATION_NAME
    FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
    WHERE ${isOurs} AND TABLE_TYPE = 'BASE TABLE'`);
  for (const [schema, table, column, type, extra, collation] of columns) {
    if (collation !== null) add([schema, table, 'collations'], `${column} ${collation}`);
    // mysqldump leaves generated columns out, and rounds FLOAT values.
    if (!extra.startsWith('STORED') && type !== 'float') continue;
    const value = `${quoted(column)}${type === 'float' ? ' + 0e0' : ''}`;
    const query = `SELECT ${value} FROM ${quoted(schema)}.${quoted(table)}`;
    await read([schema, table, `column ${column}`], query);
  }
  const parts = await rows(`SELECT TABLE_SCHEMA, TABLE_NAME, INDEX_NAME, INDEX_TYPE, COLUMN_NAME,
    EXPRESSION FROM information_schema.STATISTICS WHERE ${isOurs} ORDER BY SEQ_IN_INDEX`);
  for (const own of Map.groupBy(parts, (it) => JSON.stringify(it.slice(0, 3))).values()) {
    const [[schema, table, index, type]] = own;
    const keys = own.map(([, , , , name, it]) => (name ? quoted(name) : it.replaceAll("\\'", "'")));
    const isPlain = type === 'BTREE' && own.every(([, , , , name]) => name !== null);
    const from = `FROM ${quoted(schema)}.${quoted(table)}`;
    const byIndex = `${from} FORCE INDEX (${quoted(index)})`;
    const queries = isPlain ? [`SELECT ${keys} ${byIndex}`] : lookups(type, keys, from, byIndex);
    await read([schema, table, `index ${index}`], ...queries);
  }
}

/** These indexes cannot be read whole, so the first and the last value of the table are looked up. */
function lookups(type: string, keys: string[], from: string, byIndex: string): string[] {
  const array = keys.map((it) => /^cast\((.*) as .* array\)$/s.exec(it)?.[1]).find(Boolean);
  const value = array ?? keys[0];
  const condition =
    { FULLTEXT: `MATCH (${keys}) AGAINST (@v)`, SPATIAL: `MBRIntersects(${value}, @v)` }[type] ??
    (array ? `JSON_OVERLAPS(${array}, CAST(@v AS JSON))` : `${value} = @v`);
  const sought = type === 'FULLTEXT' ? `LEFT(${value}, 100)` : value;
  return ['ASC', 'DESC'].flatMap((order) => [
    `SET @v = (SELECT ${sought} ${from} WHERE ${value} IS NOT NULL ORDER BY HEX(LEFT(${value}, 200)) ${order} LIMIT 1)`,
    `SELECT COUNT(*) ${byIndex} WHERE ${condition}`,
  ]);
}

async function readAccounts(rows, ignoredUsers: string[], add: Add): Promise<void> {
  for (const [user, host] of await rows('SELECT User, Host FROM mysql.user')) {
    if (/^(radondb_|mysql\.|root$)/.test(user) || ignoredUsers.includes(user)) continue;
    for (const show of ['SHOW CREATE USER', 'SHOW GRANTS FOR'])
      for (const [line] of await rows(`${show} ${quoted(user)}@${quoted(host)}`))
        add(['', `${user}@${host}`, 'account'], line.replace(OWNER_MARK, ''));
  }
  // An account that is ignored has created most routines.
  const grants =
    'SELECT Db, Routine_name, Routine_type, User, Host, Proc_priv FROM mysql.procs_priv';
  for (const [schema, name, ...rest] of await rows(`${grants} WHERE Db <> 'radondb'`))
    add([schema, name, 'grants'], String(rest));
}

export interface Difference {
  readonly schema: string;
  readonly name: string;
  readonly aspect: string;
  /** The lines that only the source has, and those that only the copy has. */
  readonly lost: string[];
  readonly gained: string[];
  /** The definition of the source's table. */
  readonly table: string;
}

export function differences(source: Contents, copy: Contents): Difference[] {
  return [...new Set([...source.keys(), ...copy.keys()])]
    .filter((key) => !source.get(key)?.equals(copy.get(key)))
    .map((key) => {
      const [schema, name, aspect] = JSON.parse(key);
      const [before, after] = [source, copy].map((it) => it.get(key)?.lines ?? []);
      const table = source.get(JSON.stringify([schema, name, 'table']))?.lines.join('\n') ?? '';
      const only = (lines: string[], others: string[]) =>
        lines.filter((it) => !others.includes(it));
      return {
        schema,
        name,
        aspect,
        lost: only(before, after),
        gained: only(after, before),
        table,
      };
    });
}
