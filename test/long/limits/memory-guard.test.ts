/** The memory guard with one mysqld in a cgroup. Debian's 9.7 uses TCMalloc, and 8.4 uses glibc. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { after, before, suite, test } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { findMemoryCgroup } from '../../../agent/src/config/memory-cgroup.ts';
import { memoryGuard } from '../../../agent/src/features/memory/memory-guard.ts';
import { oomKills } from '../../../agent/src/features/memory/oom-kills.ts';
import {
  isMemoryCounted,
  sampleMemory,
} from '../../../agent/src/features/memory/session-memory.ts';
import { endSession } from '../../../agent/src/ha/mysqld/sql/disk-writers.ts';
import { isV2 } from '../../nodes/control-groups.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import {
  groupConcat,
  jsonAggregate,
  LITERAL,
  outcomeOf,
  WIDE_TABLE,
} from '../../support/workloads/large-queries.ts';

const MIB = 2 ** 20;
/** mysqld joins the group after its start, so all of this is free. */
const LIMIT = 768 * MIB;
const GROUP = `/sys/fs/cgroup/${isV2() ? '' : 'memory/'}radondb-guard-${process.pid}`;
const THREE_AGGREGATES = Array.from({ length: 3 }, () => jsonAggregate(2_500_000));
/** The aggregate takes 420 MiB, and its conversion for the derived table takes more than that again. */
const FITS_UNTIL_CONVERTED = `SELECT LENGTH(j) FROM (${jsonAggregate(300_000).replace('LENGTH', '')}) d (j)`;
const USE = { what: 'test', deadlineMs: 20_000 };
const setLimit = (bytes) =>
  writeFileSync(`${GROUP}/memory.${isV2() ? 'max' : 'limit_in_bytes'}`, String(bytes));

