/** Backups, restores, and the commands that read binary logs. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  binlogUser,
  untilBinlogEndpointListens,
} from '../../test/support/binlog/binlog-cluster.ts';
import { connectMysql } from '../../test/support/cluster/profile.ts';
import { until } from '../../test/support/sites/site.ts';
import type { Bench, Row } from './bench.ts';
import { run, type Usage } from './measure.ts';
import { contentOf, DUMP_OPTIONS } from './transfer-rows.ts';

const WRITE_EVERY_MS = 50;
const LONG = ['--timeout', '1h'];

async function backUp(bench: Bench): Promise<string> {
  const name = bench.nextBackup();
  await bench.radondb(['backup', 'create', 'demo', '--name', name, '--no-verify', ...LONG]);
  return name;
}

const dump = (bench: Bench) =>
  bench.client('mysqldump', [...DUMP_OPTIONS, 'bench'], `"$@" > '${bench.file}'`);

const reload = (bench: Bench): Promise<Usage> =>
  bench.meter.measure(() => bench.client('mysql', ['bench'], `"$@" < '${bench.file}'`));

/** Adds the longest wait of a client that repeats `write`. Its changes are rolled back. */
async function withPause(bench: Bench, write: string, work: () => Promise<Usage>): Promise<Usage> {
  const session = await connectMysql({ ...(await bench.demo.login()), database: 'bench' });
  let [isOver, pauseMs] = [false, 0];
  const writing = async (): Promise<void> => {
    for (await session.query('SET autocommit = 0'); !isOver; await sleep(WRITE_EVERY_MS)) {
      const startMs = performance.now();
      await session.query(write);
      pauseMs = Math.max(pauseMs, performance.now() - startMs);
      await session.query('ROLLBACK');
    }
  };
  const working = work().finally(() => {
    isOver = true;
  });
  const [usage] = await Promise.all([working, writing()]).finally(() => session.destroy());
  return { ...usage, pauseSeconds: pauseMs / 1_000 };
}

/** A swap moves two tables for each name. So does this statement, and it needs no second copy. */
async function renameAll(bench: Bench, write: string): Promise<Usage> {
  const tables = await bench.sql(['CREATE DATABASE IF NOT EXISTS bench_old', 'SHOW TABLES']);
  const moves = (from: string, to: string): string[] =>
    tables.map(([name]) => `${from}.\`${name}\` TO ${to}.\`${name}\``);
  const rename = `RENAME TABLE ${[...moves('bench', 'bench_old'), ...moves('bench_old', 'bench')]}`;
  const work = async () => void (await bench.sql([rename]));
  return await withPause(bench, write, () => bench.meter.measure(work));
}

