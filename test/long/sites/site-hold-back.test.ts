/**
 * The hold-back queue (D2) and the archive fallback on real servers: a primary, its voter and a
 * standby.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { containsGtids, EMPTY_GTIDS, parseGtidSet, subtractGtids } from '@radondb/api';
import { openStore } from '@radondb/backup/store';
import type { Connection } from 'mysql2/promise';
import { LinkClient } from '../../../agent/src/ha/sites/client.ts';
import { archiveGtids } from '../../../lib/backup/src/archiver/fill.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { linkedSites, serveTunnels, WRITER } from '../../support/sites/linked-sites.ts';

const found = await findRealMysqld();

describe('a standby behind the hold-back queue', {
  skip: 'reason' in found && found.reason,
}, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let voter: SandboxMember;
  let standby: SandboxMember;
  let sites: Awaited<ReturnType<typeof linkedSites>>;
  let source: SandboxMember['source'];
  let client: Connection;
  let admin: Connection;
  let standbyAdmin: Connection;
  let volumeDir: string;
  const seen = (member) => member.server.sql.observe();
  const caughtUp = async () => {
    const { executed } = await seen(primary);
    const limits = { deadlineMs: DEADLINE_MS, signal: NEVER };
    assert.ok(
      await standby.server.sql.waitExecuted(executed, limits),
      (await seen(standby)).receiverError,
    );
  };
  const commitWaits = () =>
    eventually('a commit waits', async () => (await seen(primary)).semiSync.waitSessions > 0);
  const queueWaits = () =>
    eventually('the hold-back queue waits', async () => {
      const sql = `SELECT 1 FROM performance_schema.processlist WHERE INFO LIKE 'SELECT WAIT_FOR%'`;
      return (await admin.query(sql))[0].length > 0;
    });

  before(async () => {
    sandbox = await openMysqldSandbox(found.installation);
    const { credentials, directory } = sandbox;
    [[primary, voter], standby] = await Promise.all([
      sandbox.cluster(['primary', 'voter']),
      sandbox.running('standby'),
    ]);
    volumeDir = join(directory, 'store');
    await mkdir(volumeDir);
    process.env.RADONDB_STORE_VOLUME_DIR = volumeDir;
    const backup = {
      namespace: 'shop',
      store: { volume: {} },
      archive: { enabled: true },
      recipients: [],
    };
    const of = ({ config }) => ({ config: { ...config, backup }, credentials });
    sites = await linkedSites(directory, { east: of(primary), west: of(standby) });
    ({ source } = await serveTunnels(sites.east, sites.west, primary, credentials));
    await standby.server.sql.follow(source, { acknowledge: false });
    admin = await primary.client(credentials.agent.user, credentials.agent.password);
    standbyAdmin = await standby.client(credentials.agent.user, credentials.agent.password);
    client = await primary.client(credentials.application.user, credentials.application.password);
    await client.query('USE shop');
    await client.query('CREATE TABLE t (id INT PRIMARY KEY, pad LONGBLOB)');
    await caughtUp();
  });
  after(async () => {
    await sites?.close();
    await sandbox?.close();
  });

  it('receives a transaction only after a voter has acknowledged it', async () => {
    for (const sql of [
      'INSERT INTO t VALUES (1, NULL)',
      `INSERT INTO t VALUES (2, REPEAT('x', 5000000))`,
      'CREATE TABLE u (id INT PRIMARY KEY)',
    ]) {
      await voter.server.sql.stopReceiver(DEADLINE_MS);
      const commit = client.query(sql);
      await commitWaits();
      await queueWaits();
      assert.ok(containsGtids((await seen(primary)).executed, (await seen(standby)).retrieved));
      await voter.server.sql.follow(primary.source, { acknowledge: true });
      await commit;
      await caughtUp();
    }
  });

  it('is not held up for ever by a GTID that is released without a commit', async () => {
    await admin.query(`SET gtid_next = 'aaaaaaaa-0000-0000-0000-000000000000:drill:1'`);
    await client.query('INSERT INTO t VALUES (3, NULL)');
    await queueWaits();
    await admin.query('ROLLBACK');
    await admin.query(`SET gtid_next = 'AUTOMATIC'`);
    await caughtUp();
  });

  it('holds up no commit while it is frozen, and is not buffered for', async () => {
    standby.server.pauseProcess();
    for (let id = 100; id < 140; id += 1)
      await client.execute('INSERT INTO t VALUES (?, ?)', [id, randomBytes(2_000_000)]);
    // The source still has most of the 80 MB to send.
    const [dumps] = await admin.query(
      'SELECT STATE AS state FROM performance_schema.processlist WHERE USER = ?',
      [source.user],
    );
    assert.doesNotMatch(dumps[0].state, /has sent all binlog/);
    standby.server.resumeProcess();
    await caughtUp();
  });

  const reconnect = async () => {
    await cutLink();
    const tunnel = await sites.west.link.openTunnel(WRITER);
    await standby.server.sql.follow(tunnel, { acknowledge: false });
  };

  it('is sent compressed rows, unless it is too old to ask for that', async (t) => {
    const transfer = async (id) => {
      const before = sites.west.link.report().bytes;
      await client.query(`INSERT INTO t VALUES (${id}, REPEAT('x', 1000000))`);
      await caughtUp();
      const { uncompressed, compressed } = sites.west.link.report().bytes;
      return [uncompressed - before.uncompressed, compressed - before.compressed];
    };
    const [plain, sent] = await transfer(150);
    assert.ok(plain > 1e6 && sent < 1e4, `${sent} of ${plain}`);
    const { tunnel } = LinkClient.prototype;
    const old = t.mock.method(LinkClient.prototype, 'tunnel', function (writer, signal) {
      return tunnel.call(this, writer, signal, false);
    });
    await reconnect();
    assert.deepEqual(await transfer(151), [0, 0]);
    old.mock.restore();
    await reconnect();
  });

  it('names a transaction whose transfer is interrupted twice', async () => {
    const { link, member } = sites.west;
    await cutLink();
    await client.query('CREATE TABLE big SELECT * FROM t WHERE id BETWEEN 100 AND 139');
    member.heard.status.executed = String((await seen(primary)).executed);
    for (let attempt = 0; attempt < 2; attempt += 1) {
      assert.equal(link.report().interrupted, undefined);
      const from = link.report().bytes.uncompressed;
      await reconnect();
      while (link.report().bytes.uncompressed < from + 1e6) await sleep(1);
      await cutLink();
    }
    const { gtid, bytes } = link.report().interrupted;
    const missing = subtractGtids((await seen(primary)).executed, (await seen(standby)).executed);
    assert.deepEqual([gtid, Math.round(bytes / 1e6)], [String(missing), 80]);
    await reconnect();
    await caughtUp();
  });

  const writerNow = async () => ({ ...WRITER, uuid: (await seen(primary)).serverUuid, base: '' });
  const applyArchive = async (signal = AbortSignal.timeout(60_000)) =>
    sites.west.link.applyArchive(await writerNow(), signal, standby.server.sql);
  const cutLink = async () => {
    sites.west.link.closeTunnel();
    await standby.server.sql.stopReceiver(DEADLINE_MS);
  };
  let archived = EMPTY_GTIDS;
  async function archive() {
    const { executed } = await seen(primary);
    const target = {
      store: await openStore({ volume: {} }, { volumeDir }),
      timeline: 'shop/sandbox/east-id/',
      recipients: [],
      writer: await writerNow(),
      member: 'primary',
      dataFolder: join(primary.directory, 'mysql'),
      signal: NEVER,
    };
    await archiveGtids(target, { wanted: subtractGtids(executed, archived), purged: EMPTY_GTIDS });
    archived = executed;
  }
  async function catchUp() {
    const { link } = sites.west;
    await archive();
    assert.equal(await applyArchive(), true, link.report().archive?.error);
    assert.deepEqual(link.report().archive, { applied: true });
    assert.equal(String((await seen(standby)).executed), String(archived));
  }
  async function catchUpAndStreamAgain(id) {
    const { link } = sites.west;
    await catchUp();
    assert.ok((await seen(standby)).applierRunning);
    await standby.server.sql.follow(await link.openTunnel(WRITER), { acknowledge: false });
    await client.query(`INSERT INTO t VALUES (${id}, NULL)`);
    await caughtUp();
    const checksum = async (session) => (await session.query('CHECKSUM TABLE shop.t'))[0];
    assert.deepEqual(await checksum(standbyAdmin), await checksum(admin));
  }

  it('catches up from the archive while the link is down, and then streams again', async () => {
    await cutLink();
    for (let id = 200; id < 220; id += 1) await client.query(`INSERT INTO t VALUES (${id}, NULL)`);
    assert.equal(await applyArchive(), false);
    assert.match(sites.west.link.report().archive.error, /no archive at shop\/sandbox\/east-id\//);
    await catchUpAndStreamAgain(220);
  });

  it('applies the archive without a second set of applier threads', async () => {
    await cutLink();
    await client.query('INSERT INTO t SELECT id + 1000, pad FROM t WHERE id BETWEEN 100 AND 105');
    const sql = `SELECT CHANNEL_NAME AS name FROM performance_schema.replication_applier_status
      WHERE SERVICE_STATE = 'ON'`;
    const replays = async () => {
      const names = (await standbyAdmin.query(sql))[0].map(({ name }) => name);
      return names.includes('restore') && names;
    };
    const looking = eventually('the replay runs', replays);
    const [running] = await Promise.all([looking, catchUpAndStreamAgain(221)]);
    assert.deepEqual(running, ['restore']);
  });

  async function cutWithinTransaction(offset) {
    const owns = async () =>
      (await standbyAdmin.query('SELECT @@GLOBAL.gtid_owned AS it'))[0][0].it;
    const commit = client.query(`INSERT INTO t SELECT id + ${offset}, pad FROM t WHERE id < 2000`);
    await eventually('the standby has begun the transaction', owns);
    await cutLink();
    await commit;
    assert.ok(
      !containsGtids((await seen(standby)).retrieved, parseGtidSet((await owns()).split('#')[0])),
    );
  }
  async function lockStandby(t, { user, password }) {
    const holder = await standby.client(user, password);
    t.after(() => holder.destroy());
    await holder.query('LOCK TABLES shop.t READ');
    return () => holder.query('UNLOCK TABLES');
  }

  it('catches up from the archive when the link broke within a transaction', async () => {
    const { sql } = standby.server;
    await cutWithinTransaction(2000);
    await catchUp();
    // The applier reads the partial transaction again, and a promotion must be able to stop it.
    await sleep(1_000);
    assert.equal((await seen(standby)).applierError, null);
    await sql.stopApplier();
    await sql.startApplier();
    await client.query('INSERT INTO t VALUES (222, NULL)');
    await catchUpAndStreamAgain(223);
  });

  it('waits for an applier that takes over 10 s to stop', async (t) => {
    const unlock = await lockStandby(t, sandbox.credentials.agent);
    await cutWithinTransaction(4000);
    await client.query('INSERT INTO t VALUES (224, NULL)');
    await Promise.all([catchUpAndStreamAgain(225), sleep(15_000).then(unlock)]);
  });

  it('finishes the relay log first, keeps its readers, and can be aborted meanwhile', async (t) => {
    await standbyAdmin.query('SET GLOBAL offline_mode = OFF');
    const unlock = await lockStandby(t, sandbox.credentials.application);
    await client.query('INSERT INTO t VALUES (226, NULL)');
    await eventually('the standby has a backlog', async () => {
      const { executed, retrieved } = await seen(standby);
      return !containsGtids(executed, retrieved);
    });
    await cutLink();
    await archive();
    const stop = t.mock.method(standby.server.sql, 'stopApplier');
    assert.equal(await applyArchive(AbortSignal.timeout(4_000)), false);
    assert.equal(stop.mock.callCount(), 0);
    await client.query('INSERT INTO t VALUES (227, NULL)');
    await Promise.all([catchUpAndStreamAgain(228), sleep(3_000).then(unlock)]);
  });

  it('counts a replay as applied even if the applier does not start afterwards', async (t) => {
    await cutLink();
    await client.query('INSERT INTO t VALUES (229, NULL)');
    t.mock.method(standby.server.sql, 'startApplier', () => Promise.reject(new Error('timed out')));
    await catchUp();
    await standby.server.sql.follow(await sites.west.link.openTunnel(WRITER), {
      acknowledge: false,
    });
    await client.query('INSERT INTO t VALUES (230, NULL)');
    await caughtUp();
  });

  it('does not start a channel that a replay has left', async (t) => {
    // The link would remove a channel with the replay's own name during the test.
    const channel = "FOR CHANNEL 'left'";
    await standbyAdmin.query(`CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1' ${channel}`);
    t.after(async () => {
      await standbyAdmin.query(`STOP REPLICA ${channel}`);
      await standbyAdmin.query(`RESET REPLICA ALL ${channel}`);
    });
    await standby.server.sql.stopApplier();
    await standby.server.sql.startApplier();
    const [[status]] = await standbyAdmin.query(`SHOW REPLICA STATUS ${channel}`);
    assert.equal(status.Replica_SQL_Running, 'No');
  });

  it('never receives a commit that returned without an acknowledgement', async () => {
    const { executed } = await seen(primary);
    await voter.server.sql.stopReceiver(DEADLINE_MS);
    const commit = client.query('INSERT INTO t VALUES (300, NULL)');
    await queueWaits();
    await admin.query('SET GLOBAL rpl_semi_sync_source_enabled = OFF');
    await commit;
    await eventually('the tunnel closes', async () => (await seen(standby)).receiver !== 'ON');
    assert.ok(containsGtids(executed, (await seen(standby)).retrieved));
  });
});
