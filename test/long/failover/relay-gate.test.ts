/** The relay log gate between real servers. cluster/power-loss.test.ts discards unsynced data. */
import assert from 'node:assert/strict';
import { readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { containsGtids, unionGtids } from '@radondb/api';
import { readLogIndex } from '@radondb/mysql/binlog';
import type { Connection } from 'mysql2/promise';
import { CHECKPOINT_FILE } from '../../../agent/src/ha/relay-gate/protocol.ts';
import { readCheckpoint } from '../../../agent/src/ha/relay-gate/recover.ts';
import { freePorts } from '../../support/machine/ports.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, followWithPositions } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();

describe('a replica with durability: strict', { skip: found.reason ?? false }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let admin: Connection;
  let data: string;
  before(async () => {
    sandbox = await openMysqldSandbox(found.installation, { myCnf: ['sync_relay_log=1'] });
    [primary, replica] = await sandbox.cluster(['a', 'b']);
    data = join(replica.directory, 'mysql');
    admin = await adminOf(sandbox, primary);
    await admin.query('CREATE TABLE shop.t (id SERIAL PRIMARY KEY, b LONGBLOB)');
  });
  after(async () => {
    admin?.destroy();
    await sandbox?.close();
  });

  async function onReplica(sql) {
    const connection = await adminOf(sandbox, replica);
    return await answerOf(connection, sql).finally(() => connection.destroy());
  }
  const newest = async () => (await readLogIndex(data, 'relay-log.index')).at(-1);
  const follow = () => replica.server.sql.follow(primary.source, { acknowledge: true });

  async function insert(rows, bytes = 3_000) {
    for (let row = 0; row < rows; row += 1)
      await admin.query(`INSERT INTO shop.t (b) VALUES (REPEAT('x', ${bytes}))`);
    return (await primary.server.sql.content()).executed;
  }

  async function catchesUp() {
    await follow();
    const within = { deadlineMs: DEADLINE_MS, signal: NEVER };
    assert.ok(await replica.server.sql.waitExecuted(await insert(1), within));
    const sum = 'SELECT SUM(id * LENGTH(b)) FROM shop.t';
    assert.equal(await onReplica(sum), await answerOf(admin, sum));
  }

  async function startReportsLoss() {
    let isLost = false;
    await replica.server.start(NEVER, {
      onLoss: async () => (isLost = true),
      onUnsound: assert.fail,
    });
    return isLost;
  }

  async function currentCheckpoint() {
    const { size } = await stat(await newest());
    await eventually(
      'the checkpoint',
      async () => (await readCheckpoint(data)).synced?.bytes === size,
    );
    return await readCheckpoint(data);
  }

  /** Leaves the files as if the power had failed just after that checkpoint. */
  async function crash(checkpoint, damage) {
    await replica.server.kill();
    await writeFile(
      await newest(),
      damage(await readFile(await newest()), checkpoint.synced.bytes),
    );
    await writeFile(join(data, CHECKPOINT_FILE), JSON.stringify(checkpoint));
  }
  const DAMAGES = {
    'zeroed pages followed by data': (file, at) => file.fill(0, at + 500, at + 8_692),
    'a missing tail': (file, at) => file.subarray(0, at + 500),
  };

  it('replicates through the gate, and reports its real source', async () => {
    await insert(1, 40_000_000);
    await catchesUp();
    const { source, syncsRelayLog } = await replica.server.sql.observe();
    assert.deepEqual([source, syncsRelayLog], [primary.config.listen.mysql, true]);
    assert.equal(await onReplica('SELECT @@sync_relay_log'), 0);
  });

  it('continues while every transaction rotates and purges the relay log', async () => {
    await onReplica('SET GLOBAL max_relay_log_size=4096');
    await insert(100, 5_000);
    await onReplica('SET GLOBAL max_relay_log_size=0');
    await catchesUp();
  });

  for (const [name, damage] of Object.entries(DAMAGES)) {
    it(`keeps its synced and unapplied transactions before ${name}`, async () => {
      await replica.server.sql.stopApplier();
      const synced = await insert(5);
      const checkpoint = await currentCheckpoint();
      await insert(5);
      await crash(checkpoint, damage);
      const { binlog, relayLog } = await replica.server.scan();
      assert.equal(String(unionGtids(binlog, relayLog)), String(synced));
      assert.equal(await startReportsLoss(), false);
      const { executed, retrieved, source } = await replica.server.sql.observe();
      assert.ok(!containsGtids(executed, synced));
      assert.equal(String(unionGtids(executed, retrieved)), String(synced));
      assert.deepEqual(source, primary.config.listen.mysql);
      await catchesUp();
    });

    it(`continues if its applier was beyond ${name}`, async () => {
      await followWithPositions(replica, primary);
      await catchesUp();
      const checkpoint = await currentCheckpoint();
      await insert(5);
      await catchesUp();
      // This stores the applier's position.
      await replica.server.sql.stopApplier();
      await crash(checkpoint, damage);
      assert.equal(await startReportsLoss(), false);
      await catchesUp();
    });
  }

  for (const read of ['content', 'observe'])
    it(`syncs unacknowledged transactions before ${read}() counts them`, async () => {
      await primary.server.sql.setWaitCount(0);
      await replica.server.sql.follow(primary.source, { acknowledge: false });
      await replica.server.sql.stopApplier();
      const written = await insert(3);
      await eventually('they are received', async () => {
        const { executed, retrieved, durablyRetrieved } = await replica.server.sql[read]();
        return containsGtids(unionGtids(executed, durablyRetrieved ?? retrieved), written);
      });
      await currentCheckpoint();
      await primary.server.sql.setWaitCount(1);
      await catchesUp();
    });

  it('reports the loss of synced transactions', async () => {
    await replica.server.sql.stopApplier();
    await insert(5);
    await crash(await currentCheckpoint(), (file, at) => file.subarray(0, at - 5_000));
    await assert.rejects(replica.server.scan(), { code: 'BINLOG_CORRUPT' });
    assert.equal(await startReportsLoss(), true);
    await catchesUp();
  });

  it('reports the loss of a whole synced file', async () => {
    await replica.server.sql.stopApplier();
    await onReplica('DO SLEEP(1)');
    const index = await readFile(join(data, 'relay-log.index'));
    await onReplica('FLUSH RELAY LOGS');
    await insert(5);
    await crash(await currentCheckpoint(), (file) => file);
    await rm(await newest());
    await writeFile(join(data, 'relay-log.index'), index);
    assert.equal(await startReportsLoss(), true);
    await catchesUp();
  });

  it('does not take a reset just before a crash for a loss', async () => {
    await onReplica('FLUSH RELAY LOGS');
    await catchesUp();
    const checkpoint = await currentCheckpoint();
    await replica.server.sql.resetReplica();
    await catchesUp();
    await crash(checkpoint, (file) => file);
    assert.equal(await startReportsLoss(), false);
    await catchesUp();
  });

  it('acknowledges nothing after a failed sync, and reports a possible loss', async () => {
    const broken = join(data, 'relay-log.broken');
    await symlink('/dev/null', broken);
    await onReplica('FLUSH RELAY LOGS');
    let isAcknowledged = false;
    const waiting = insert(1).then(() => (isAcknowledged = true));
    await eventually('mysqld is killed', () => replica.server.state === 'down');
    assert.equal(await startReportsLoss(), true);
    assert.equal(isAcknowledged, false);
    // The gate cannot start either, so mysqld syncs each event.
    assert.equal(await onReplica('SELECT @@sync_relay_log'), 1);
    await follow();
    await primary.server.sql.barrier(2, DEADLINE_MS);
    await waiting;
    await catchesUp();
    const { relayLog } = replica.server;
    assert.match(relayLog.gateError, /EINVAL/);
    await rm(broken);
    await eventually('the gate starts', () => relayLog.retryGate());
    assert.equal(await onReplica('SELECT @@sync_relay_log'), 1, 'the receiver still bypasses it');
    await catchesUp();
    assert.equal(await onReplica('SELECT @@sync_relay_log'), 0);
    assert.equal((await replica.server.sql.observe()).syncsRelayLog, true);
    assert.equal(relayLog.gateError, null);
    await replica.server.kill();
    assert.equal(await startReportsLoss(), false);
    await catchesUp();
  });

  it('names the source that refuses its connection', async () => {
    const [port] = await freePorts(1);
    await replica.server.sql.follow({ ...primary.source, port }, { acknowledge: true });
    const error = await eventually(
      'an error',
      async () => (await replica.server.sql.observe()).receiverError,
    );
    assert.match(error, new RegExp(`@127.0.0.1:${port}'.*ECONNREFUSED`));
    await catchesUp();
  });

  it('does not claim to sync if its receiver is pointed past the gate', async () => {
    const { port, user, password } = primary.source;
    await onReplica('STOP REPLICA IO_THREAD');
    await onReplica(`CHANGE REPLICATION SOURCE TO SOURCE_PORT=${port}`);
    await onReplica(admin.format('START REPLICA IO_THREAD USER=? PASSWORD=?', [user, password]));
    await insert(1);
    assert.equal((await replica.server.sql.observe()).syncsRelayLog, false);
  });
});
