/** Replays the same binlog with the restore engine and with `mysqlbinlog | mysql`, in turns. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { readPlan, replaySpans, withRestoredData } from '@radondb/backup/restore';
import { readLogIndex } from '@radondb/mysql/binlog';
import type { Session } from '@radondb/mysql/client';

import { openBackedUpServer } from '../../test/support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../test/support/mysql/mysqld-sandbox.ts';

const PAIRS = 5;
const TRANSACTIONS = 2_000;

const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const { installation } = found;
const source = await openBackedUpServer(installation);
try {
  await source.write(
    'CREATE TABLE shop.t (id INT PRIMARY KEY AUTO_INCREMENT, k INT, v CHAR(120), KEY (k))',
    `CREATE PROCEDURE shop.load_rows(n INT) WHILE n > 0 DO
       INSERT INTO shop.t (k, v) SELECT RAND() * 1e6, SHA2(RAND(), 256) FROM (VALUES ROW(1), ROW(2), ROW(3)) r;
       SET n = n - 1;
     END WHILE`,
  );
  await source.backUp('bench');
  await source.write(
    'FLUSH NO_WRITE_TO_BINLOG BINARY LOGS',
    'SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
    `CALL shop.load_rows(${TRANSACTIONS})`,
  );
  await source.archive();
  const plan = await readPlan(source.store, source.timeline, { kind: 'archive-end' });
  const { place, job } = source;
  const options = { place, folder: await source.folder(), signal: job.signal, report: () => {} };
  await withRestoredData(source.store, { ...plan, spans: [] }, options, async ({ session }) => {
    await session.execute('CREATE USER bench@localhost');
    await session.execute('GRANT ALL ON *.* TO bench@localhost');
    const [row] = await session.rows('SELECT @@socket AS socket');
    const server = { dataFolder: options.folder, rows: (sql: string) => session.rows(sql) };
    const secondsOf = (replay: () => Promise<unknown>) =>
      measure(session, plan.backup.gtids, replay);
    const ratios: number[] = [];
    for (let pair = 0; pair < PAIRS; pair += 1) {
      const ours = await secondsOf(() => replaySpans(server, source.store, { ...plan, ...job }));
      const theirs = await secondsOf(() => pipe(String(row?.['socket'])));
      ratios.push(theirs / ours);
      process.stdout.write(`restore ${ours.toFixed(2)} s, pipe ${theirs.toFixed(2)} s\n`);
    }
    const sorted = ratios.toSorted((a, b) => a - b).map((ratio) => ratio.toFixed(2));
    process.stdout.write(`${TRANSACTIONS} transactions; times as fast: ${sorted.join(', ')}\n`);
  });
} finally {
  await source.sandbox.close();
}

/** Times one replay, and then returns the server to the state of the backup. */
async function measure(
  session: Session,
  gtids: string,
  replay: () => Promise<unknown>,
): Promise<number> {
  const startMs = performance.now();
  await replay();
  const seconds = (performance.now() - startMs) / 1_000;
  const [rows] = await session.rows('SELECT COUNT(*) AS n FROM shop.t');
  if (Number(rows?.['n']) !== TRANSACTIONS * 3) throw new Error('The replay lost rows');
  await session.execute('TRUNCATE shop.t');
  await session.execute('RESET BINARY LOGS AND GTIDS');
  await session.execute(`SET GLOBAL gtid_purged = '${gtids}'`);
  return seconds;
}

async function pipe(socket: string): Promise<void> {
  const { mysqlbinlog, mysql } = installation;
  if (!mysqlbinlog || !mysql) throw new Error('mysqlbinlog or mysql is not installed');
  const files = await readLogIndex(join(source.member.directory, 'mysql'), 'binlog.index');
  const reader = spawn(mysqlbinlog.file, [
    ...mysqlbinlog.args,
    '--no-defaults',
    ...files.slice(-1),
  ]);
  const login = ['--no-defaults', '--binary-mode', '--user=bench', `--socket=${socket}`];
  const client = spawn(mysql.file, [...mysql.args, ...login], {
    stdio: [reader.stdout, 'ignore', 'inherit'],
  });
  await once(client, 'exit');
  reader.stdout.destroy();
}