for (const series of ['9.7', '8.4'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  suite(`MySQL ${series}`, { skip: skip || (process.getuid() !== 0 && 'needs root') }, () => {
    const stop = new AbortController();
    const closed: string[] = [];
    const report = {};
    let [sandbox, member, cgroup, sql, tasks, bystander] = [];

    async function connect() {
      const { user, password } = sandbox.credentials.application;
      const client = await member.client(user, password);
      await client.query('USE shop');
      return client;
    }

    /** A new process has no freed memory that a statement could use unnoticed. */
    async function restart() {
      const { server } = member;
      await server.kill();
      await server.start(NEVER);
      await server.sql.allowWrites();
      await server.sql.open();
      writeFileSync(`${GROUP}/cgroup.procs`, String(server.pid));
      bystander = await connect();
    }

    /** Returns once the sessions have ended. Another session writes meanwhile. */
    async function run(t, queries: readonly string[], send = 'query'): Promise<string> {
      const clients = await Promise.all(queries.map(connect));
      const earlier = closed.length;
      let peak = 0;
      const timer = setInterval(() => (peak = Math.max(peak, cgroup.heldBytes())), 20).unref();
      const running = clients.map((client, i) =>
        outcomeOf(client[send](queries[i])).finally(() => client.destroy()),
      );
      const isOver = async () => {
        await bystander.query("INSERT INTO log SET document = JSON_OBJECT('at', NOW())");
        const [sessions] = await bystander.query('SHOW PROCESSLIST');
        return sessions.length === 1;
      };
      await eventually('the queries end', isOver, { withinMs: 300_000, everyMs: 100 });
      clearInterval(timer);
      t.diagnostic(`peak ${peak >> 20} MiB, afterwards ${cgroup.heldBytes() >> 20} MiB`);
      const outcomes = await Promise.all(running);
      assert.equal(closed.length - earlier, outcomes.filter((it) => it === 'closed').length);
      return [...new Set(outcomes)].join();
    }

    before(async () => {
      mkdirSync(GROUP);
      setLimit(LIMIT);
      sandbox = await openMysqldSandbox(installation);
      [member] = await sandbox.cluster(['a']);
      const { config, server } = member;
      Object.assign(config, { memoryGuard: true, memoryLimitBytes: LIMIT });
      await restart();
      cgroup = findMemoryCgroup('/', server.pid);
      for (const statement of WIDE_TABLE) await bystander.query(statement);
      await bystander.query('CREATE TABLE log (id SERIAL, document JSON, file LONGBLOB)');
      sql = new Sessions({ ...config.listen.admin, ...sandbox.credentials.agent });
      const context = {
        ...{ config, sql, log: { warn() {}, error() {} } },
        clock: { monotonicMs: () => performance.now(), unixMs: Date.now },
        view: { observation: () => null, mysqldPid: () => server.pid },
        disconnections: { record: (...args) => closed.push(args.at(-1)) },
        setReport: (fields) => Object.assign(report, fields),
      };
      tasks = [memoryGuard, oomKills].map((task) => task(() => cgroup).run(stop.signal, context));
    });

    after(async () => {
      stop.abort();
      await Promise.allSettled(tasks ?? []);
      sql?.close();
      await sandbox?.close();
      rmdirSync(GROUP);
    });

    test('repeated aggregates are closed, and named without their values', async (t) => {
      for (let round = 0; round < 3; round += 1)
        assert.equal(await run(t, THREE_AGGREGATES), 'closed');
      await eventually('the memory is returned', () => cgroup.heldBytes() < LIMIT / 4);
      assert.match(closed[0], /^connection \d+ of app used about .* for SELECT .*JSON_ARRAYAGG/);
      assert.ok(!closed.join().includes(LITERAL));
    });

    const variables = Array.from({ length: 100 }, (_, i) => `@v${i} = REPEAT('x', 1e7)`);
    for (const [name, query, expected] of [
      ['an aggregate that fits until it is converted', FITS_UNTIL_CONVERTED, 'closed'],
      ['an aggregate of long strings', jsonAggregate(100_000, 'REPEAT(a.pad, 100)'), 'closed'],
      ['GROUP_CONCAT', groupConcat(2_500_000), 'closed'],
      ['an aggregate that fits', jsonAggregate(40_000), 'ok'],
      ['a GROUP_CONCAT that fits', groupConcat(100_000), 'ok'],
    ])
      test(`${name}: ${expected}`, async (t) => assert.equal(await run(t, [query]), expected));

    test('an aggregate is closed when a write hides it in a view or a function', async (t) => {
      const aggregate = jsonAggregate(300_000).replace('LENGTH', '');
      await sql.use(USE, (it) => it.execute('SET GLOBAL log_bin_trust_function_creators = ON'));
      await bystander.query(`CREATE VIEW hidden (j) AS ${aggregate}`);
      await bystander.query(`CREATE FUNCTION hidden() RETURNS JSON READS SQL DATA
        RETURN (${aggregate})`);
      for (const query of [
        'UPDATE wide, hidden SET pad = LENGTH(j) WHERE id = 4000',
        'INSERT log SET file = LENGTH(hidden())',
      ])
        assert.equal(await run(t, [query]), 'closed');
    });

    test('only the aggregate is closed beside a running session of 20 MB', async (t) => {
      const report = "SELECT LENGTH(@v := REPEAT('x', 2e7)), SLEEP(5)";
      const aggregate = jsonAggregate(100_000, 'REPEAT(a.pad, 100)');
      assert.equal(await run(t, [report, aggregate]), 'ok,closed');
    });

    test('a larger limit applies at once', async (t) => {
      setLimit(4 * LIMIT);
      assert.equal(await run(t, [jsonAggregate(200_000)]), 'ok');
      await eventually('the memory is returned', () => cgroup.heldBytes() < LIMIT / 2);
      setLimit(LIMIT);
      assert.equal(await run(t, [FITS_UNTIL_CONVERTED]), 'closed');
    });

    /** A limit of 2Gi with 272 MiB free, as in docs/guides/sizing.md when the buffer pool is full. */
    async function leaveLittleFree(t) {
      await restart();
      setLimit(2048 * MIB);
      const fill = 'process.stdin.on("data", (n) => console.log((kept = Buffer.alloc(+n, 1))[0]))';
      const ballast = spawn(process.execPath, ['-e', fill]);
      t.after(async () => {
        ballast.kill();
        await once(ballast, 'exit');
        await restart();
        setLimit(LIMIT);
      });
      writeFileSync(`${GROUP}/cgroup.procs`, String(ballast.pid));
      ballast.stdin.write(String((2048 - 272) * MIB - cgroup.heldBytes()));
      await once(ballast.stdout, 'data');
    }

    test('a slow aggregate is not blamed for the memory of 76 other connections', async (t) => {
      await leaveLittleFree(t);
      await sql.use(USE, (it) => it.execute('SET GLOBAL max_connections = 100'));
      const [reporter, others] = [await connect(), []];
      const slow = `SELECT LENGTH(JSON_ARRAYAGG(JSON_OBJECT('id', id, 'idle', SLEEP(0.002))))
        FROM wide`;
      const report = outcomeOf(reporter.query(slow));
      const hasBegun = async () =>
        (await sql.use(USE, (it) => sampleMemory(it, () => 0))).sessions.some(
          (it) => it.jsonBytes > 100_000,
        );
      await eventually('the aggregate grows', hasBegun);
      while (others.length < 76) {
        others.push(await connect());
        await others.at(-1).query('SELECT COUNT(*) FROM wide GROUP BY CONCAT(id % 900, pad)');
      }
      t.diagnostic(`${2048 - (cgroup.heldBytes() >> 20)} MiB free`);
      assert.equal(await report, 'ok', closed.at(-1));
    });

    const items = Array.from({ length: 230_000 }, (_, i) => ({ a: i, b: 1 }));
    const document = JSON.stringify(['select a table', ...items]);
    for (const [name, send] of [
      ['a JSON document of 4 MB', (it) => it.query('INSERT log SET document = ?', [document])],
      ['the same, prepared', (it) => it.execute('INSERT log SET document = ?', [document])],
      ['after a comment', (it) => it.query('-- save\nINSERT log SET document = ?', [document])],
      ['a BLOB of 16 MB', (it) => it.execute('INSERT log SET file = ?', [Buffer.alloc(16e6, 200)])],
    ])
      test(`an INSERT that fits succeeds: ${name}`, async (t) => {
        await leaveLittleFree(t);
        let least = Number.POSITIVE_INFINITY;
        const free = () => cgroup.limitBytes() - cgroup.heldBytes();
        const timer = setInterval(() => (least = Math.min(least, free())), 5);
        t.after(() => clearInterval(timer));
        for (let round = 0; round < 5; round += 1) {
          // glibc keeps a part of what the last round has freed.
          setLimit(cgroup.heldBytes() + 272 * MIB);
          const client = await connect();
          const outcome = await outcomeOf(send(client)).finally(() => client.destroy());
          assert.equal(outcome, 'ok', closed.at(-1));
          const hasEnded = async () => (await bystander.query('SHOW PROCESSLIST'))[0].length === 1;
          await eventually('the session ends', hasEnded);
        }
        t.diagnostic(`at least ${least >> 20} MiB free`);
      });

    test('an aggregate is closed when little is free, even in a view or prepared', async (t) => {
      await leaveLittleFree(t);
      const aggregate = jsonAggregate(150_000).replace('LENGTH', '');
      await bystander.query(`CREATE VIEW report (j) AS ${aggregate}`);
      for (const query of [aggregate, 'INSERT log (document) SELECT j FROM report', 'TABLE report'])
        assert.equal(await run(t, [query]), 'closed');
      assert.equal(await run(t, [aggregate], 'execute'), 'closed');
    });

    test('disabled instruments are noticed', async () => {
      for (const enabled of ['NO', 'YES'])
        await sql.use(USE, async (session) => {
          await session.rows(`UPDATE performance_schema.setup_instruments
            SET ENABLED = '${enabled}' WHERE NAME = 'memory/sql/JSON'`);
          assert.equal(await isMemoryCounted(session), enabled === 'YES');
        });
    });

    test('a session that collects user variables is closed', async (t) => {
      const body = variables.map((it) => `SET ${it};`).join(' ');
      await bystander.query(`CREATE PROCEDURE collect() BEGIN ${body} END`);
      assert.equal(await run(t, ['CALL collect()']), 'closed');
    });

    test('an unacknowledged commit is not chosen, and gets no success if it is closed', async () => {
      const client = await connect();
      await member.server.sql.configureSource(1);
      const commit = outcomeOf(client.query('INSERT INTO log () VALUES ()'));
      const isWaiting = async () => (await member.server.sql.observe()).semiSync.waitSessions > 0;
      await eventually('the commit waits', isWaiting);
      const { sessions } = await sql.use(USE, (it) => sampleMemory(it, () => 0));
      assert.ok(!sessions.some(({ id }) => id === client.threadId));
      await sql.use(USE, (session) => endSession(session, client.threadId));
      assert.equal(await commit, 'closed');
      assert.ok(await isWaiting());
    });

    test('without the guard, the kernel kills mysqld, and that is reported', async () => {
      assert.deepEqual(report, {});
      member.config.memoryGuard = false;
      assert.equal(await outcomeOf(bystander.query(FITS_UNTIL_CONVERTED)), 'closed');
      await eventually('the report', () => report.oomKilledAtMs);
    });
  });
}
