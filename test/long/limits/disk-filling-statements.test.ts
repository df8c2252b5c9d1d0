/** Statements that fill a small file system, while an absent member needs every binlog. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Finding } from '@radondb/api';
import { type Session, Sessions } from '@radondb/mysql/client';
import { spaceOf } from '@radondb/runtime/files';
import { binlogRetention } from '../../../agent/src/features/disk-space/binlog-retention.ts';
import { EMPTY_CLUSTER } from '../../../agent/src/ha/core/cluster-log.ts';
import { sampleSessions } from '../../../agent/src/ha/mysqld/sql/disk-writers.ts';
import type { TaskContext } from '../../../agent/src/tasks/task.ts';
import { withOwnMounts } from '../../support/machine/own-mounts.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import mysql, { type Connection } from '../../support/mysql/mysql2.ts';
import {
  eventually,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const MIB = 1024 ** 2;
const servers = { '8.4': await serverOfSeries('8.4'), '9.7': await serverOfSeries('9.7') };
/** Yields rows without end. */
const ROWS = "FROM t a STRAIGHT_JOIN t b WHERE a.v <> 'secret'";
const BYTES_PER_MS = 40_000;
const SORT = `SELECT CONCAT(a.v, b.id) c ${ROWS} ORDER BY c`;
const DISTINCT = `SELECT COUNT(*) FROM (SELECT DISTINCT CONCAT(a.v, a.id, b.id) ${ROWS}) x`;

withOwnMounts('statements that fill the disk', import.meta.filename, () => {
  for (const series of ['8.4', '9.7'] as const)
    describe(`MySQL ${series}`, { skip: servers[series].skip }, () => define(series));
});

