/** Each running statement holds one row event in memory, so the default size must suit the limit. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { LATEST_DEFAULTS_VERSION, withDefaultConfig } from '@radondb/api';
import { Sessions } from '@radondb/mysql/client';
import { findMemoryCgroup } from '../../../agent/src/config/memory-cgroup.ts';
import { memoryGuard } from '../../../agent/src/features/memory/memory-guard.ts';
import { spareMib } from '../../../lib/api/src/my-cnf/memory.ts';
import { isV2 } from '../../nodes/control-groups.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { outcomeOf, WIDE_TABLE } from '../../support/workloads/large-queries.ts';

const MIB = 2 ** 20;
const WRITERS = 32;
const GROUP = `/sys/fs/cgroup/${isV2() ? '' : 'memory/'}radondb-bulk-${process.pid}`;
const FILL = 'process.stdin.on("data", (n) => console.log((kept = Buffer.alloc(+n, 1))[0]))';
const { installation, skip } = await serverOfSeries('9.7');

// These are the smallest limits for each of the two sizes.
for (const limitMib of [512, 1024])
  test(`${WRITERS} bulk writers fit beside a full buffer pool in ${limitMib}Mi`, {
    skip: skip || (process.getuid() !== 0 && 'needs root'),
  }, async (t) => {
    const limit = limitMib * MIB;
    const defaults = withDefaultConfig({}, LATEST_DEFAULTS_VERSION, '9.7', `${limitMib}Mi`);
    const eventBytes = Number(defaults['binlog_row_event_max_size']);
    await using cleanUp = new AsyncDisposableStack();
    mkdirSync(GROUP);
    cleanUp.defer(() => rmdirSync(GROUP));
    writeFileSync(`${GROUP}/memory.${isV2() ? 'max' : 'limit_in_bytes'}`, String(limit));
    const myCnf = [`binlog_row_event_max_size=${eventBytes}`];
    const sandbox = await openMysqldSandbox(installation, { myCnf });
    cleanUp.defer(() => sandbox.close());
    const [member] = await sandbox.cluster(['a']);
    const { config, server } = member;
    Object.assign(config, { memoryGuard: true, memoryLimitBytes: limit });
    await server.kill();
    await server.start(NEVER);
    await server.sql.allowWrites();
    await server.sql.open();
    const { user, password } = sandbox.credentials.application;
    const connect = async () => {
      const client = await member.client(user, password);
      await client.query('USE shop');
      return client;
    };
    const [holder, ...writers] = await Promise.all(Array.from({ length: WRITERS + 1 }, connect));
    for (const statement of WIDE_TABLE) await holder.query(statement);
    await holder.query('CREATE TABLE copy (id SERIAL, pad VARCHAR(1000))');
    for (let i = 0; i < 8; i += 1) await holder.query('INSERT copy (pad) SELECT pad FROM wide');
    // The memory plan already includes 40 connections with small statements.
    await Promise.all(writers.map((it) => it.query("INSERT copy SET pad = ''")));

    const ballast = spawn(process.execPath, ['-e', FILL]);
    const exited = once(ballast, 'exit');
    cleanUp.defer(async () => {
      ballast.kill();
      await exited;
    });
    for (const { pid } of [server, ballast]) writeFileSync(`${GROUP}/cgroup.procs`, String(pid));
    const cgroup = findMemoryCgroup('/', server.pid);
    const fill = async (bytes: number) => {
      ballast.stdin.write(String(bytes));
      await once(ballast.stdout, 'data');
    };
    await fill(0);
    await fill(limit - Math.floor(spareMib(limit, null)) * MIB - cgroup.heldBytes());

    const sql = new Sessions({ ...config.listen.admin, ...sandbox.credentials.agent });
    const stop = new AbortController();
    const guard = memoryGuard(() => cgroup).run(stop.signal, {
      ...{ config, sql, log: { warn() {}, error() {} }, disconnections: { record() {} } },
      clock: { monotonicMs: () => performance.now(), unixMs: Date.now },
      view: { observation: () => null, mysqldPid: () => server.pid },
    });
    cleanUp.defer(async () => {
      stop.abort();
      await guard;
      sql.close();
    });

    // Every writer stops when its second event is almost full.
    const last = Math.floor((1.95 * eventBytes) / 1011);
    const before = cgroup.heldBytes();
    await holder.query("DO GET_LOCK('all', 0)");
    const outcomes = writers.map((it) =>
      outcomeOf(
        it.query(`INSERT copy (pad) SELECT IF(id = ${last}, GET_LOCK('all', -1) + RELEASE_LOCK('all'), pad)
          FROM wide WHERE id <= ${last}`),
      ),
    );
    const areWaiting = async () =>
      (await holder.query('SHOW PROCESSLIST'))[0].filter((it) => it.State === 'User lock')
        .length === WRITERS;
    await eventually('all writers wait', areWaiting, { withinMs: 300_000, everyMs: 200 });
    const held = cgroup.heldBytes();
    t.diagnostic(`${(held - before) >> 20} MiB taken, ${(limit - held) >> 20} MiB free`);
    await holder.query("DO RELEASE_LOCK('all')");
    assert.deepEqual(new Set(await Promise.all(outcomes)), new Set(['ok']));
  });
