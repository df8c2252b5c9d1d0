/** docs/design/mysql-facts.md, 3, 4, 8, 10, 11 and the rules of GTIDs that the protocol rests on. */
import assert from 'node:assert/strict';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { after, before, describe, it } from 'node:test';
import {
  containsGtids,
  countGtids,
  gtidsOfUuid,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { spawnMysqld } from '@radondb/mysql/server';
import type { Connection } from 'mysql2/promise';
import { mysqldLayout } from '../../../agent/src/ha/mysqld/layout.ts';
import { startArgs } from '../../../agent/src/ha/mysqld/process/server-args.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('replication', { skip }, () => {
  let sandbox: MysqldSandbox;
  let a: SandboxMember;
  let b: SandboxMember;
  let admin: Connection;
  let id = 0;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [a, b] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
    admin = await adminOf(sandbox, a);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  });
  after(async () => await sandbox?.close());

  const executedOf = async (member: SandboxMember) => (await member.server.sql.content()).executed;

  async function caughtUp(): Promise<void> {
    await b.server.sql.follow(a.source, { acknowledge: true });
    const set = await executedOf(a);
    const isThere = await b.server.sql.waitExecuted(set, { deadlineMs: 5_000, signal: NEVER });
    const { receiver, receiverError, applierError, executed } = await b.server.sql.observe();
    assert.ok(
      isThere,
      `receiver ${receiver} ${receiverError}, applier ${applierError}, lacks ${subtractGtids(set, executed).toString()}`,
    );
  }

  /** Leaves two transactions in b's relay log that its applier, stopped, has not taken. Both threads are stopped. */
  async function unappliedRelayLog(): Promise<Connection> {
    await caughtUp();
    const there = await adminOf(sandbox, b);
    await there.query('STOP REPLICA SQL_THREAD');
    for (let i = 0; i < 2; i += 1) {
      id += 1;
      await admin.query(`INSERT INTO shop.t VALUES (${id})`);
    }
    assert.equal(countGtids(await unapplied()), 2, 'acknowledged means: in the relay log');
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
    return there;
  }

  async function unapplied() {
    const { executed, retrieved } = await b.server.sql.content();
    return subtractGtids(retrieved, executed);
  }

  it('with both threads stopped, CHANGE REPLICATION SOURCE TO drops what was received and not applied (fact 3)', async () => {
    const there = await unappliedRelayLog();
    await there.query("CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.2'");
    assert.ok(isEmptyGtids((await b.server.sql.content()).retrieved));
    there.destroy();
    await caughtUp();
  });

  it('RESET REPLICA drops it too (fact 3)', async () => {
    const there = await unappliedRelayLog();
    await there.query('RESET REPLICA');
    assert.ok(isEmptyGtids((await b.server.sql.content()).retrieved));
    there.destroy();
    await caughtUp();
  });

  for (const [does, setting] of [
    ['keeps', 'OFF'],
    ['drops', 'ON'],
  ] as const) {
    it(`a start with relay_log_recovery=${setting} ${does} what was acknowledged and not applied (fact 3, I5)`, async () => {
      await unappliedRelayLog();
      await b.server.kill();
      const { config } = b;
      const args = [
        ...startArgs(config, mysqldLayout(b.directory).data, 'closed'),
        `--relay-log-recovery=${setting}`,
      ];
      const child = await spawnMysqld(config, args, mysqldLayout(b.directory).log);
      try {
        let there: Connection | null = null;
        await eventually('it is up', async () => {
          there = await adminOf(sandbox, b).catch(() => null);
          return there !== null;
        });
        const connection = there as unknown as Connection;
        const received = parseGtidSet(
          String(
            (await answerOf(
              connection,
              'SELECT RECEIVED_TRANSACTION_SET FROM performance_schema.replication_connection_status',
            )) ?? '',
          ),
        );
        const executed = parseGtidSet(
          String(await answerOf(connection, 'SELECT @@GLOBAL.gtid_executed')),
        );
        connection.destroy();
        assert.equal(countGtids(subtractGtids(received, executed)), setting === 'OFF' ? 2 : 0);
      } finally {
        child.signal('SIGKILL');
        await child.exited;
      }
      await b.server.start(NEVER);
      // The files are still there, behind the applier's position: counted as received, they would never be asked for again.
      if (setting === 'ON') await b.server.sql.resetReplica();
      await caughtUp();
    });
  }

  it('GTIDs have tags: for a session only, in sets and on replicas (fact 8)', async () => {
    const session = await adminOf(sandbox, a);
    await session.query("SET SESSION gtid_next='AUTOMATIC:fact'");
    id += 1;
    await session.query(`INSERT INTO shop.t VALUES (${id})`);
    await assert.rejects(session.query("SET GLOBAL gtid_next='AUTOMATIC:fact'"), { errno: 1228 });
    session.destroy();
    const { serverUuid } = await a.server.sql.content();
    await caughtUp();
    for (const member of [a, b])
      assert.ok(containsGtids(await executedOf(member), parseGtidSet(`${serverUuid}:fact:1`)));
  });

  it('what is written with sql_log_bin=0 has no GTID; what is written on a replica otherwise has one of its own', async () => {
    await caughtUp();
    const before_ = await executedOf(b);
    const there = await adminOf(sandbox, b);
    await there.query('SET GLOBAL super_read_only=OFF');
    await there.query('SET SESSION sql_log_bin=0');
    await there.query('CREATE TABLE shop.hidden (id INT)');
    assert.equal((await executedOf(b)).toString(), before_.toString());
    await there.query('SET SESSION sql_log_bin=1');
    await there.query('CREATE TABLE shop.errant (id INT)');
    const { serverUuid } = await b.server.sql.content();
    assert.equal(subtractGtids(await executedOf(b), before_).toString(), `${serverUuid}:1`);
    await there.query('SET GLOBAL super_read_only=ON');
    there.destroy();
  });

  it('a source does not refuse a replica that has more than it: comparing is on us', async () => {
    // b is errant since the test before.
    await b.server.sql.stopReceiver(DEADLINE_MS);
    await b.server.sql.follow(a.source, { acknowledge: true });
    await caughtUp();
    const seen = await b.server.sql.observe();
    assert.deepEqual([seen.receiver, seen.receiverError], ['ON', null]);
    assert.ok(!containsGtids(await executedOf(a), seen.executed));
  });

  it('commits on a replica are in the order of the source: no gap, although a later one is ready first (fact 11)', async () => {
    await admin.query('CREATE TABLE IF NOT EXISTS shop.first (id INT PRIMARY KEY)');
    await admin.query('INSERT INTO shop.first VALUES (1)');
    await caughtUp();
    const [holder, there] = [await adminOf(sandbox, b), await adminOf(sandbox, b)];
    await holder.query('LOCK TABLES shop.first READ');
    const before_ = await executedOf(a);
    await admin.query('DELETE FROM shop.first WHERE id = 1');
    id += 1;
    await admin.query(`INSERT INTO shop.t VALUES (${id})`);
    const both = subtractGtids(await executedOf(a), before_);
    assert.equal(countGtids(both), 2);
    await eventually(
      'the later one waits for the earlier',
      async () =>
        Number(
          await answerOf(
            there,
            "SELECT COUNT(*) FROM performance_schema.processlist WHERE STATE LIKE 'Waiting for preceding transaction to commit%'",
          ),
        ) > 0,
    );
    assert.ok(isEmptyGtids(intersectGtids(await executedOf(b), both)), 'neither is executed');
    await holder.query('UNLOCK TABLES');
    holder.destroy();
    there.destroy();
    await caughtUp();
  });

  it('the settings that durability rests on are the server’s defaults or ours, read back (fact 11)', async () => {
    for (const member of [a, b])
      assert.deepEqual((await member.server.sql.observe()).unsafeSettings, []);
    assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_status'), 'ON');
  });

  it('a source that has purged what a replica needs says so in words that we know, by error 1236', async () => {
    const late = await sandbox.running('late');
    await admin.query('FLUSH BINARY LOGS');
    const last = String(await answerOf(admin, 'SHOW BINARY LOG STATUS'));
    await admin.query(`PURGE BINARY LOGS TO '${last}'`);
    await late.server.sql.follow(a.source, { acknowledge: false });
    await eventually(
      'it is refused',
      async () => (await late.server.sql.observe()).receiverError !== null,
    );
    const { receiver, receiverError } = await late.server.sql.observe();
    assert.equal(receiver, 'OFF');
    assert.match(receiverError ?? '', /1236.*purged required binary logs/su);
    await late.server.kill();
  });

  it('a clone in place ends a server without a supervisor: 3707, and somebody must start it (fact 10)', async () => {
    const { recipient, there, clone } = await aRecipient('unsupervised');
    await assert.rejects(clone(), { errno: 3707 });
    await eventually('it has ended', async () => recipient.server.state === 'down');
    there.destroy();
  });

  it('a clone in place drops the recipient’s data before it has the donor’s: one that is ended in between leaves none (fact 10)', async () => {
    const { recipient, there, clone } = await aRecipient('recipient');
    await there.query('CREATE DATABASE mine');
    await there.query('CREATE TABLE mine.t (id INT PRIMARY KEY)');
    // Slow enough that it is still copying when it is ended.
    await admin.query('SET GLOBAL clone_max_data_bandwidth=1');
    await there.query(
      'SET GLOBAL clone_max_data_bandwidth=1, GLOBAL clone_autotune_concurrency=OFF, GLOBAL clone_max_concurrency=1',
    );
    const watcher = await adminOf(sandbox, recipient);
    // KILL also shuts down the connection to the donor, which fails a read in progress with 1158.
    const ended = assert.rejects(clone(), ({ errno }) => errno === 1317 || errno === 1158);
    await eventually(
      'the data is dropped',
      async () =>
        String(
          await answerOf(
            watcher,
            "SELECT STATE FROM performance_schema.clone_progress WHERE STAGE = 'FILE COPY'",
          ),
        ) === 'In Progress',
    );
    await watcher.query(`KILL QUERY ${there.threadId}`);
    await ended;
    await assert.rejects(watcher.query('SELECT * FROM mine.t'), { errno: 1049 });
    watcher.destroy();
    there.destroy();
    await recipient.server.kill();
  });

  it('a clone of another series is refused before any data is dropped (fact 10)', async () => {
    const { recipient, there } = await aRecipient('other-series');
    const [series = ''] = /^\d+\.\d+/.exec(String(await answerOf(admin, 'SELECT @@version'))) ?? [];
    const { user, host, port: donorPort, password } = a.source;
    const { server, port } = await aDonorOfSeries('1.0', { series, host, port: donorPort });
    try {
      await there.query(`SET GLOBAL clone_valid_donor_list='127.0.0.1:${port}'`);
      const clone = `CLONE INSTANCE FROM ?@'127.0.0.1':${port} IDENTIFIED BY ? REQUIRE NO SSL`;
      await assert.rejects(there.query(clone, [user, password]), /version.*1\.0/i);
      assert.equal(await answerOf(there, 'SELECT COUNT(*) FROM mysql.user WHERE USER = "root"'), 1);
    } finally {
      server.close();
    }
    there.destroy();
    await recipient.server.kill();
  });

  /** A new server that may be overwritten with a's data. */
  async function aRecipient(name: string) {
    const recipient = await sandbox.running(name);
    const there = await adminOf(sandbox, recipient);
    await there.query('SET GLOBAL super_read_only=OFF');
    await there.query('SET GLOBAL read_only=OFF');
    const { user, host, port, password } = a.source;
    await there.query(`SET GLOBAL clone_valid_donor_list='${host}:${port}'`);
    const clone = async () =>
      await there.query(`CLONE INSTANCE FROM ?@?:${port} IDENTIFIED BY ?`, [user, host, password]);
    return { recipient, there, clone };
  }

  // The last one: b is errant afterwards.
  it('a replica that was restarted writes a transaction of its own when a MEMORY table is used', async () => {
    await admin.query('CREATE TABLE shop.m (id INT) ENGINE=MEMORY');
    await admin.query('INSERT INTO shop.m VALUES (1)');
    await caughtUp();
    await b.server.kill();
    await b.server.start(NEVER);
    const { serverUuid } = await b.server.sql.content();
    const own = async () => countGtids(gtidsOfUuid(await executedOf(b), serverUuid));
    const before = await own();
    await b.server.sql.follow(a.source, { acknowledge: true });
    await admin.query('INSERT INTO shop.m VALUES (2)');
    await eventually('its own transaction', async () => (await own()) > before);
  });
});

/** The donor behind a connection that has it say another version of itself. */
async function aDonorOfSeries(
  told: string,
  donor: { readonly series: string; readonly host: string; readonly port: number },
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer((client) => {
    const socket = connect(donor.port, donor.host);
    client.pipe(socket);
    socket.on('data', (chunk) =>
      client.write(Buffer.from(chunk.toString('latin1').replaceAll(donor.series, told), 'latin1')),
    );
    socket.on('close', () => client.destroy());
    for (const one of [client, socket]) one.on('error', () => {});
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
