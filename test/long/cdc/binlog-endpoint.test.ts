/** The rules of the binlog endpoint on real servers: a primary, its voter, and consumers. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readFile, rename } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { EMPTY_GTIDS, parseGtidSet, subtractGtids, unionGtids } from '@radondb/api/gtid';
import { openStore } from '@radondb/backup/store';
import { BEFORE_DUMP, dumpRequest } from '@radondb/mysql/binlog';
import { ByteConnection } from '@radondb/mysql/client';
import { endConsumerDumps } from '../../../agent/src/features/disk-space/end-consumer-dumps.ts';
import { archiveGtids } from '../../../lib/backup/src/archiver/fill.ts';
import { consume } from '../../support/binlog/binlog-consumer.ts';
import { startEndpoint } from '../../support/binlog/sandbox-endpoint.ts';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import mysql, { type Connection } from '../../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const TIMELINE = 'shop/sandbox/id/';

async function createEntitled(admin, account: string): Promise<void> {
  const mark = `ATTRIBUTE '{"radondb": {"owner": "shop/cdc"}}'`;
  await admin.query(`CREATE USER ${account} IDENTIFIED BY 'secret' ${mark}`);
  await admin.query(`GRANT SELECT ON mysql.func TO ${account}`);
}

const DUMPS =
  "SELECT ID FROM performance_schema.processlist WHERE USER = 'radondb_binlog' AND COMMAND LIKE 'Binlog%'";

describe('the binlog endpoint', { skip: 'reason' in found && found.reason }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let voter: SandboxMember;
  let endpoint: Awaited<ReturnType<typeof startEndpoint>>;
  let admin: Connection;
  let client: Connection;
  let volumeDir: string;
  const login = (more = {}) => ({
    ...{ host: '127.0.0.1', port: endpoint.port, user: 'cdc', password: 'secret' },
    tls: { mode: 'Required' as const },
    ...more,
  });
  const executed = async () => (await primary.server.sql.content()).executed;
  const waiting = async () => (await primary.server.sql.observe()).semiSync.waitSessions;
  const commitWaits = () => eventually('a commit waits', async () => (await waiting()) > 0);
  const follow = () => voter.server.sql.follow(primary.source, { acknowledge: true });
  const refusal = async (options) => await (await consume(login(), options)).ended;
  const rows = async (sql) => (await admin.query(sql))[0];
  const residentMib = async () =>
    Number(/VmRSS:\s+(\d+)/.exec(await readFile(`/proc/${endpoint.pid}/status`, 'utf8'))![1]) /
    1024;
  const purgeAll = async () => {
    await admin.query('FLUSH LOCAL BINARY LOGS');
    const all = await executed();
    await eventually('the primary has purged its binlog', async () => {
      await admin.query('PURGE BINARY LOGS TO ?', [
        (await rows('SHOW BINARY LOGS')).at(-1).Log_name,
      ]);
      return String((await primary.server.sql.content()).purged) === String(all);
    });
  };

  before(async () => {
    sandbox = await openMysqldSandbox(found.installation, { myCnf: ['max-connections=200'] });
    [primary, voter] = await sandbox.cluster(['primary', 'voter']);
    const { agent, application } = sandbox.credentials;
    admin = await primary.client(agent.user, agent.password);
    client = await primary.client(application.user, application.password);
    await client.query('USE shop');
    await client.query('CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, pad LONGBLOB)');
    await createEntitled(admin, 'cdc');
    await admin.query('GRANT SELECT, REPLICATION CLIENT ON *.* TO cdc');
    volumeDir = join(sandbox.directory, 'store');
    await mkdir(volumeDir);
    process.env.RADONDB_STORE_VOLUME_DIR = volumeDir;
    const temporary = join(sandbox.directory, 'downloads');
    endpoint = await startEndpoint(sandbox, primary, {
      ...{ store: { volume: {} }, timeline: TIMELINE, temporary },
    });
  });
  after(async () => {
    await endpoint?.close();
    await sandbox?.close();
  });

  it('relays logins and statements of any size, with and without TLS', async () => {
    const ca = await readFile(primary.config.tls.caFile, 'utf8');
    for (const ssl of [undefined, { ca }]) {
      // The first login after this needs the whole password, and the second one does not.
      await admin.query('FLUSH LOCAL PRIVILEGES');
      for (const _ of ['full', 'fast']) {
        const { tls: _tls, ...account } = login();
        const session = await mysql.createConnection({ ...account, ssl });
        const [[{ Value }]] = await session.query("SHOW SESSION STATUS LIKE 'Ssl_cipher'");
        assert.equal(Value !== '', ssl !== undefined);
        const [[{ n }]] = await session.execute('SELECT LENGTH(?) AS n', ['x'.repeat(20_000_000)]);
        assert.equal(n, 20_000_000);
        const [grants] = await session.query('show /* gh-ost */ grants for current_user()');
        assert.deepEqual(grants, [
          { 'Grants for cdc@%': 'GRANT SELECT, REPLICATION CLIENT ON *.* TO `cdc`@`%`' },
          { 'Grants for cdc@%': 'GRANT SELECT ON `mysql`.`func` TO `cdc`@`%`' },
          { 'Grants for cdc@%': 'GRANT REPLICATION SLAVE ON *.* TO `cdc`@`%`' },
        ]);
        await session.end();
      }
    }
  });

  it('admits only entitled accounts, with their password and from their hosts', async () => {
    const { application, replication } = sandbox.credentials;
    for (const account of [application, replication, { user: 'nobody' }])
      await assert.rejects(ByteConnection.open(login(account)), /1045.*spec\.binlogAccess/);
    await assert.rejects(ByteConnection.open(login({ password: 'wrong' })), /1045.*using password/);
    await createEntitled(admin, "far@'10.%'");
    await admin.query("CREATE USER far@'%' IDENTIFIED BY 'secret'");
    await assert.rejects(ByteConnection.open(login({ user: 'far' })), /1045.*spec\.binlogAccess/);
    // mysqld prefers the narrower account, which is not entitled.
    await createEntitled(admin, "near@'%'");
    await admin.query("CREATE USER near@'127.0.0.1' IDENTIFIED BY 'secret'");
    await assert.rejects(ByteConnection.open(login({ user: 'near' })), /1045.*spec\.binlogAccess/);
    const direct = await consume(login({ port: primary.config.listen.mysql.port }));
    assert.match(await direct.ended, /1227.*REPLICATION SLAVE/);
  });

  it('sends a transaction only after it has been acknowledged', async () => {
    const consumer = await consume(login());
    for (const sql of [
      'INSERT INTO t VALUES (NULL, NULL)',
      "INSERT INTO t VALUES (NULL, REPEAT('x', 40000000))",
      'CREATE TABLE u (id INT PRIMARY KEY)',
    ]) {
      const committed = await executed();
      await voter.server.sql.stopReceiver(DEADLINE_MS);
      const commit = client.query(sql);
      await commitWaits();
      // One that starts now gets the committed transactions of the same batch.
      const late = await consume(login(), { serverId: 8 });
      await Promise.all([consumer.reaches(committed), late.reaches(committed)]);
      await sleep(500);
      for (const { position } of [consumer, late])
        assert.equal(String(position()), String(committed));
      await follow();
      await commit;
      await Promise.all([consumer.reaches(await executed()), late.reaches(await executed())]);
      await late.close();
    }
    assert.ok(consumer.bytes() > 40_000_000);
    await consumer.close();
  });

  it("lets no consumer acknowledge a commit or end a member's dump", async (t) => {
    const { serverUuid } = await voter.server.sql.content();
    const dumpOfVoter = async () =>
      (
        await rows("SELECT ID FROM information_schema.processlist WHERE USER LIKE 'radondb_repl%'")
      ).map((it) => it.ID);
    const before = await dumpOfVoter();
    const asVoter = [`SET @replica_uuid = '${serverUuid}', @slave_uuid = '${serverUuid}'`];
    for (const options of [{ before: asVoter }, {}]) {
      const consumer = await consume(login(), {
        ...options,
        serverId: voter.config.mysqld.serverId,
      });
      await consumer.reaches(await executed());
      await consumer.close();
    }
    // A semi-sync dump that was ended stays in the process list for up to a second.
    await sleep(2_000);
    assert.deepEqual([before.length, await dumpOfVoter()], [1, before]);

    await voter.server.sql.stopReceiver(DEADLINE_MS);
    const commit = client.query('INSERT INTO t VALUES (NULL, NULL)');
    await commitWaits();
    // The variable is set in a way that no filter of statements would notice.
    const hidden = ["PREPARE s FROM 'SELECT @rpl_semi_sync_replica := 1'", 'EXECUTE s'];
    assert.match(await refusal({ before: hidden }), /1236.*cannot acknowledge commits/);
    // The driver cannot send during a dump, so the test writes into its connection.
    const upstream = connect(endpoint.port, '127.0.0.1');
    const tap = createServer((socket) =>
      socket
        .on('error', () => {})
        .pipe(upstream)
        .pipe(socket),
    ).listen(0, '127.0.0.1');
    t.after(() => [tap.close(), upstream.destroy()]);
    await once(tap, 'listening');
    const consumer = await consume(login({ port: tap.address().port, tls: { mode: 'Disabled' } }));
    await consumer.reaches(await executed());
    const { File, Position } = (await rows('SHOW BINARY LOG STATUS'))[0];
    const reply = Buffer.concat([
      Buffer.from([0, 0, 0, 0, 0xef]),
      Buffer.alloc(8),
      Buffer.from(File),
    ]);
    reply.writeUIntLE(reply.length - 4, 0, 3);
    reply.writeUInt32LE(Position + 10_000, 5);
    upstream.write(reply);
    await sleep(500);
    assert.equal(await waiting(), 1);
    await follow();
    await commit;
    await consumer.reaches(await executed());
    await consumer.close();
  });

  it('refuses every request that could skip data', async () => {
    const byPosition = Buffer.concat([
      Buffer.from([0x12, 4, 0, 0, 0, 0, 0, 7, 0, 0, 0]),
      Buffer.from('binlog.000001'),
    ]);
    assert.match(await refusal({ command: byPosition }), /1236.*SOURCE_AUTO_POSITION=1/);
    const valid = dumpRequest(EMPTY_GTIDS);
    const named = Buffer.concat([
      valid.subarray(0, 7),
      Buffer.from('\r\0\0\0binlog.000002'),
      valid.subarray(11),
    ]);
    assert.match(await refusal({ command: named }), /1236.*SOURCE_AUTO_POSITION=1/);
    assert.match(await refusal({ command: valid.subarray(0, 20) }), /1236.*malformed/);
    assert.match(await refusal({ serverId: 1_001 }), /1236.*server IDs 768 to 1023/);
    const lost = 'aaaaaaaa-0000-0000-0000-000000000000:1-5';
    const has = unionGtids(await executed(), parseGtidSet(lost));
    assert.match(await refusal({ has }), new RegExp(`1236.*new snapshot.*${lost}`));
  });

  it('holds up no commit for frozen consumers, and does not buffer for them', async () => {
    const { promise: thawed, resolve: thaw } = Promise.withResolvers<void>();
    const has = await executed();
    const frozen = await Promise.all(
      Array.from({ length: 16 }, (_, serverId) =>
        consume(login(), { has, serverId: serverId + 1, onTransaction: () => thawed }),
      ),
    );
    await eventually('all stream', async () => {
      return (await rows(DUMPS)).length >= 16;
    });
    assert.match(await refusal({ serverId: 99 }), /1040.*16 consumers/);
    const before = await residentMib();
    for (let i = 0; i < 200; i += 1)
      await client.query("INSERT INTO t VALUES (NULL, REPEAT('x', 300000))");
    await sleep(500);
    // They are owed 16 times 60 MB.
    assert.ok((await residentMib()) < before + 100);
    for (const consumer of frozen.slice(1)) consumer.connection.close();
    thaw();
    await frozen[0].reaches(await executed());
    const again = await consume(login(), { has: await executed(), serverId: 1 });
    assert.match(await frozen[0].ended, /1236.*same account and server ID/);
    await again.close();
  });

  it('lets a file that a frozen consumer is reading be purged', async () => {
    const { promise: thawed, resolve: thaw } = Promise.withResolvers<void>();
    const frozen = await consume(login(), { onTransaction: () => thawed });
    await eventually('it has begun', async () => frozen.order.length > 0);
    await admin.query('FLUSH LOCAL BINARY LOGS');
    const purge = `PURGE BINARY LOGS TO '${(await rows('SHOW BINARY LOGS')).at(-1).Log_name}'`;
    assert.equal((await rows(purge)).warningStatus, 1);
    assert.ok((await endConsumerDumps({ rows, execute: rows })) > 0);
    assert.equal((await rows(purge)).warningStatus, 0);
    thaw();
    assert.notEqual(await frozen.ended, null);
  });

  it('limits its connections, and frees those that never log in', async () => {
    const silent = Array.from({ length: 64 }, () => connect(endpoint.port, '127.0.0.1').resume());
    await sleep(500);
    await assert.rejects(ByteConnection.open(login()), /1040.*64 connections/);
    await eventually('they are closed', async () => silent.every((it) => it.destroyed));
    await (await ByteConnection.open(login())).end();
  });

  it('ends the streams and sessions of an account that loses its entitlement', async () => {
    await createEntitled(admin, 'leaving');
    const consumer = await consume(login({ user: 'leaving' }), { has: await executed() });
    const idle = await ByteConnection.open(login({ user: 'leaving' }));
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    await consumer.reaches(await executed());
    await admin.query('REVOKE SELECT ON mysql.func FROM leaving');
    assert.match(await consumer.ended, /1045.*no longer has spec\.binlogAccess/);
    await assert.rejects(idle.rows('SELECT 1'), { errno: null });
  });

  it('supplies what the primary has purged from a member and from the archive, in order', async (t) => {
    const replica = await startBareServer(found.installation, [
      '--plugin-load-add=semisync_replica.so',
      '--rpl-semi-sync-replica-enabled=ON',
      '--replicate-wild-ignore-table=radondb.%',
    ]);
    t.after(() => replica.close());
    await client.query('TRUNCATE t');
    const start = await executed();
    const write = async (bytes) => {
      for (const size of [10, bytes, 10])
        await client.query("INSERT INTO t VALUES (NULL, REPEAT('x', ?))", [size]);
      return await executed();
    };
    await purgeAll();
    const archived = await write(17_000_000);
    const { serverUuid: uuid } = await primary.server.sql.content();
    const target = {
      ...{
        store: await openStore({ volume: {} }, { volumeDir }),
        timeline: TIMELINE,
        recipients: [],
      },
      ...{ writer: { term: 0, epoch: 1, uuid, base: '' }, member: 'primary', signal: NEVER },
      dataFolder: join(primary.directory, 'mysql'),
    };
    await archiveGtids(target, { wanted: archived, purged: start });
    await write(100_000);
    await purgeAll();
    const all = await write(100);
    assert.ok(await voter.server.sql.waitExecuted(all, { deadlineMs: DEADLINE_MS, signal: NEVER }));
    const purged = (await primary.server.sql.content()).purged;
    const member = {
      name: 'voter',
      ...voter.config.listen.mysql,
      executed: String(all),
      purged: String(archived),
    };

    const gap = await consume(login(), { has: start });
    assert.match(
      await gap.ended,
      new RegExp(`1236.*missing GTIDs are ${subtractGtids(purged, archived)}$`),
    );
    await rename(volumeDir, `${volumeDir}-away`);
    assert.match(
      await refusal({ has: start, stopsAtEnd: true }),
      /1053.*the archive cannot be read/,
    );
    await rename(`${volumeDir}-away`, volumeDir);

    await voter.server.sql.allowReadOnlyClients();
    await endpoint.tell({ members: [{ ...member, isFollowing: false }] });
    const consumer = await consume(login(), { has: start });
    await consumer.reaches(archived);
    const consumers = [{ user: 'cdc', retainedAfter: String(start) }];
    await endpoint.tell({ members: [{ ...member, isFollowing: true }], consumers });
    await consumer.reaches(all);
    const numbers = consumer.order.map((gtid) => Number(gtid.split(':')[1]));
    assert.deepEqual(
      numbers,
      Array.from({ length: 9 }, (_, i) => numbers[0] + i),
    );
    await consumer.close();

    const session = await ByteConnection.open(login());
    assert.equal(await session.value('SELECT @@global.gtid_purged'), String(start));
    await session.rows(BEFORE_DUMP);
    await session.end();

    await replica.sql(
      'CREATE DATABASE shop',
      'CREATE TABLE shop.t (id INT PRIMARY KEY, pad LONGBLOB)',
    );
    await replica.follow(login(), String(start));
    const digest = 'SELECT GROUP_CONCAT(id, SHA2(pad, 256) ORDER BY id) AS d FROM shop.t';
    await eventually('the replica has equal rows', async () => {
      const [[error]] = await replica.sql(
        'SELECT LAST_ERROR_MESSAGE FROM performance_schema.replication_connection_status',
      );
      assert.equal(error, '');
      return (await replica.sql(digest))[0][0] === (await rows(digest))[0].d;
    });
  });

  it('leaves no dump threads behind on an idle primary', async () => {
    const has = await executed();
    for (let i = 0; i < 20; i += 1) {
      const consumer = await consume(login(), { has });
      await sleep(400);
      await consumer.close();
    }
    await sleep(5_000);
    const { length } = await rows(DUMPS);
    assert.ok(length <= 1, `${length} dump threads are left`);
  });

  it('ends a reading at a tagged transaction', async () => {
    const has = await executed();
    const gtid = 'cccccccc-0000-0000-0000-000000000000:tag:1';
    await admin.query(`SET gtid_next = '${gtid}'`);
    await admin.query('INSERT INTO shop.t VALUES (NULL, NULL)');
    await admin.query("SET gtid_next = 'AUTOMATIC'");
    const consumer = await consume(login(), { has, stopsAtEnd: true });
    assert.deepEqual([await consumer.ended, consumer.order], [null, [gtid]]);
  });

  it('refuses a TLS version that the cluster has disabled', async (t) => {
    const allow = async (versions) => {
      await admin.query('SET GLOBAL tls_version = ?', [versions]);
      await admin.query('ALTER INSTANCE RELOAD TLS');
    };
    await allow('TLSv1.3');
    t.after(() => allow('TLSv1.2,TLSv1.3'));
    await sleep(500);
    const { tls: _tls, ...account } = login();
    const ssl = { rejectUnauthorized: false, maxVersion: 'TLSv1.2' };
    const open = (port) => mysql.createConnection({ ...account, port, ssl }).then((it) => it.end());
    await assert.rejects(open(primary.config.listen.mysql.port), { code: 'HANDSHAKE_SSL_ERROR' });
    await assert.rejects(open(endpoint.port), { code: 'HANDSHAKE_SSL_ERROR' });
  });

  it("loses no rows when a supplier's dump ends within a transaction", async (t) => {
    const has = await executed();
    await client.query('BEGIN');
    for (let i = 0; i < 80; i += 1)
      await client.query("INSERT INTO t VALUES (NULL, REPEAT('x', 1000000))");
    await client.query('COMMIT');
    await purgeAll();
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    const all = await executed();
    assert.ok(await voter.server.sql.waitExecuted(all, { deadlineMs: 90_000, signal: NEVER }));
    await voter.server.sql.allowReadOnlyClients();
    const member = { name: 'voter', ...voter.config.listen.mysql, isFollowing: true };
    await endpoint.tell({ members: [{ ...member, executed: String(all), purged: '' }] });
    t.after(() => endpoint.tell({ members: [] }));

    const { promise: thawed, resolve: thaw } = Promise.withResolvers<void>();
    const consumer = await consume(login(), { has, stopsAtEnd: true, onTransaction: () => thawed });
    await eventually('it has begun', async () => consumer.order.length > 0);
    const { agent } = sandbox.credentials;
    const onVoter = await voter.client(agent.user, agent.password);
    const [[{ ID }]] = await onVoter.query(DUMPS);
    await onVoter.query(`KILL QUERY ${ID}`);
    thaw();
    const error = await consumer.ended;
    if (error !== null) assert.match(error, /1053/);
    else
      assert.ok(
        consumer.bytes() > 80_000_000,
        `no error, ${consumer.order.length} transactions, and only ${consumer.bytes()} bytes`,
      );
  });

  it('asks for a retry while a member cannot say what it has', async (t) => {
    const has = await executed();
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    await purgeAll();
    const member = { name: 'voter', ...voter.config.listen.mysql, isFollowing: false };
    await endpoint.tell({ members: [{ ...member, executed: '', purged: '' }] });
    t.after(() => endpoint.tell({ members: [] }));
    const [once, following] = await Promise.all([
      refusal({ has, stopsAtEnd: true, serverId: 8 }),
      refusal({ has }),
    ]);
    assert.match(once, /1053/);
    assert.match(following, /closed|lost/i);
    assert.doesNotMatch(following, /1053/);
  });

  it('does not take a library that sets @slave_uuid for a replica', async () => {
    const has = parseGtidSet(`${await executed()},${crypto.randomUUID()}:1-50`);
    const before = ['SET @slave_uuid = UUID()'];
    assert.match(await refusal({ has, before, stopsAtEnd: true }), /1236.*cluster does not have/);
  });

  it('does not remember a consumer that can never be served', async () => {
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    await purgeAll();
    assert.match(await (await consume(login(), { serverId: 42 })).ended, /1236.*new snapshot/);
    await sleep(500);
    const reports = endpoint.heard.filter((it) => it.stream?.serverId === 42);
    assert.deepEqual(reports, []);
  });

  // It leaves the voter with a gap, so it comes last.
  it('sends an XA COMMIT that was waiting while the binlog rotated', async () => {
    await client.query("XA START 'late'");
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    await client.query("XA END 'late'");
    await client.query("XA PREPARE 'late'");
    const has = await executed();
    await voter.server.sql.stopReceiver(DEADLINE_MS);
    const commit = client.query("XA COMMIT 'late'");
    await eventually(
      'it waits',
      async () => (await primary.server.sql.observe()).semiSync.waitSessions > 0,
    );
    await admin.query('FLUSH LOCAL BINARY LOGS');
    await voter.server.sql.follow(primary.source, { acknowledge: true });
    await primary.server.sql.barrier(2, DEADLINE_MS);
    await commit;
    await client.query('INSERT INTO t VALUES (NULL, NULL)');
    // The endpoint held this consumer just before the XA COMMIT, and now it connects again.
    const consumer = await consume(login(), { has, stopsAtEnd: true });
    assert.equal(await consumer.ended, null);
    assert.equal(String(consumer.position()), String(await executed()));
  });
});
