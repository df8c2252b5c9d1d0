/** Accounts, sessions, the load history, migration, further members and sites. */
import assert from 'node:assert/strict';
import { cp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EMPTY_PERIOD, statementOf } from '@radondb/api/history';
import { HistoryFiles } from '../../agent/src/features/history/files.ts';
import { connectMysql } from '../../test/support/cluster/profile.ts';
import { startBareServer } from '../../test/support/mysql/bare-server.ts';
import { addressOf, holds, manifest, until } from '../../test/support/sites/site.ts';
import { TwoSites } from '../../test/support/sites/two-sites.ts';
import { deleteCluster } from './backup-rows.ts';
import type { Bench, Row } from './bench.ts';
import { run, type Usage } from './measure.ts';
import { DUMP_OPTIONS } from './transfer-rows.ts';

const MINUTE_MS = 60_000;
const QUERIES_PER_SESSION = 20;
const indexes = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const uniqueName = (prefix: string): string => `${prefix}${Date.now() % 1e7}`;

const ACCOUNTS_ROW: Row = {
  ...{ name: 'accounts', size: 10 },
  async prepare(bench, count) {
    const { site, meter, inputs } = bench;
    const ours = async (): Promise<Usage> => {
      const prefix = uniqueName('u');
      const own = async () =>
        (await site.list('mysqlusers')).filter(({ metadata }) => metadata.name.startsWith(prefix));
      const usage = await meter.measure(async () => {
        for (const at of indexes(count)) {
          const spec = { clusterRef: { name: 'demo' }, grants: inputs.grants(at) };
          await site.create(manifest('MysqlUser', `${prefix}x${at}`, spec));
        }
        await until('they are ready', async () => (await own()).every((it) => holds(it, 'Ready')));
      });
      for (const { metadata } of await own()) await site.delete(`mysqlusers/${metadata.name}`);
      await until('they are gone', async () => (await own()).length === 0);
      return usage;
    };
    const plain = async (): Promise<Usage> => {
      const statements = indexes(count).flatMap((at) => [
        `CREATE USER plain${at} IDENTIFIED BY RANDOM PASSWORD`,
        ...inputs.grants(at).map((it) => `GRANT ${it.privileges} ON ${it.schema}.* TO plain${at}`),
      ]);
      const usage = await meter.measure(async () => void (await bench.administer(statements)));
      await bench.administer([`DROP USER ${indexes(count).map((at) => `plain${at}`)}`]);
      return usage;
    };
    return { ours, plain };
  },
};

async function openSessions(login: object, count: number, cleanUp: AsyncDisposableStack) {
  const sessions = [];
  while (sessions.length < count) {
    const session = await connectMysql({ ...login, database: 'bench' });
    sessions.push(cleanUp.adopt(session, (it) => it.end()));
  }
  return sessions;
}

const PROXY_ROW: Row = {
  ...{ name: 'proxy-sessions', size: 40 },
  async prepare(bench, count) {
    await bench.sql(bench.inputs.rows(1_000).create);
    const [login, { local }] = [await bench.demo.login(), await bench.demo.member('demo-0')];
    const load = (address: object) => async () => {
      await using cleanUp = new AsyncDisposableStack();
      const sessions = await openSessions({ ...login, ...address }, count, cleanUp);
      for (const _ of indexes(QUERIES_PER_SESSION))
        await Promise.all(sessions.map((it) => it.query(bench.inputs.query)));
    };
    return {
      ours: () => bench.meter.measure(load({}), 'daemon'),
      plain: () => bench.meter.measure(load(addressOf(local.mysqlAddress))),
    };
  },
};

const TOP_ROW: Row = {
  ...{ name: 'top-sessions', size: 40 },
  async prepare(bench, count, cleanUp) {
    await bench.sql(bench.inputs.rows(1_000).create);
    for (const session of await openSessions(await bench.demo.login(), count, cleanUp))
      for (const sql of ['BEGIN', bench.inputs.query]) await session.query(sql);
    return {
      ours: () => bench.meter.measure(() => bench.radondb(['top', 'demo', '--once'])),
      plain: () =>
        bench.meter.measure(() => bench.client('mysql', ['-e', 'SHOW FULL PROCESSLIST'])),
    };
  },
};

const HISTORY_ROW: Row = {
  ...{ name: 'history-minutes', size: 1_000, isStreaming: true },
  async prepare({ demo, inputs, meter }: Bench, minutes, _cleanUp) {
    await using staging = await mkdtempDisposable(join(demo.folder, 'history-'));
    const files = new HistoryFiles(staging.path);
    const endMs = Math.floor(Date.now() / MINUTE_MS - 120) * MINUTE_MS;
    const figures = { activeMs: 2_000, longestMs: 0, calls: 99, totalMs: 1_999, rows: 999 };
    for (const at of indexes(minutes)) {
      const statements = inputs
        .statements(at)
        .map((it) => ({ statement: statementOf('bench', it), ...figures }));
      const period = { atMs: endMs - (minutes - at) * MINUTE_MS, ms: MINUTE_MS, isPrimary: true };
      await files.append({ ...EMPTY_PERIOD, ...period, waits: { running: 40_000 }, statements });
    }
    await files.tidy(Date.now());
    await cp(staging.path, join(demo.data, 'clusters/demo/members/demo-0/history'), {
      recursive: true,
    });
    const radondb = join(import.meta.dirname, '../../bin/radondb');
    const args = [radondb, 'top', 'demo', '--since', `${minutes + 120}m`, '--data', demo.data];
    const top = async () => {
      const usage = await run('"$@"', args);
      assert.match(usage.out, /SELECT/);
      return usage;
    };
    return { ours: () => meter.measure(top) };
  },
};

