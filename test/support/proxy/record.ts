/**
 * Records real conversations for lib/proxy/test/protocol: node --conditions=@radondb/source test/support/proxy/record.ts
 * The accounts in them lived for as long as that took.
 */
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import mysql from '../mysql/mysql2.ts';
import { findRealMysqld, openMysqldSandbox, type SandboxMember } from '../mysql/mysqld-sandbox.ts';
import { openTap, type Recorded } from './tap.ts';

const FOLDER = fileURLToPath(
  new URL('../../../lib/proxy/test/protocol/recordings/', import.meta.url),
);
const SET_UP = 'SET @radondb_proxy=1, session_track_state_change=ON';

/** A statement and what is known after it. `border`: outside a transaction. */
type Step = readonly [sql: string, expected: Readonly<Record<string, unknown>>];

const STEPS: readonly Step[] = [
  [SET_UP, { settled: true, border: true }],
  ['DO 0', { border: true }],
  ["SET NAMES utf8mb4, time_zone = '+00:00'", { border: true }],
  ['SELECT 1 AS one, NULL AS nothing', { border: true }],
  ['SELECT * FROM t WHERE id < 0', { border: true }],
  ['SELECT a.id, b.v FROM t a JOIN t b JOIN t c JOIN t d JOIN t e', { border: true }],
  ['SELECT nonsense', { border: true, mayFail: true }],
  ['INSERT INTO t (v) VALUES (4)', { border: true }],
  ['BEGIN', { border: false }],
  ['UPDATE t SET v = v + 1', { border: false }],
  ['COMMIT', { border: true }],
  ['CALL two_results()', { border: true }],
  ['DO 0', { border: true }],
  ['USE information_schema', { border: true }],
  ['CREATE TEMPORARY TABLE shop.mine (id INT)', { border: true }],
];

async function withMysql2(member: SandboxMember, login: { user: string; password: string }) {
  const { port, recorded, close } = await openTap(member.config.listen.mysql.port);
  const expect = (expected: Readonly<Record<string, unknown>>): void =>
    void recorded.push(['expect', expected]);
  const connection = await mysql.createConnection({
    ...{ host: '127.0.0.1', port, database: 'shop', multipleStatements: true },
    ...login,
  });
  expect({ fresh: true, border: true });
  for (const [sql, { mayFail, ...expected }] of STEPS.slice(0, -1)) {
    await connection.query(sql).catch((error: unknown) => {
      if (mayFail !== true) throw error;
    });
    expect(expected);
  }
  await connection.query('SELECT 1; SELECT 2; DO 0');
  expect({ border: true });
  await connection.query({
    sql: "LOAD DATA LOCAL INFILE 'x' INTO TABLE shop.t (v)",
    infileStreamFactory: () => Readable.from([Buffer.from('7\n8\n'), Buffer.from('9\n')]),
  });
  expect({ border: true });
  await connection.ping();
  expect({ border: true });
  await connection.execute('SELECT id FROM shop.t WHERE id = ?', [1]);
  await connection.execute('UPDATE shop.t SET v = 1 WHERE id = ?', [1]);
  expect({ border: true, statements: 2 });
  await connection.changeUser(login);
  await connection.query('SELECT 1');
  expect({ border: true, statements: 0 });
  await connection.end();
  close();
  return recorded;
}

async function withClientProgram(
  member: SandboxMember,
  login: { user: string; password: string },
  program: { readonly file: string; readonly args: readonly string[] },
): Promise<readonly Recorded[]> {
  const { port, recorded, close } = await openTap(member.config.listen.mysql.port);
  const args = [
    ...program.args,
    ...['--no-defaults', '--protocol=TCP', '--host=127.0.0.1', `--port=${port}`],
    ...['--ssl-mode=DISABLED', '--get-server-public-key', '--batch', '--unbuffered', '--force'],
    ...[`--user=${login.user}`, '--database=shop', '--skip-reconnect'],
  ];
  const env = { ...process.env, MYSQL_PWD: login.password };
  const child = spawn(program.file, args, { env, stdio: ['pipe', 'pipe', 'ignore'] });
  let said = '';
  child.stdout.on('data', (chunk) => {
    said += String(chunk);
  });
  const until = async (text: string): Promise<void> => {
    while (!said.includes(text)) await new Promise((resolve) => child.stdout.once('data', resolve));
  };
  let turn = 0;
  for (const [sql, { mayFail: _, ...expected }] of STEPS) {
    turn += 1;
    // The program tells when the statement after it was answered.
    child.stdin.write(`${sql};\nSELECT 'done ${turn}.';\n`);
    await until(`done ${turn}.\ndone ${turn}.\n`);
    recorded.push(['expect', expected]);
  }
  child.stdin.end();
  await new Promise((resolve) => child.once('exit', resolve));
  close();
  return recorded;
}

async function main(): Promise<void> {
  const found = await findRealMysqld();
  if ('reason' in found) throw new Error(found.reason);
  const sandbox = await openMysqldSandbox(found.installation);
  try {
    const [member] = await sandbox.cluster(['a']);
    if (member === undefined) throw new Error('no member');
    const { agent, application } = sandbox.credentials;
    const admin = await mysql.createConnection({
      ...member.config.listen.admin,
      ...agent,
      multipleStatements: true,
    });
    await admin.query(
      `SET GLOBAL local_infile=ON; CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT); INSERT INTO shop.t (v) VALUES (1), (2), (3);
       CREATE PROCEDURE shop.two_results() BEGIN SELECT 1; SELECT v FROM shop.t; END`,
    );
    await admin.end();
    const login = { user: application.user, password: application.password };
    const recordings = { mysql2: await withMysql2(member, login) } as Record<string, unknown>;
    const program = found.installation.mysql;
    if (program !== null)
      recordings['libmysqlclient'] = await withClientProgram(member, login, program);
    for (const [name, recorded] of Object.entries(recordings)) {
      await writeFile(
        `${FOLDER}${name}.json`,
        `${JSON.stringify({ password: login.password, recorded })}\n`,
      );
    }
  } finally {
    await sandbox.close();
  }
}

await main();