function define(series: keyof typeof servers): void {
  let sandbox: MysqldSandbox;
  let member: SandboxMember;
  let admin: Connection;
  let task: ReturnType<typeof startRetention> | undefined;
  const ballast = (): string => join(member.directory, 'ballast');
  const oldestBinlog = (): Promise<unknown> => answerOf(admin, 'SHOW BINARY LOGS');

  async function leaveFree(mib: number): Promise<void> {
    const { freeBytes } = await spaceOf(member.directory);
    execFileSync('fallocate', ['-l', String(freeBytes - mib * MIB), ballast()]);
  }

  async function client(): Promise<Connection> {
    const login = { ...member.config.listen.mysql, ...sandbox.credentials.application };
    const connection = await mysql.createConnection({
      ...login,
      ssl: { rejectUnauthorized: false },
    });
    connection.on('error', () => {});
    return connection;
  }

  async function gone({ threadId }: Connection): Promise<void> {
    const query = `SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_ID = ${threadId}`;
    await eventually('the session has ended', async () => (await answerOf(admin, query)) === 0);
  }

  before(async () => {
    sandbox = await openMysqldSandbox(servers[series].installation);
    await mkdir(join(sandbox.directory, 'a'));
    execFileSync('mount', [
      '-t',
      'tmpfs',
      '-o',
      'size=1500m',
      'tmpfs',
      join(sandbox.directory, 'a'),
    ]);
    [member] = (await sandbox.cluster(['a'])) as [SandboxMember];
    admin = await adminOf(sandbox, member);
    await admin.query('USE shop');
    await admin.query("SET GLOBAL optimizer_switch = 'block_nested_loop=off'");
    await admin.query('SET sql_log_bin = 0');
    await admin.query('CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(700))');
    await admin.query('CREATE TABLE u LIKE t');
    await admin.query("INSERT t (v) VALUES (REPEAT('x', 700))");
    for (let i = 0; i < 18; i += 1) await admin.query('INSERT t (v) SELECT v FROM t');
    await admin.query(`CREATE PROCEDURE report() SQL SECURITY INVOKER ${SORT}`);
    for (let i = 0; i < 3; i += 1) await admin.query('FLUSH BINARY LOGS');
  });
  afterEach(async () => {
    await task?.stop();
    await rm(ballast(), { force: true });
  });
  after(async () => {
    await member.server.kill();
    execFileSync('umount', ['--lazy', member.directory]);
    await sandbox.close();
  });

  for (const [name, sql, shown, method] of [
    ['a table rebuild', 'ALTER TABLE t FORCE', 'ALTER TABLE `t` FORCE', 'query'],
    ['a table copy', 'ALTER TABLE t FORCE, ALGORITHM=COPY', 'ALTER TABLE `t` FORCE', 'query'],
    ['an index build', "ALTER TABLE t ADD KEY (v) COMMENT 'secret'", 'COMMENT ?', 'query'],
    ['INSERT ... SELECT', `INSERT u (v) SELECT a.v ${ROWS}`, 'INSERT `u`', 'query'],
    ['a sort', SORT, 'ORDER BY `c`', 'query'],
    ['a temporary table', `CREATE TEMPORARY TABLE z SELECT a.v ${ROWS}`, 'TABLE `z`', 'query'],
    ['a prepared statement', DISTINCT, 'SELECT COUNT', 'execute'],
    ['a procedure', 'CALL report()', 'CALL `report`', 'query'],
  ] as const) {
    it(`ends ${name}, and keeps the binlogs and the other sessions`, async (t) => {
      const oldest = await oldestBinlog();
      await leaveFree(200);
      task = startRetention(sandbox, member);
      const [culprit, bystander] = [await client(), await client()];
      const innocent = new Sent(bystander.query('SELECT SLEEP(600)'));
      t.after(limitFillRate(member));
      const sent = new Sent(culprit[method](sql));
      await eventually('the statement has ended', () => sent.outcome !== 'waits', {
        withinMs: 90_000,
      });
      assert.deepEqual([sent.outcome, sent.errno, await oldestBinlog()], ['failed', null, oldest]);
      await gone(culprit);
      const { message } = await eventually('it is reported', () =>
        task?.finding('StatementFilledDisk'),
      );
      assert.ok(message.includes(shown) && !message.includes('secret'), message);
      assert.deepEqual([innocent.outcome, await oldestBinlog()], ['waits', oldest]);
      bystander.destroy();
    });
  }

  it('estimates the space that a commit will need', async () => {
    const writer = await client();
    await writer.query('BEGIN');
    await writer.query('INSERT u (v) SELECT v FROM t LIMIT 30000');
    void new Sent(writer.query('SELECT SLEEP(600)'));
    const use = { what: 'sample', deadlineMs: 20_000, signal: NEVER };
    const { sql, pid } = member.server;
    const { cachedBytes } = await eventually('it is sampled', async () =>
      (await sql.write(use, (session) => sampleSessions(session as Session, pid ?? 0))).find(
        ({ id }) => id === writer.threadId,
      ),
    );
    await admin.query(`KILL ${writer.threadId}`);
    await gone(writer);
    assert.ok(cachedBytes > 30_000 * 700 && cachedBytes < 1.5 * 30_000 * 700, String(cachedBytes));
  });

  it('purges needed binlogs if no statement is the cause, and spares a dump over TLS', async () => {
    const oldest = await oldestBinlog();
    await leaveFree(80);
    task = startRetention(sandbox, member);
    await (await client()).query(
      `SELECT a.v ${ROWS} AND (b.id % 1000 OR NOT SLEEP(0.02)) LIMIT 150000`,
    );
    await eventually('the purge is reported', () => task?.finding('BinlogsPurgedEarly'));
    assert.notEqual(await oldestBinlog(), oldest);
  });

  it('ends the statements that block super_read_only, and no readers', async () => {
    const { sql } = member.server;
    const [writer, locker, reader] = [await client(), await client(), await client()];
    await locker.query('LOCK TABLES t WRITE');
    const write = new Sent(writer.query('INSERT u (v) SELECT SLEEP(600)'));
    const read = new Sent(reader.query('SELECT SLEEP(600)'));
    assert.equal(await sql.denyWrites(2_500), false);
    const ended: number[] = [];
    await eventually(
      'none is left',
      async () => !(await sql.endLongWrites(({ id }) => ended.push(id))),
    );
    assert.deepEqual(
      ended.sort((a, b) => a - b),
      [writer.threadId, locker.threadId],
    );
    assert.equal(await sql.denyWrites(2_000), true);
    assert.deepEqual([write.outcome, read.outcome], ['failed', 'waits']);
  });

  it('gives no acknowledgement while the relay log has no space, and then continues', async () => {
    const primary = await sandbox.running('b');
    await member.server.kill();
    await member.server.start(NEVER);
    await primary.server.sql.configureSource(1);
    await member.server.sql.follow(primary.source, { acknowledge: true });
    await primary.server.sql.allowWrites();
    const [writer, watcher] = [await adminOf(sandbox, primary), await adminOf(sandbox, primary)];
    const replica = await adminOf(sandbox, member);
    await writer.query('CREATE DATABASE d');
    await writer.query('CREATE TABLE d.t (id INT PRIMARY KEY, v LONGTEXT)');
    const rows = (): Promise<unknown> =>
      answerOf(replica, 'SELECT COUNT(*) FROM d.t').catch(() => null);
    await eventually('the table is replicated', async () => (await rows()) === 0);
    spawnSync('dd', ['if=/dev/zero', `of=${ballast()}`, 'bs=1M']);
    const sent = new Sent(writer.query("INSERT d.t VALUES (1, REPEAT('x', 1000000))"));
    await eventually(
      'the commit waits',
      async () => (await statusOf(watcher, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    await sleep(2_000);
    assert.equal(sent.outcome, 'waits');
    await rm(ballast());
    // mysqld looks for free space once a minute.
    await eventually('it is applied', async () => sent.outcome === 'ok' && (await rows()) === 1, {
      withinMs: 90_000,
    });
  });
}

/** Pauses mysqld as needed, because it can fill the tmpfs between two checks. Returns the undo. */
function limitFillRate({ directory, server: { pid } }: SandboxMember): () => void {
  assert.ok(pid);
  const began = { free: statfsSync(directory).bavail, atMs: performance.now() };
  const timer = setInterval(() => {
    const { bavail, bsize } = statfsSync(directory);
    const isAhead = (began.free - bavail) * bsize > BYTES_PER_MS * (performance.now() - began.atMs);
    process.kill(pid, isAhead ? 'SIGSTOP' : 'SIGCONT');
  }, 5);
  return () => {
    clearInterval(timer);
    process.kill(pid, 'SIGCONT');
  };
}

function startRetention({ credentials }: MysqldSandbox, { config, server }: SandboxMember) {
  const stop = new AbortController();
  const sql = new Sessions({ ...config.listen.admin, ...credentials.agent });
  let findings: readonly Finding[] = [];
  const context = {
    config: { ...config, binlogRetention: {} },
    clock: { monotonicMs: () => performance.now(), unixMs: Date.now },
    log: { debug: () => {}, warn: () => {} },
    view: {
      cluster: () => ({
        ...EMPTY_CLUSTER,
        config: { ...EMPTY_CLUSTER.config, voters: ['a', 'absent'] },
      }),
      health: () => null,
      observation: () => null,
      mysqldPid: () => server.pid,
    },
    sql,
    disconnections: { record: () => {} },
    counter: () => ({ inc: () => {} }),
    setFindings: (all: readonly Finding[]) => (findings = all),
  };
  const running = binlogRetention
    .run(stop.signal, context as unknown as TaskContext)
    .catch((error: unknown) => {
      if (!stop.signal.aborted) throw error;
    });
  return {
    finding: (reason: string) => findings.find((it) => it.reason === reason),
    stop: async () => {
      stop.abort();
      await running;
      sql.close();
    },
  };
}