function restoreRow(input: string, size: number, isStreaming = false): Row {
  return {
    ...{ name: `restore-${input}`, size, isStreaming },
    async prepare(bench, count) {
      const { create, change = [], write = 'DO 1' } = bench.inputs[input](count);
      await bench.sql(create);
      const [backup, expected] = [await backUp(bench), await contentOf(bench)];
      await bench.sql(change);
      await dump(bench);
      const args = ['restore', 'demo', '--database', 'bench', '--overwrite', '--yes', ...LONG];
      const restore = async () => {
        const usage = await bench.radondb([...args, '--backup', backup]);
        process.stderr.write(/^warning: The swap .*\n/m.exec(usage.err)?.[0] ?? '');
        return usage;
      };
      const ours = async (): Promise<Usage> => {
        const usage = await withPause(bench, write, () =>
          bench.meter.measure(restore, 'table-restore'),
        );
        assert.equal(await contentOf(bench), expected);
        const kept = await bench.sql(["SHOW TABLES LIKE 'radondb~%'"]);
        await bench.sql([`DROP TABLE ${kept.map(([name]) => `\`${name}\``)}`]);
        return usage;
      };
      return { ours, plain: () => (input === 'tables' ? renameAll(bench, write) : reload(bench)) };
    },
  };
}

/** Runs statements that get binary logs of their own. Resolves to a way to time mysqlbinlog on those. */
async function logged(bench: Bench, statements: readonly string[], flushesEach = false) {
  await bench.archived();
  const list = ['FLUSH BINARY LOGS', 'SHOW BINARY LOGS'];
  const first = (await bench.administer(list)).length - 1;
  const [[base, gtids]] = await bench.administer(['SELECT @@log_bin_basename, @@gtid_executed']);
  await sleep(1_000);
  const since = new Date().toISOString();
  if (flushesEach)
    await bench.administer(['USE bench', ...statements.flatMap((it) => [it, 'FLUSH BINARY LOGS'])]);
  else await bench.sql(statements);
  const logs = (await bench.administer(list)).slice(first, -1);
  await bench.archived();
  const files = logs.map(([name]) => join(dirname(base), name));
  const decode = [...bench.program('mysqlbinlog'), '--no-defaults', ...files];
  return { since, gtids, plain: () => bench.meter.measure(() => run('"$@" > /dev/null', decode)) };
}

function findRow(name: 'rows' | 'segments', size: number): Row {
  return {
    ...{ name: `find-${name}`, size, isStreaming: true },
    async prepare(bench, count) {
      const change = 'UPDATE orders SET customer = customer + 1 LIMIT 1';
      const statements =
        name === 'rows'
          ? bench.inputs.rows(count).create
          : [...bench.inputs.rows(1).create, ...Array(count).fill(change)];
      const { since, plain } = await logged(bench, statements, name === 'segments');
      const find = async () => {
        const args = ['backup', 'find', 'demo', '--table', 'bench.orders', '--since', since];
        const usage = await bench.radondb(args);
        assert.match(usage.out, /orders|INSERT|UPDATE/i);
        return usage;
      };
      return { ours: () => bench.meter.measure(find, 'restore'), plain };
    },
  };
}

const ENDPOINT_ROW: Row = {
  ...{ name: 'endpoint-rows', size: 20_000, isStreaming: true },
  async prepare(bench, count, cleanUp) {
    const { demo, site } = bench;
    await site.change({ binlog: { endpoint: true } });
    cleanUp.defer(() => site.change({ binlog: null }));
    await untilBinlogEndpointListens(demo);
    const { host, port, user, password } = await binlogUser(demo, `cdc${count}`);
    const { gtids, plain } = await logged(bench, bench.inputs.rows(count).create);
    const args = [
      ...[...bench.program('mysqlbinlog'), '--no-defaults', `-h${host}`, `-P${port}`, `-u${user}`],
      ...['--ssl-mode=REQUIRED', '--read-from-remote-source=BINLOG-DUMP-GTIDS', '--to-last-log'],
      ...['--connection-server-id=104', `--exclude-gtids=${gtids}`, ''],
    ];
    const read = () => run(`MYSQL_PWD='${password}' "$@" > /dev/null`, args);
    return { ours: () => bench.meter.measure(read, 'binlog-endpoint'), plain };
  },
};

const UNDO_ROW: Row = {
  ...{ name: 'undo-rows', size: 5_000, isStreaming: true },
  async prepare(bench, count) {
    const { meter, inputs } = bench;
    await bench.sql(inputs.rows(count).create);
    await bench.sql(['CREATE TABLE copy LIKE orders', 'INSERT INTO copy TABLE orders']);
    const ours = async (): Promise<Usage> => {
      const expected = await contentOf(bench);
      const [[gtid]] = await bench.sql([
        ...['SET @before = @@gtid_executed', inputs.mistake],
        'SELECT GTID_SUBTRACT(@@gtid_executed, @before)',
      ]);
      const undo = () => bench.radondb(['undo', 'demo', '--gtid', gtid, '--yes']);
      const usage = await meter.measure(undo, 'undo');
      assert.equal(await contentOf(bench), expected);
      return usage;
    };
    const plain = async (): Promise<Usage> => {
      const usage = await meter.measure(() =>
        bench.client('mysql', ['bench', '-e', inputs.mistake]),
      );
      await bench.sql(['TRUNCATE orders', 'INSERT INTO orders TABLE copy']);
      return usage;
    };
    return { ours, plain };
  },
};

const BACKUP_ROW: Row = {
  ...{ name: 'backup-rows', size: 20_000, isStreaming: true },
  async prepare(bench, count) {
    await bench.sql(bench.inputs.rows(count).create);
    await bench.archived();
    const backup = () =>
      bench.radondb(['backup', 'create', 'demo', '--name', bench.nextBackup(), ...LONG]);
    return {
      ours: () => bench.meter.measure(backup, 'backup-job'),
      plain: () => bench.meter.measure(() => dump(bench)),
    };
  },
};

export async function deleteCluster({ site }: Bench, name: string): Promise<void> {
  await site.delete(`mysqlclusters/${name}`);
  await until(`${name} has no pod`, async () =>
    (await site.list('pods')).every(({ metadata }) => !metadata.name.startsWith(`${name}-`)),
  );
}

const INTO_ROW: Row = {
  ...{ name: 'restore-into-rows', size: 20_000, isStreaming: true },
  /** Half of the rows are in the backup, and half in the archive. */
  async prepare(bench, count) {
    const { create } = bench.inputs.rows(count);
    const half = Math.ceil(create.length / 2);
    await bench.sql(create.slice(0, half));
    await backUp(bench);
    await bench.sql(create.slice(half));
    await bench.archived();
    await dump(bench);
    const check = ['CHECKSUM TABLE orders'];
    const ours = async (): Promise<Usage> => {
      const name = `copy${Date.now() % 1e6}`;
      const args = ['restore', 'demo', '--into', name, '--to-end', '--no-backup', ...LONG];
      const usage = await bench.meter.measure(() => bench.radondb(args), 'restore');
      const restored = await bench.sql(check, 'bench', await bench.demo.login(name));
      assert.deepEqual(restored, await bench.sql(check));
      await deleteCluster(bench, name);
      return usage;
    };
    return { ours, plain: () => reload(bench) };
  },
};

export const BACKUP_ROWS: readonly Row[] = [
  findRow('rows', 20_000),
  findRow('segments', 20),
  UNDO_ROW,
  BACKUP_ROW,
  INTO_ROW,
  restoreRow('rows', 10_000, true),
  restoreRow('tables', 50),
  restoreRow('triggers', 300),
  restoreRow('routines', 50),
  restoreRow('partitions', 200),
  ENDPOINT_ROW,
];
