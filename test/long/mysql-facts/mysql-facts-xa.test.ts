/** docs/design/mysql-facts.md: what recovery does with XA transactions that are in the binlog and not yet committed in the engine. */
import assert from 'node:assert/strict';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { countGtids, parseGtidSet } from '@radondb/api';
import {
  type BinlogTransaction,
  readLogIndex,
  scanLogFile,
  TransactionTracker,
  xaInPayload,
} from '@radondb/mysql/binlog';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

/** As XA statements take them: global part, branch, format id. The second has the lower format id and the longer name. */
const THREE = "'short','',3";
const ONE = "'much longer','',1";

describe('a SIGKILL while an XA transaction waits for its acknowledgement', { skip }, () => {
  let sandbox: MysqldSandbox;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
  });
  after(async () => await sandbox?.close());

  /** Resolves to what the next start found, and a session on the server. */
  async function killedIn(
    name: string,
    last: { readonly xid: string; readonly end: string },
    earlier: readonly string[],
    session: readonly string[] = [],
  ): Promise<{ readonly unsound: readonly string[]; readonly admin: Connection }> {
    const [primary, replica] = await sandbox.cluster([`${name}-a`, `${name}-b`]);
    assert.ok(primary !== undefined && replica !== undefined);
    const admin = await adminOf(sandbox, primary);
    await admin.query('CREATE DATABASE IF NOT EXISTS shop');
    await admin.query('CREATE TABLE shop.t (xid VARCHAR(60) PRIMARY KEY)');
    for (const xid of earlier) {
      await begin(admin, xid);
      await admin.query(`XA COMMIT ${xid} ONE PHASE`);
    }
    await replica.server.sql.stopReceiver(DEADLINE_MS);
    const client = await adminOf(sandbox, primary);
    for (const statement of session) await client.query(statement);
    await begin(client, last.xid);
    const known = await executedOf(admin);
    const sent = new Sent(client.query(last.end));
    await eventually(
      'it waits',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    await primary.server.kill();
    await sent.end();
    const unsound = await startAgain(primary);
    await replica.server.kill();
    const again = await adminOf(sandbox, primary);
    assert.equal(
      await executedOf(again),
      known + 1,
      'in any case it has executed that transaction',
    );
    return { unsound, admin: again };
  }

  async function executedOf(admin: Connection): Promise<number> {
    return countGtids(parseGtidSet(String(await answerOf(admin, 'SELECT @@gtid_executed'))));
  }

  async function begin(client: Connection, xid: string): Promise<void> {
    await client.query(`XA START ${xid}`);
    await client.query('INSERT INTO shop.t VALUES (?)', [xid]);
    await client.query(`XA END ${xid}`);
  }

  async function startAgain(member: SandboxMember): Promise<readonly string[]> {
    const unsound: string[] = [];
    await member.server.start(NEVER, {
      onLoss: async () => assert.fail('it has lost what it received'),
      onUnsound: async (why, suspects) =>
        void unsound.push(`${why} (${countGtids(suspects)} commits)`),
    });
    return unsound;
  }

  async function rowsOf(admin: Connection): Promise<readonly string[]> {
    const [rows] = await admin.query<RowDataPacket[]>('SELECT xid FROM shop.t ORDER BY xid');
    return rows.map((row) => String(row['xid']));
  }

  /** Of all binlogs of the member that was killed last. */
  async function compressedXids(): Promise<readonly string[]> {
    const xids: string[] = [];
    for (const file of await readLogIndex(
      join(sandbox.directory, 'prepared-a', 'mysql'),
      'binlog.index',
    )) {
      const compressed: BinlogTransaction[] = [];
      await scanLogFile(file, new TransactionTracker('binlog'), (transaction) => {
        if (transaction.kind === 'payload') compressed.push(transaction);
      });
      const handle = await open(file, 'r');
      for (const transaction of compressed)
        xids.push((await xaInPayload(handle, transaction))?.xid ?? 'none');
      await handle.close();
    }
    return xids;
  }

  it('keeps it where all have one format id', async () => {
    const last = { xid: ONE, end: `XA COMMIT ${ONE} ONE PHASE` };
    const { unsound, admin } = await killedIn('one', last, ["'x','',1"]);
    assert.deepEqual(await rowsOf(admin), [ONE, "'x','',1"]);
    assert.deepEqual(unsound, []);
    admin.destroy();
  });

  it('keeps it where the names differ behind a zero only', async () => {
    const last = { xid: "X'0001','',1", end: "XA PREPARE X'0001','',1" };
    const { admin } = await killedIn('zero', last, ["X'0002','',1"]);
    const [prepared] = await admin.query<RowDataPacket[]>('XA RECOVER CONVERT XID');
    assert.deepEqual(
      prepared.map(({ data }) => data),
      ['0x0001'],
    );
    admin.destroy();
  });

  it('loses it where they have several, executed as it is, and the start says so', async () => {
    const last = { xid: ONE, end: `XA COMMIT ${ONE} ONE PHASE` };
    const { unsound, admin } = await killedIn('several', last, [THREE]);
    assert.deepEqual(await rowsOf(admin), [THREE], 'mysqld has been mended: say so in the docs');
    assert.equal(unsound.length, 1);
    assert.match(unsound[0] ?? '', /1 XA transaction.*\(1 commits\)/u);
    admin.destroy();
  });

  it('loses also what it had prepared, with compressed transactions as without', async () => {
    const last = { xid: ONE, end: `XA PREPARE ${ONE}` };
    const { unsound, admin } = await killedIn(
      'prepared',
      last,
      [THREE],
      ['SET SESSION binlog_transaction_compression = ON'],
    );
    const [prepared] = await admin.query<RowDataPacket[]>('XA RECOVER');
    assert.deepEqual(prepared, []);
    assert.equal(unsound.length, 1);
    assert.match(unsound[0] ?? '', /\(0 commits\)/u);
    assert.deepEqual(await compressedXids(), ['1:6d756368206c6f6e676572:']);
    admin.destroy();
  });

  it('loses one of an earlier binlog file beside ordinary transactions, and the start says so', async () => {
    const member = await sandbox.running('ordinary');
    const admin = await adminOf(sandbox, member);
    await member.server.sql.allowWrites();
    await admin.query('CREATE DATABASE IF NOT EXISTS shop');
    await admin.query('CREATE TABLE shop.t (xid VARCHAR(60) PRIMARY KEY)');
    const clients = await Promise.all(Array.from({ length: 6 }, () => adminOf(sandbox, member)));
    for (const [index, client] of clients.entries()) {
      await client.query('BEGIN');
      await client.query('INSERT INTO shop.t VALUES (?)', [index]);
      await begin(admin, `'a${index}','p',3`);
      await admin.query(`XA PREPARE 'a${index}','p',3`);
    }
    await admin.query('FLUSH BINARY LOGS');
    // All six commit as one group.
    await admin.query('SET GLOBAL binlog_group_commit_sync_delay = 1000000');
    await member.server.sql.configureSource(1);
    const sent = clients.map((client) => new Sent(client.query('COMMIT')));
    await eventually(
      'they wait',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    await member.server.kill();
    await Promise.all(sent.map((it) => it.end()));
    assert.match((await startAgain(member)).join(), /are prepared according to the binlog/u);
    await member.server.kill();
  });

  it('is not needed for that: a clone begins with a recovery, loses what its donor holds prepared, and says so', async () => {
    const donor = await sandbox.running('donor');
    const admin = await adminOf(sandbox, donor);
    await donor.server.sql.allowWrites();
    await admin.query('CREATE DATABASE IF NOT EXISTS shop');
    await admin.query('CREATE TABLE shop.t (xid VARCHAR(60) PRIMARY KEY)');
    const told: (string | null)[] = [];
    const kept: number[] = [];
    for (const xid of [THREE, ONE]) {
      await begin(admin, xid);
      await admin.query(`XA PREPARE ${xid}`);
      const clone = await sandbox.member(`clone-${told.length}`);
      const options = { signal: NEVER, beforeSwap: async () => {} };
      told.push(await clone.server.clone(donor.source, options));
      await clone.server.start(NEVER);
      const there = await adminOf(sandbox, clone);
      kept.push((await there.query<RowDataPacket[]>('XA RECOVER'))[0].length);
      there.destroy();
      await clone.server.kill();
    }
    assert.deepEqual(kept, [1, 1], 'mysqld has been mended: say so in the docs');
    assert.equal(told[0], null);
    assert.match(told[1] ?? '', /rolled back 1 XA transaction/u);
    admin.destroy();
  });
});
