/** docs/design/mysql-facts.md, 1: a source that waits for two acknowledgements, as five voters do. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('the wait for two acknowledgements', { skip }, () => {
  let sandbox: MysqldSandbox;
  let a: SandboxMember;
  let b: SandboxMember;
  let c: SandboxMember;
  let admin: Connection;
  let id = 0;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [a, b, c] = (await sandbox.cluster(['a', 'b', 'c'])) as [
      SandboxMember,
      SandboxMember,
      SandboxMember,
    ];
    admin = await adminOf(sandbox, a);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  });
  after(async () => await sandbox?.close());

  async function waitingWrite(): Promise<Sent> {
    id += 1;
    const { user, password } = sandbox.credentials.application;
    const connection = await a.client(user, password);
    const sent = new Sent(connection.query(`INSERT INTO shop.t VALUES (${id})`));
    await eventually(
      'it waits',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    return sent;
  }

  /** b has the write, and c does not receive. */
  async function writeThatOneHas(): Promise<Sent> {
    assert.equal(await c.server.sql.stopReceiver(DEADLINE_MS), true);
    const sent = await waitingWrite();
    const there = await adminOf(sandbox, b);
    await eventually(
      'b has it',
      async () => Number(await answerOf(there, `SELECT COUNT(*) FROM shop.t WHERE id = ${id}`)) > 0,
    );
    there.destroy();
    return sent;
  }

  async function dropReplicas(): Promise<void> {
    const [dumps] = await admin.query<RowDataPacket[]>(
      "SELECT ID AS id FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'",
    );
    for (const dump of dumps) await admin.query('KILL ?', [Number(dump['id'])]);
    await eventually(
      'nobody is there',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_clients')) === '0',
    );
  }

  it('is not ended by one: the commit returns when the other receiver runs again', async () => {
    const sent = await writeThatOneHas();
    assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions'), '1');
    assert.equal(sent.outcome, 'waits');
    await c.server.sql.follow(a.source, { acknowledge: true });
    await sent.end();
    assert.equal(sent.outcome, 'ok');
  });

  it('had that one all the time: the commit returns as soon as one is enough', async () => {
    const sent = await writeThatOneHas();
    assert.equal(sent.outcome, 'waits');
    await admin.query('SET GLOBAL rpl_semi_sync_source_wait_for_replica_count=1');
    await sent.end();
    assert.equal(sent.outcome, 'ok');
    await admin.query('SET GLOBAL rpl_semi_sync_source_wait_for_replica_count=2');
  });

  it('keeps a graceful shutdown from ending while no replica is there: the client is cut off, mysqld waits on until it is killed', async () => {
    for (const replica of [b, c])
      assert.equal(await replica.server.sql.stopReceiver(DEADLINE_MS), true);
    const sent = await waitingWrite();
    // One that has only gone away counts until it is missed, and with one fewer than it waits for the shutdown ends the wait with OK.
    await dropReplicas();
    const { pid } = a.server;
    assert.ok(pid !== null);
    process.kill(pid, 'SIGTERM');
    await sent.end();
    assert.deepEqual([sent.outcome, sent.errno], ['failed', null]);
    await eventually('mysqld waits for that thread', async () =>
      (await readFile(mysqldLayout(a.directory).log, 'utf8')).includes(
        'Waiting for forceful disconnection of Thread',
      ),
    );
    assert.equal(await a.server.stop(1_000), 'killed-and-synced');
  });
});