/** A server outside the cluster, with the database `bench`. */
async function startSource(bench: Bench, create: readonly string[], cleanUp: AsyncDisposableStack) {
  const source = cleanUp.adopt(await startBareServer(bench.installation), (it) => it.close());
  await source.sql('CREATE DATABASE bench', 'USE bench', ...create);
  const login = await source.migrationAccount();
  const dump = (...more: string[]) => {
    const server = ['--no-defaults', `-h${login.host}`, `-P${login.port}`, '-uroot'];
    const args = [...bench.program('mysqldump'), ...server, ...DUMP_OPTIONS, ...more, 'bench'];
    return run(`"$@" > '${bench.file}'`, args);
  };
  return { login, dump };
}

const CHECK_ROW: Row = {
  ...{ name: 'migrate-check-tables', size: 30, isAlone: true },
  async prepare(bench, count, cleanUp) {
    const { login, dump } = await startSource(bench, bench.inputs.tables(count).create, cleanUp);
    const password = `${bench.file}.password`;
    await writeFile(password, login.password);
    const args = [
      ...[join(import.meta.dirname, '../../bin/radondb'), 'migrate', 'check', '--host', login.host],
      ...['--port', String(login.port), '--user', login.user, '--password-file', password],
    ];
    return {
      ours: () => bench.meter.measure(() => run('"$@"', args)),
      plain: () => bench.meter.measure(() => dump('--no-data')),
    };
  },
};

const MIGRATE_ROW: Row = {
  ...{ name: 'migrate-rows', size: 20_000, isStreaming: true },
  async prepare(bench, count, cleanUp) {
    const { site, meter } = bench;
    const { login, dump } = await startSource(bench, bench.inputs.rows(count).create, cleanUp);
    await site.putSecret('source', { username: login.user, password: login.password });
    const migrate = { host: login.host, port: login.port, credentialsSecret: 'source' };
    const spec = bench.demo.profile.spec({ replicas: 1, bootstrap: { migrate } });
    const ours = async (): Promise<Usage> => {
      const name = uniqueName('moved');
      const usage = await meter.measure(async () => {
        await site.create(manifest('MysqlCluster', name, spec));
        await until('the copy is verified', async () => {
          const { status } = await site.get(`mysqlclusters/${name}`);
          assert.ok(status.migration.verification?.equal, status.migration.message);
          return true;
        });
      }, 'migration');
      await deleteCluster(bench, name);
      return usage;
    };
    const copy = async () => {
      const out = await dump();
      const into = await bench.client('mysql', ['bench'], `"$@" < '${bench.file}'`);
      return { ...into, cpuSeconds: out.cpuSeconds + into.cpuSeconds };
    };
    return { ours, plain: () => meter.measure(copy) };
  },
};

const VERIFY_ROW: Row = {
  ...{ name: 'verify-tables', size: 30 },
  async prepare(bench, count, cleanUp) {
    await bench.sql(bench.inputs.tables(count).create);
    await bench.radondb(['scale', 'demo', '3']);
    cleanUp.defer(async () => void (await bench.radondb(['scale', 'demo', '1'])));
    await bench.demo.whole();
    const names = (await bench.sql(['SHOW TABLES'])).map(([name]) => `\`${name}\``);
    const checksum = ['bench', '-e', `CHECKSUM TABLE ${names}`];
    return {
      ours: () => bench.meter.measure(() => bench.radondb(['verify', 'demo']), 'verify'),
      plain: () => bench.meter.measure(() => bench.client('mysql', checksum)),
    };
  },
};

const SITES_ROW: Row = {
  ...{ name: 'standby-rows', size: 20_000, isAlone: true },
  async prepare(bench, count) {
    const ours = async (): Promise<Usage> => {
      const sites = new TwoSites(false, {}, { settings: 'production' });
      await using _closing = { [Symbol.asyncDispose]: () => sites.close() };
      const { runtime } = sites.active;
      bench.meter.folders.push(runtime.folder);
      await sites.startAlone(1);
      const login = await runtime.login('east');
      await bench.sql(bench.inputs.rows(count).create, login.database, login);
      return await bench.meter.measure(async () => {
        await sites.addStandby(1);
        await sites.converged();
      });
    };
    return { ours };
  },
};

export const CLUSTER_ROWS: readonly Row[] = [
  ...[ACCOUNTS_ROW, PROXY_ROW, TOP_ROW, HISTORY_ROW],
  ...[MIGRATE_ROW, VERIFY_ROW, CHECK_ROW, SITES_ROW],
];
