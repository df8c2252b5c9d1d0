/** Runs one test file in one session. A test drops what it creates, so some of that is kept. */
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { connectMysql } from '../support/cluster/profile.ts';
import { eventually } from '../support/wait.ts';
import type { TestFile } from './suite.ts';

const STATEMENT_MS = 15_000;
const KEPT_TABLES = 8;
const DROP =
  /^drop\s+(tables?|view|procedure|function|trigger|event|user|role)\s+(?:if\s+exists\s+)?(.*)$/is;
/** Half of the files keep the defaults of the cluster. */
const TIME_ZONES = [null, null, null, '+00:00', '-03:30', 'America/New_York'];
const SQL_MODES = [
  null,
  null,
  null,
  '',
  'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO',
  'TRADITIONAL',
];

export interface Workplace {
  /** A session that sends and receives bytes. */
  connect(): Promise<Connection & { serverThread: number }>;
  /** Runs a statement with every privilege. */
  privileged(sql: string): Promise<RowDataPacket[]>;
  /** Waits until the replicas have applied everything. */
  replicated(): Promise<unknown>;
  /** From 0 to 1. */
  random(): number;
}

export interface FileResult {
  statements: number;
  succeeded: number;
  /** The statements that were ended for their time, or that lost their connection. */
  readonly interrupted: string[];
}

/** Errors of statements are ignored, because many tests provoke them. */
export async function runFile(file: TestFile, place: Workplace): Promise<FileResult> {
  const statements = file.statements();
  const result: FileResult = { statements: statements.length, succeeded: 0, interrupted: [] };
  if (statements.length === 0) return result;
  const pick = (values) => values[Math.floor(place.random() * values.length)];
  const [zone, mode] = [pick(TIME_ZONES), pick(SQL_MODES)];
  const open = () =>
    eventually('a session', begin, { retry: true, withinMs: 180_000, everyMs: 200 });
  const begin = async () => {
    const opened = await place.connect();
    // A test may have made the database read-only.
    await opened.query(`CREATE DATABASE IF NOT EXISTS ${file.schema}`).catch(() => {});
    await opened.query(`USE ${file.schema}`);
    await opened.query('SET lock_wait_timeout = 2, innodb_lock_wait_timeout = 2');
    if (zone !== null) await opened.query(`SET time_zone = '${zone}'`);
    if (mode !== null) await opened.query(`SET sql_mode = '${mode}'`);
    return opened;
  };
  let session = await open();
  const run = async (sql: string): Promise<boolean> => {
    let interruptions = 0;
    const interrupt = () => {
      result.interrupted.push(`Too slow: ${sql.slice(0, 200)}`);
      // A procedure can handle the error of KILL QUERY, and continue.
      const scope = interruptions++ === 0 ? 'QUERY' : 'CONNECTION';
      place.privileged(`KILL ${scope} ${session.serverThread}`).catch(() => {});
    };
    using _limit = setInterval(interrupt, STATEMENT_MS);
    try {
      await session.query(sql);
      return true;
    } catch (error) {
      if (error.errno > 0 && !error.fatal) return false;
      if (!statements.some((it) => /\b(release|completion_type)\b/i.test(it)))
        result.interrupted.push(`${error}: ${sql.slice(0, 200)}`);
      session.destroy();
      session = await open();
      return false;
    }
  };
  // Parallel workers can apply such rows in the wrong order: see docs/guides/stopped-replication.md.
  const hasDocIds = statements.some((it) => /^create\s+table\b.*\bfts_doc_id\b/is.test(it));
  const pace = async (sql: string) => {
    if (hasDocIds && /^(insert|update|replace|commit)\b/i.test(sql)) await place.replicated();
  };
  const share = KEPT_TABLES / statements.filter((it) => /^drop\s+table/i.test(it)).length;
  const lastCreated = lastCreations(statements);
  try {
    for (const [index, sql] of statements.entries()) {
      const [, kind, list] = DROP.exec(sql) ?? [];
      const names = list?.split(',').map((it) => it.trim()) ?? [];
      const isFinal = names.every((it) => (lastCreated.get(bareName(it)) ?? Infinity) < index);
      if (/^table/i.test(kind ?? '') && place.random() < share) {
        // Under its own name, a table still serves its views and stored programs.
        if (isFinal) continue;
        for (const [n, name] of names.entries())
          await run(`RENAME TABLE ${name} TO ${file.schema}.kept_${index}_${n}`);
      } else if (kind !== undefined && !/^table/i.test(kind) && isFinal && place.random() < 0.5)
        continue;
      if (await run(sql)) result.succeeded += 1;
      await pace(sql);
    }
  } finally {
    await session.end().catch(() => session.destroy());
  }
  if (statements.some((it) => /^xa\s+prepare/i.test(it))) await commitPrepared(place);
  return result;
}

const bareName = (name: string) => /(\w+)\W*(@.*)?$/s.exec(name)?.[1].toLowerCase();

function lastCreations(statements: string[]): Map<string, number> {
  const create =
    /^create\b.*?\b(?:table|view|procedure|function|trigger|event|user|role)\s+(?:if\s+not\s+exists\s+)?([^\s(]+)/is;
  return new Map(statements.map((it, index) => [bareName(create.exec(it)?.[1] ?? ''), index]));
}

async function commitPrepared({ privileged }: Workplace): Promise<void> {
  for (const { formatID, gtrid_length, data } of await privileged('XA RECOVER CONVERT XID')) {
    const [hex, cut] = [String(data).slice(2), 2 * Number(gtrid_length)];
    await privileged(`XA COMMIT X'${hex.slice(0, cut)}', X'${hex.slice(cut)}', ${formatID}`);
  }
}

/** The driver converts no text in this session, even after SET NAMES. */
export async function connectRaw(login: object) {
  const raw = { charset: 'LATIN1_BIN', flags: ['-SESSION_TRACK'], queryFormat: (sql) => sql };
  const session = await connectMysql({ ...login, ...raw, typeCast: false, rowsAsArray: true });
  Object.defineProperty(session.connection, '_clientCharsetUnknown', {
    get: () => false,
    set() {},
  });
  session.on('error', () => {});
  await session.query('SET NAMES utf8mb4');
  const [[[id]]] = await session.query('SELECT CONNECTION_ID()');
  return Object.assign(session, { serverThread: Number(String(id)) });
}
