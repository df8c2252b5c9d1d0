/** The slow and audit logs and `top` on real servers. Set RADONDB_MYSQLD to run it on 8.4. */
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { logSettingsOf } from '@radondb/api/logs';
import { Sessions } from '@radondb/mysql/client';
import { tableFiles } from '../../../agent/src/features/logs/log-files.ts';
import { readQueryLogs } from '../../../agent/src/features/logs/query-logs.ts';
import { capQueryLogs, rotateQueryLogs } from '../../../agent/src/features/logs/rotate-logs.ts';
import { activityOf } from '../../../cli/src/top/activity.ts';
import { takeSample } from '../../../cli/src/top/sample.ts';
import {
  eventually,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

/** For an unknown user, MySQL picks a random plugin, and may pick one that is not loaded. */
const REFUSED_LOGIN = {
  code: /^ER_(ACCESS_DENIED_ERROR|ACCOUNT_HAS_BEEN_LOCKED|PLUGIN_IS_NOT_LOADED)$/,
};
const ROTATE_BYTES = 20_000;
const found = await findRealMysqld();

describe('query logs of a real server', { skip: found.reason ?? false }, () => {
  const stop = new AbortController();
  const running = [];
  const lines = { primary: [], replica: [] };
  const warnings = [];
  let [sandbox, primary, replica, app, admin] = [];

  const records = (name = 'primary') => lines[name].map((line) => JSON.parse(line));
  const find = async (what, matches, name = 'primary') => {
    await eventually(what, async () => records(name).some(matches));
    return records(name).filter(matches);
  };
  const having = (type, text, name = 'primary') =>
    find(text, (it) => it.type === type && it.statement?.includes(text), name);
  const asApp = () => primary.client('app', sandbox.credentials.application.password);
  const asAgent = (member) => member.client('radondb_agent', sandbox.credentials.agent.password);
  const runTask = (task, member, signal) => {
    const sql = new Sessions({ ...member.config.listen.admin, ...sandbox.credentials.agent });
    const logs = logSettingsOf({}, { slow: { enabled: true }, audit: { enabled: true } });
    const context = {
      config: { ...member.config, logs },
      sql,
      clock: { monotonicMs: () => performance.now() },
      log: { warn: (_fields, message) => warnings.push(message) },
    };
    const ended = task.run(signal, context).catch((error) => assert.ok(signal.aborted, error));
    running.push(ended.finally(() => sql.close()));
  };

  before(async () => {
    const myCnf = ['log_output=TABLE', 'slow_query_log=ON', 'long_query_time=0.05'];
    sandbox = await openMysqldSandbox(found.installation, { myCnf });
    [primary, replica] = await sandbox.cluster(['primary', 'replica']);
    for (const member of [primary, replica]) {
      const { name, directory } = member;
      const request = {
        directory,
        origin: { cluster: 'c', member: name },
        slow: true,
        audit: true,
      };
      const send = ({ text }) => lines[name].push(...text.split('\n').slice(0, -1));
      running.push(readQueryLogs(request, send, stop.signal));
      runTask(rotateQueryLogs(ROTATE_BYTES), member, stop.signal);
      const connection = await asAgent(member);
      const isOn = async () => (await connection.query('SELECT @@general_log AS g'))[0][0].g === 1;
      await eventually('the general log is on', isOn);
    }
    [app, admin] = [await asApp(), await asAgent(primary)];
    await app.query('USE shop');
  });
  after(async () => {
    stop.abort();
    await Promise.allSettled(running);
    await sandbox?.close();
    await Promise.all(running);
  });

  it('keeps an imitated header, escapes and invalid UTF-8 within one record', async () => {
    const text = `marker1\n# Time: 2026-01-01T00:00:00Z\n# User@Host: root[root] @  [::1]\nuse other;\n"\u001b[2J<b>é`;
    await app.query(`SELECT SLEEP(0.06), '${text}'`);
    const [record, ...more] = await having('slow', 'marker1');
    assert.deepEqual([record.statement, more], [`SELECT SLEEP(0.06), '${text}'`, []]);
    assert.deepEqual(
      [record.user, record.schema, record.connectionId],
      ['app', 'shop', app.threadId],
    );
    assert.ok(record.durationMs >= 60);
    await app.execute('SELECT SLEEP(0.06) AS marker2, ?', [Buffer.from([0xff, 0xc3, 0x28])]);
    await app.query("SET @sql = CONCAT('DO SLEEP(0.06), _binary''marker3', X'FF', '''')");
    await app.query('PREPARE invalid FROM @sql');
    await app.query('EXECUTE invalid');
    assert.match((await having('slow', 'marker3'))[0].statement, /marker3[\ufffd?]/);
    assert.equal((await having('slow', 'marker2')).length, 1);
  });

  it('cuts a statement of 16 MB', async () => {
    await app.query(`SELECT SLEEP(0.06) AS marker4, LENGTH('${'é"\n'.repeat(4_200_000)}') AS n`);
    const [record, ...more] = await having('slow', 'marker4');
    assert.deepEqual([record.truncated, record.schema, more], [true, 'shop', []]);
    assert.ok(lines.primary.every((line) => Buffer.byteLength(line) < 16_384));
  });

  it("reports the right time whatever the session's time zone", async () => {
    const session = await asApp();
    await session.query("SET time_zone = '+05:45'");
    await session.query("DO SLEEP(0.06), 'marker5'");
    const [{ time }] = await having('slow', 'marker5');
    assert.ok(Math.abs(time - Date.now()) < 60_000);
  });

  it('loses no record and names the right schema across rotations, also on a replica', async () => {
    const dba = "CREATE USER dba IDENTIFIED BY 'hunter2'";
    for (const sql of [dba, 'GRANT CONNECTION_ADMIN, SELECT ON *.* TO dba']) await admin.query(sql);
    await having('audit', 'GRANT');
    for (const member of [primary, replica]) {
      const connect = () => member.client('dba', 'hunter2');
      const mayConnect = () =>
        connect().then(
          (it) => it.query('USE shop').then(Boolean),
          () => false,
        );
      await eventually('the account is replicated', mayConnect);
      const [inShop, inNone] = [await connect(), await connect()];
      await inShop.query('USE shop');
      const { current } = tableFiles(member.directory, 'slow_log');
      const inodes = [statSync(current).ino];
      const expected = [];
      for (const session of [inShop, inNone]) await session.query('SET long_query_time = 0');
      await eventually('three rotations', async () => {
        const [session, schema] =
          expected.length % 2 === 0 ? [inShop, 'shop'] : [inNone, undefined];
        const statement = `DO 'rotation ${expected.length} ${'x'.repeat(500)}'`;
        await session.query(statement);
        expected.push({ statement, schema });
        const { ino } = statSync(current);
        if (ino !== inodes.at(-1)) inodes.push(ino);
        return inodes.length > 3;
      });
      for (const { statement } of expected.slice(-2)) await having('slow', statement, member.name);
      const shipped = await having('slow', "DO 'rotation", member.name);
      const keyOf = ({ statement, schema }) => `${statement.slice(0, 20)} ${schema}`;
      assert.deepEqual(shipped.map(keyOf).sort(), expected.map(keyOf).sort());
    }
  });

  it('audits logins with their outcome', async () => {
    await admin.query("CREATE USER gone IDENTIFIED BY 'hunter2' ACCOUNT LOCK");
    const intruder = 'x"\n] @ y [\u001b';
    for (const user of ['app', 'gone', intruder])
      await assert.rejects(primary.client(user, 'hunter2'), REFUSED_LOGIN);
    // MySQL picks a random plugin for an unknown user, and logs each refusal differently.
    const unknown = Array.from({ length: 12 }, (_, i) => `unknown${i}`);
    for (const user of unknown)
      await assert.rejects(primary.client(user, 'hunter2'), REFUSED_LOGIN);
    const idle = await asApp();
    await find('the idle login', (it) => it.event === 'login' && it.connectionId === idle.threadId);
    const failed = await find('the failed logins', (it) => it.event === 'login-failed');
    assert.deepEqual(
      failed.map(({ user }) => user).sort(),
      ['app', 'gone', intruder, ...unknown].sort(),
    );
    const logins = await find('the logins', (it) => it.event === 'login');
    assert.deepEqual([...new Set(logins.map(({ user }) => user))].sort(), ['app', 'dba']);
  });

  it('audits DDL and account changes once, on the member that ran them, without passwords', async () => {
    const session = await asApp();
    await session.query('SET long_query_time = 0');
    await session.query(`SET @s = 'ALTER USER dba IDENTIFIED BY ''hunter2'''`);
    await session.query('PREPARE s FROM @s');
    await assert.rejects(session.query('EXECUTE s'), { errno: 1227 });
    await session.query(`CREATE PROCEDURE shop.p() SET @s = "SET PASSWORD = 'hunter2'"`);
    await session.query('/* deploy */ CREATE TABLE shop.t (id INT PRIMARY KEY, n INT)');
    const [ddl, ...more] = await having('audit', 'CREATE TABLE shop.t');
    assert.deepEqual([ddl.event, ddl.user, more], ['ddl', 'app', []]);
    assert.equal((await having('audit', "CREATE USER 'gone'"))[0].event, 'account');
    await having('slow', 'CREATE TABLE shop.t');
    const onReplica = await asAgent(replica);
    const isApplied = () => onReplica.query('SELECT 1 FROM shop.t').then(Boolean, () => false);
    await eventually('the table is replicated', isApplied);
    await assert.rejects(onReplica.query('DROP TABLE shop.t'), { errno: 1290 });
    await having('audit', 'DROP TABLE', 'replica');
    const statements = records('replica').filter((it) => it.type === 'audit' && it.statement);
    assert.deepEqual(
      statements.map(({ user, statement }) => `${user} ${statement}`),
      ['radondb_agent DROP TABLE shop.t'],
    );
    assert.doesNotMatch([...lines.primary, ...lines.replica].join('\n'), /hunter2/);
  });

  it('names the holders of row locks and metadata locks in top', async () => {
    const [holder, waiter, alter, reader] = await Promise.all([1, 2, 3, 4].map(asApp));
    await holder.query('INSERT INTO shop.t VALUES (1, 0)');
    await holder.query('BEGIN');
    await holder.query('UPDATE shop.t SET n = 1 WHERE id = 1');
    const query = async (sql) =>
      (await app.query({ sql, rowsAsArray: true }))[0].map((row) =>
        row.map((it) => String(it ?? '')),
      );
    const first = await takeSample(query);
    const blocked = [];
    let waits = [];
    for (const [session, sql] of [
      [waiter, 'UPDATE shop.t SET n = 2 WHERE id = 1'],
      [alter, 'DROP TABLE shop.t'],
      [reader, 'SELECT * FROM shop.t'],
    ]) {
      blocked.push(session.query(sql));
      await eventually(`${sql} waits`, async () => {
        waits = activityOf(first, await takeSample(query), { sort: 'total', limit: 9 }).lockWaits;
        return waits.length === blocked.length;
      });
    }
    const of = (session) => waits.find((it) => it.waiter.id === session.threadId);
    assert.deepEqual(
      [waiter, alter, reader]
        .map(of)
        .map((it) => [it.kind, it.object, it.holder.id, it.isRootCause]),
      [
        ['row', 'shop.t', holder.threadId, true],
        ['metadata', 'shop.t', holder.threadId, true],
        ['metadata', 'shop.t', alter.threadId, false],
      ],
    );
    assert.equal(of(waiter).holder.statement, 'UPDATE shop.t SET n = 1 WHERE id = 1');
    await holder.query('ROLLBACK');
    await Promise.allSettled(blocked);
  });

  it('continues after a crash, which marks the log tables as crashed', async () => {
    await replica.server.kill();
    await replica.server.start(NEVER);
    const session = await replica.client('dba', 'hunter2');
    await session.query("DO SLEEP(0.06), 'marker6'");
    await having('slow', 'marker6', 'replica');
    const isAudited = async () => {
      await assert.rejects(replica.client('after-crash', 'x'), REFUSED_LOGIN);
      await sleep(200);
      return records('replica').some(({ user }) => user === 'after-crash');
    };
    await eventually('a failed login is audited', isAudited);
  });

  it('truncates a table that exceeds the cap, and logs on', async () => {
    const capped = new AbortController();
    runTask(capQueryLogs(1), primary, capped.signal);
    await eventually('a truncation', async () => warnings.length > 0).finally(() => capped.abort());
    await sleep(500);
    await app.query("DO SLEEP(0.06), 'marker7'");
    await having('slow', 'marker7');
  });
});
