/** docs/design/mysql-facts.md, 1, 2, 5 and 7: what ends the wait for acknowledgements, and who sees a transaction before it has ended. */
import assert from 'node:assert/strict';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import type { Connection } from 'mysql2/promise';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  freeze,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

async function binlogBytes(member: SandboxMember): Promise<number> {
  const folder = join(member.directory, 'mysql');
  const names = (await readdir(folder)).filter((name) => /^binlog\.\d+$/.test(name));
  const sizes = await Promise.all(names.map(async (name) => (await stat(join(folder, name))).size));
  return sizes.reduce((sum, size) => sum + size, 0);
}

describe('the wait for acknowledgements', { skip }, () => {
  let sandbox: MysqldSandbox;
  let a: SandboxMember;
  /** Acknowledges. */
  let b: SandboxMember;
  /** Follows and does not acknowledge. */
  let c: SandboxMember;
  let admin: Connection;
  let id = 0;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [a, b] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
    c = await sandbox.running('c');
    await c.server.sql.follow(a.source, { acknowledge: false });
    admin = await adminOf(sandbox, a);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  });
  after(async () => await sandbox?.close());
  beforeEach(async () => {
    id += 1;
    await acknowledging();
  });
  afterEach(async () => {
    if (a.server.state !== 'up') return;
    await admin.query(
      'SET GLOBAL offline_mode=OFF, GLOBAL rpl_semi_sync_source_timeout=4294967295, GLOBAL rpl_semi_sync_source_wait_no_replica=ON',
    );
    await acknowledging();
  });

  /** b is connected and acknowledges, and nobody waits. */
  async function acknowledging(): Promise<void> {
    await admin.query('SET GLOBAL rpl_semi_sync_source_enabled=ON');
    await b.server.sql.follow(a.source, { acknowledge: true });
    await eventually('b acknowledges', async () => {
      const status = await statusOf(admin, 'Rpl_semi_sync_source_status');
      const clients = await statusOf(admin, 'Rpl_semi_sync_source_clients');
      const waiting = await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions');
      return status === 'ON' && clients === '1' && waiting === '0';
    });
  }

  const client = async (): Promise<Connection> =>
    await a.client(sandbox.credentials.application.user, sandbox.credentials.application.password);
  const rowsOn = async (connection: Connection): Promise<number> =>
    Number(await answerOf(connection, `SELECT COUNT(*) FROM shop.t WHERE id = ${id}`));

  /** A write that nobody acknowledges. */
  async function waitingWrite(): Promise<{ readonly sent: Sent; readonly connection: Connection }> {
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
    const connection = await client();
    const sent = new Sent(connection.query(`INSERT INTO shop.t VALUES (${id})`));
    await waits();
    return { sent, connection };
  }

  async function waits(): Promise<void> {
    await eventually(
      'it waits',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
  }

  it('comes after the binlog and before the engine: nobody sees the transaction, no GTID set has it (AFTER_SYNC)', async () => {
    const before_ = await answerOf(admin, 'SELECT @@GLOBAL.gtid_executed');
    const { sent } = await waitingWrite();
    assert.equal(await rowsOn(admin), 0);
    assert.equal(await answerOf(admin, 'SELECT @@GLOBAL.gtid_executed'), before_);
    await acknowledging();
    await sent.end();
    assert.deepEqual([sent.outcome, await rowsOn(admin)], ['ok', 1]);
  });

  it('does not keep the transaction from asynchronous replicas: they can be ahead of what survives (fact 5)', async () => {
    const { sent } = await waitingWrite();
    const there = await adminOf(sandbox, c);
    await eventually('c has it', async () => (await rowsOn(there)) === 1);
    assert.deepEqual([sent.outcome, await rowsOn(admin)], ['waits', 0]);
    there.destroy();
  });

  it('is not ended by KILL, by offline_mode, or by a client that goes away (fact 1)', async () => {
    const { connection } = await waitingWrite();
    const threadId = Number(connection.threadId);
    await admin.query(`KILL QUERY ${threadId}`);
    await admin.query(`KILL CONNECTION ${threadId}`);
    await admin.query('SET GLOBAL offline_mode=ON');
    connection.destroy();
    await eventually(
      'the client is cut off',
      async () =>
        String(
          await answerOf(
            admin,
            `SELECT COMMAND FROM performance_schema.processlist WHERE ID = ${threadId}`,
          ),
        ) !== 'undefined',
    );
    await waits();
    assert.equal(await rowsOn(admin), 0);
    await acknowledging();
    await eventually(
      'it is committed, and nobody was told',
      async () => (await rowsOn(admin)) === 1,
    );
  });

  it('holds up FLUSH BINARY LOGS, which then holds up SHOW BINARY LOG STATUS: neither is asked of a primary that is being fenced', async () => {
    const { sent } = await waitingWrite();
    const [one, two] = [await adminOf(sandbox, a), await adminOf(sandbox, a)];
    const flush = new Sent(one.query('FLUSH BINARY LOGS'));
    await eventually(
      'FLUSH runs',
      async () =>
        Number(
          await answerOf(
            admin,
            `SELECT COUNT(*) FROM performance_schema.processlist WHERE ID = ${one.threadId} AND COMMAND = 'Query'`,
          ),
        ) === 1,
    );
    const show = new Sent(two.query('SHOW BINARY LOG STATUS'));
    await eventually(
      'SHOW runs',
      async () =>
        Number(
          await answerOf(
            admin,
            `SELECT COUNT(*) FROM performance_schema.processlist WHERE ID = ${two.threadId} AND COMMAND = 'Query'`,
          ),
        ) === 1,
    );
    await waits();
    assert.deepEqual([flush.outcome, show.outcome], ['waits', 'waits']);
    await acknowledging();
    await Promise.all([sent.end(), flush.end(), show.end()]);
    assert.deepEqual([sent.outcome, flush.outcome, show.outcome], ['ok', 'ok', 'ok']);
    one.destroy();
    two.destroy();
  });

  it('ends with OK at its time-out, for everybody from then on; the counter of unacknowledged commits grows and the status is OFF (facts 1, 7)', async () => {
    const counted = Number(await statusOf(admin, 'Rpl_semi_sync_source_no_tx'));
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
    await admin.query('SET GLOBAL rpl_semi_sync_source_timeout=50');
    const connection = await client();
    await connection.query(`INSERT INTO shop.t VALUES (${id})`);
    assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_status'), 'OFF');
    assert.equal(await answerOf(admin, 'SELECT @@GLOBAL.rpl_semi_sync_source_enabled'), 1);
    await admin.query('SET GLOBAL rpl_semi_sync_source_timeout=4294967295');
    id += 1;
    await connection.query(`INSERT INTO shop.t VALUES (${id})`);
    assert.ok(Number(await statusOf(admin, 'Rpl_semi_sync_source_no_tx')) >= counted + 2);
    const there = await adminOf(sandbox, b);
    assert.equal(await rowsOn(there), 0, 'nobody has it');
    there.destroy();
  });

  it('ends with OK when semi-sync is switched off (fact 1)', async () => {
    const { sent } = await waitingWrite();
    await admin.query('SET GLOBAL rpl_semi_sync_source_enabled=OFF');
    await sent.end();
    const there = await adminOf(sandbox, b);
    assert.deepEqual([sent.outcome, await rowsOn(there)], ['ok', 0]);
    there.destroy();
  });

  for (const [no, setting] of [
    ['goes on', 'ON'],
    ['ends with OK', 'OFF'],
  ] as const) {
    it(`${no} when the last acknowledging replica is lost and wait_no_replica is ${setting} (fact 1)`, async () => {
      await admin.query(`SET GLOBAL rpl_semi_sync_source_wait_no_replica=${setting}`);
      const { pid } = b.server;
      assert.ok(pid !== null);
      await freeze(pid);
      const connection = await client();
      const sent = new Sent(connection.query(`INSERT INTO shop.t VALUES (${id})`));
      await waits();
      await b.server.kill();
      await eventually(
        'b is missed',
        async () => (await statusOf(admin, 'Rpl_semi_sync_source_clients')) === '0',
      );
      if (setting === 'OFF') await sent.end();
      else await waits();
      assert.equal(sent.outcome, setting === 'OFF' ? 'ok' : 'waits');
      await b.server.start(NEVER);
    });
  }

  it('does not begin for a transaction that was in the pipeline before semi-sync was enabled (fact 2)', async () => {
    await admin.query(
      'SET GLOBAL rpl_semi_sync_source_enabled=OFF, GLOBAL binlog_group_commit_sync_delay=1000000',
    );
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
    const connection = await client();
    const before = await binlogBytes(a);
    const early = new Sent(connection.query(`INSERT INTO shop.t VALUES (${id})`));
    // Semi-sync notes what it will wait for when the group is flushed; the second of delay comes after that.
    await eventually('it is in the pipeline, flushed', async () => (await binlogBytes(a)) > before);
    await admin.query('SET GLOBAL rpl_semi_sync_source_enabled=ON');
    assert.equal(early.outcome, 'waits', 'enabled too late for this test to say anything');
    await early.end();
    assert.equal(early.outcome, 'ok', 'although nobody could acknowledge');
    await admin.query('SET GLOBAL binlog_group_commit_sync_delay=0');
    id += 1;
    const late = new Sent(connection.query(`INSERT INTO shop.t VALUES (${id})`));
    await waits();
    assert.equal(late.outcome, 'waits', 'the next one waits');
    await acknowledging();
    await late.end();
  });

  it('asks a replica for acknowledgements only from its next connection on', async () => {
    const there = await adminOf(sandbox, b);
    await there.query('SET GLOBAL rpl_semi_sync_replica_enabled=OFF');
    assert.equal(await statusOf(there, 'Rpl_semi_sync_replica_status'), 'ON');
    const connection = await client();
    await connection.query(`INSERT INTO shop.t VALUES (${id})`);
    assert.equal(await rowsOn(admin), 1, 'it was still acknowledged');
    await there.query('SET GLOBAL rpl_semi_sync_replica_enabled=ON');
    there.destroy();
  });

  it('ends with OK at a graceful shutdown with one replica fewer than it waits for: SIGTERM is no fence (fact 1)', async () => {
    const { sent } = await waitingWrite();
    // After ten seconds in which it waits for the thread that sends to c; how it ends then (it has crashed at its very end once) is not the point.
    process.kill(a.server.pid ?? 0, 'SIGTERM');
    await eventually('mysqld has ended', async () => a.server.state === 'down');
    await sent.end();
    assert.equal(sent.outcome, 'ok');
    const there = await adminOf(sandbox, b);
    assert.equal(await rowsOn(there), 0, 'and nobody has it');
    there.destroy();
  });
});
