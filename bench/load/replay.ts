/** Replays the same binlog with the restore engine and with `mysqlbinlog | mysql`, in turns. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { readLogIndex } from '@radondb/agent/binlog/index';
import { replaySpans } from '@radondb/agent/restore/replay';
import { withRestoredData } from '@radondb/agent/restore/restore-data';
import { readPlan } from '@radondb/agent/restore/source';

import { openBackedUpServer } from '../../test/support/backed-up-server.ts';
import { findRealMysqld } from '../../test/support/mysqld-sandbox.ts';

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
    `CALL shop.load_rows(${TRANSACTIONS})`,
  );
  await source.archive();
  const ratios: number[] = [];
  for (let pair = 0; pair < PAIRS; pair += 1) {
    const [ours, baseline] = [await replaySeconds('engine'), await replaySeconds('pipe')];
    ratios.push(baseline / ours);
    process.stdout.write(
      `restore ${ours.toFixed(2)} s, mysqlbinlog | mysql ${baseline.toFixed(2)} s\n`,
    );
  }
  const sorted = ratios.toSorted((a, b) => a - b).map((ratio) => ratio.toFixed(2));
  process.stdout.write(`${TRANSACTIONS} transactions; times as fast: ${sorted.join(', ')}\n`);
} finally {
  await source.sandbox.close();
}

/** Both run on a server with the same settings. Unpacking and starting it are not counted. */
async function replaySeconds(how: 'engine' | 'pipe'): Promise<number> {
  const plan = await readPlan(source.store, source.timeline, { kind: 'archive-end' });
  const { place, job } = source;
  const options = { place, folder: await source.folder(), signal: job.signal, report: () => {} };
  let seconds = 0;
  // The server ends with more than the backup's transactions, so it is left by an exception.
  const done = new Error('measured');
  await withRestoredData(source.store, { ...plan, spans: [] }, options, async ({ session }) => {
    await session.execute('CREATE USER bench@localhost');
    await session.execute('GRANT ALL ON *.* TO bench@localhost');
    const [row] = await session.rows('SELECT @@socket AS socket');
    const server = { dataFolder: options.folder, rows: (sql: string) => session.rows(sql) };
    const startMs = performance.now();
    if (how === 'pipe') await pipe(String(row?.['socket']));
    else await replaySpans(server, source.store, { spans: plan.spans, signal: job.signal });
    seconds = (performance.now() - startMs) / 1_000;
    const [rows] = await session.rows('SELECT COUNT(*) AS n FROM shop.t');
    throw Number(rows?.['n']) === TRANSACTIONS * 3 ? done : new Error(`${how} lost rows`);
  }).catch((error: unknown) => (error === done ? undefined : Promise.reject(error)));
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
