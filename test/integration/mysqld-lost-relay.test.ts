/** What mysqld does not send, and what it drops from its relay logs when it starts: an acknowledged write must not be gone in silence (docs/design/mysql-facts.md). */
import assert from 'node:assert/strict';
import { open, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { formatGtidSet, type GtidSet, gapsOfUuid, parseGtidSet, unionGtids } from '@radondb/api';
import { readLogIndex } from '@radondb/mysql/binlog';
import type { Connection } from 'mysql2/promise';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('what a replica never gets, or has no more', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let admin: Connection;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
    admin = await adminOf(sandbox, primary);
    await admin.query('CREATE TABLE shop.t (x VARCHAR(60) PRIMARY KEY)');
  });
  after(async () => {
    admin?.destroy();
    await sandbox?.close();
  });

  async function held(): Promise<GtidSet> {
    const { executed, retrieved } = await replica.server.sql.content();
    return unionGtids(executed, retrieved);
  }

  /** A start that is told of what is gone. */
  async function startAgain(server = replica.server): Promise<readonly string[]> {
    const gone: string[] = [];
    await server.start(NEVER, {
      onLoss: async (lost) => void gone.push(formatGtidSet(lost)),
      onUnsound: async () => {},
    });
    return gone;
  }

  it('an XA COMMIT that waits while a binlog file begins is not sent to who comes then, and acknowledged by a later write: the gap shows it', async () => {
    const uuid = String(await answerOf(admin, 'SELECT @@server_uuid'));
    const client = await adminOf(sandbox, primary);
    await client.query("XA START 'late'");
    await client.query("INSERT INTO shop.t VALUES ('late')");
    await client.query("XA END 'late'");
    await client.query("XA PREPARE 'late'");
    const before = await held();
    await replica.server.sql.stopReceiver(DEADLINE_MS);
    const sent = new Sent(client.query("XA COMMIT 'late'"));
    await eventually(
      'it waits',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    await admin.query('FLUSH BINARY LOGS');
    await replica.server.sql.follow(primary.source, { acknowledge: true });
    const later = await primary.server.sql.barrier(2, DEADLINE_MS);
    await sent.end();
    assert.equal(sent.outcome, 'ok', 'its client has an answer');
    await admin.query("INSERT INTO shop.t VALUES ('one more')");
    await replica.server.sql.waitExecuted(later, { deadlineMs: DEADLINE_MS, signal: NEVER });
    const executed = parseGtidSet(String(await answerOf(admin, 'SELECT @@gtid_executed')));
    await eventually(
      'the gap',
      async () => formatGtidSet(gapsOfUuid(await held(), uuid, before)) !== '',
    );
    assert.deepEqual(formatGtidSet(gapsOfUuid(executed, uuid, before)), '', 'the primary has it');
    // What the agent rests on: the files of the primary tell, killed or not, and it comes to rest.
    await eventually('quiet', async () => await primary.server.sql.isQuiet());
    client.destroy();
    await replica.server.kill();
    await replica.server.clone(primary.source, { signal: NEVER, beforeSwap: async () => {} });
    await replica.server.start(NEVER);
    await replica.server.sql.follow(primary.source, { acknowledge: true });
    await eventually(
      'whole',
      async () => formatGtidSet(gapsOfUuid(await held(), uuid, before)) === '',
    );
  });

  it('relay logs that are cut by a start are told of, also when that start was killed on the way', async () => {
    const halt = await adminOf(sandbox, replica);
    await halt.query('STOP REPLICA SQL_THREAD');
    halt.destroy();
    const client = await adminOf(sandbox, primary);
    for (const n of [1, 2]) {
      await client.query("XA START 'job'");
      await client.query(`INSERT INTO shop.t VALUES ('job ${n}')`);
      for (const end of ['END', 'PREPARE', 'COMMIT']) await client.query(`XA ${end} 'job'`);
    }
    await client.query("INSERT INTO shop.t VALUES ('plain')");
    client.destroy();
    const acknowledged = await held();
    await replica.server.kill();
    const log = join(replica.directory, 'logs/mysqld.log');
    const { size } = await stat(log);
    const abort = new AbortController();
    const first = replica.server.start(abort.signal).catch(() => {});
    await eventually('mysqld cuts', async () =>
      (await readFile(log)).subarray(size).includes('Truncating ./relay-log'),
    );
    abort.abort(new Error('the agent ends'));
    await replica.server.kill();
    await first;
    const again = replica.again();
    const gone = await startAgain(again);
    assert.notDeepEqual(
      gone,
      [],
      `${acknowledged} before, ${(await again.sql.content()).retrieved} after`,
    );
    await again.kill();
  });

  it('relay logs that cannot be read before a start count as lost', async () => {
    const server = replica.again();
    const files = await readLogIndex(join(replica.directory, 'mysql'), 'relay-log.index');
    let damaged = 0;
    for (const file of files) {
      const { size } = await stat(file);
      if (size < 900) continue;
      const handle = await open(file, 'r+');
      await handle.write(Buffer.from('damage'), 0, 6, Math.floor(size / 2));
      await handle.close();
      damaged += 1;
    }
    assert.ok(damaged > 0);
    assert.equal((await startAgain(server)).length, 1);
    await server.kill();
  });
});
