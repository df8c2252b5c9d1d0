/** Crash images of real servers, as a snapshot Job, a restore and a new member use them. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import { fromOwnVolume } from '../../../agent/src/features/backup/restore/snapshot.ts';
import { MemberFile } from '../../../agent/src/ha/disk/member-file.ts';
import { dropDonorIdentity, readSnapshotData } from '../../../agent/src/ha/disk/snapshot-volume.ts';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { readEmptiedTables } from '../../../agent/src/ha/mysqld/clone/emptied-tables.ts';
import { hasSnapshots } from '../../../lib/backup/src/backups/snapshots.ts';
import { deleteBackup } from '../../../lib/backup/src/job/delete-backup.ts';
import { recordSnapshot } from '../../../lib/backup/src/job/snapshot.ts';
import { withRestoredData } from '../../../lib/backup/src/restore/restore-data.ts';
import { readPlan } from '../../../lib/backup/src/restore/source.ts';
import { VolumeStore } from '../../../lib/backup/src/store/volume-store.ts';
import {
  eventually,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const use = { what: 'test', deadlineMs: 60_000, signal: NEVER };
const ID = '20260101T000000Z-0000000a';

describe('a snapshot', { skip: 'reason' in found && found.reason }, () => {
  let [sandbox, primary, replica, job, account] = Array.of();
  const logged = [];
  const write = (...statements) =>
    primary.server.sql.write(use, async (session) => {
      for (const statement of statements) await session.execute(statement);
    });
  const executed = async (member) => (await member.server.sql.content()).executed;
  const placeOf = ({ directory, config: { mysqld } }) => ({
    directory,
    mysqld,
    serverArgs: mysqld.serverArgs,
  });

  /** A member whose volume is what a crash of the donor would leave now. */
  let copies = 0;
  async function copyOf(donor) {
    copies += 1;
    const member = await sandbox.member(`copy-${copies}`);
    const pid = Number(await readFile(join(donor.directory, 'mysql/mysqld.pid'), 'utf8'));
    process.kill(pid, 'SIGSTOP');
    const folders = ['mysql', 'agent'].map((it) => join(donor.directory, it));
    await promisify(execFile)('cp', ['-a', ...folders, member.directory]).finally(() =>
      process.kill(pid, 'SIGCONT'),
    );
    await dropDonorIdentity(member.directory, null);
    return member;
  }

  async function record(copy, donor, settled) {
    const source = {
      donor: async () => ({ ...primary.source, member: 'primary', ...account }),
      check: async (_donor, gtids) => ({
        verdict: containsGtids(settled, parseGtidSet(gtids)) ? 'settled' : 'void',
      }),
    };
    const at = new Date().toISOString();
    const owner = { name: 'b', uid: 'b' };
    const task = { id: ID, snapshot: 's', owner, donor, startedAt: at, consistentAt: at };
    const data = await readSnapshotData(copy.directory);
    return await recordSnapshot(job, task, { place: placeOf(copy), source, data });
  }

  /** @returns what the member has logged about the snapshot, and the GTIDs that it starts with */
  async function seed(member) {
    logged.length = 0;
    await member.server.hasData();
    await member.server.clone(primary.source, { signal: NEVER, beforeSwap: async () => {} });
    assert.equal(await readSnapshotData(member.directory), null);
    await member.server.start(NEVER);
    const gtids = String(await executed(member));
    await member.server.kill();
    const disk = await member.server.scan();
    assert.deepEqual([String(disk.binlog), String(disk.relayLog)], [gtids, '']);
    return { gtids, log: logged.filter((it) => it.includes('snapshot')).join() };
  }

  before(async () => {
    const note = (fields, message) => logged.push(`${message}: ${fields.error}`);
    const log = { debug() {}, info: note, warn: note, error: note, child: () => log };
    sandbox = await openMysqldSandbox(found.installation, { log });
    [primary, replica] = await sandbox.cluster(['primary', 'replica']);
    const { clusterId } = primary.config;
    for (const { directory, name: member } of [primary, replica])
      await MemberFile.open({ directory, member, clusterId, bootId: 'b' });
    const store = new VolumeStore(sandbox.directory, 'store');
    job = {
      store,
      timeline: { namespace: 'shop', name: 'demo', clusterId },
      signal: NEVER,
      report() {},
    };
    account = await primary.server.sql.write(use, (it) => ensureBackupAccount(it, 'secret'));
    await write('CREATE TABLE shop.cache (id INT PRIMARY KEY) ENGINE = MEMORY');
    await write('CREATE TABLE shop.t (id INT PRIMARY KEY)', 'INSERT INTO shop.t VALUES (1)');
    assert.ok(await replica.server.sql.waitExecuted(await executed(primary), use));
  });
  after(async () => await sandbox?.close());

  it("of a replica is recorded, restored and seeded without the donor's relay log", async () => {
    const applied = String(await executed(replica));
    await replica.server.sql.stopApplier();
    await write('INSERT INTO shop.t VALUES (2)');
    const [first, second, third] = [
      await copyOf(replica),
      await copyOf(replica),
      await copyOf(replica),
    ];
    await assert.rejects(record(first, 'primary', await executed(primary)), {
      code: 'SnapshotUnusable',
      message: /has the data of replica .* not of primary/,
    });
    assert.equal((await record(first, 'replica', await executed(primary))).gtids, applied);

    const selector = { namespace: 'shop', name: 'demo' };
    await assert.rejects(readPlan(job.store, selector, { kind: 'archive-end' }), {
      code: 'BackupNotFound',
    });
    const plan = await readPlan(job.store, { ...selector, backup: ID }, { kind: 'backup-end' });
    const folder = join(second.directory, 'mysql.restore');
    const restore = (more) =>
      withRestoredData(
        job.store,
        plan,
        { ...job, place: placeOf(second), folder, ...more },
        ({ session }) => session.rows('SELECT id FROM shop.t'),
      );
    await assert.rejects(restore(), {
      code: 'SnapshotUnavailable',
      message: /only into a new cluster/,
    });
    const unpackSnapshot = fromOwnVolume(second.directory, plan.backup);
    assert.deepEqual(
      (await restore({ unpackSnapshot })).map(({ id }) => id),
      [1],
    );
    await assert.rejects(restore({ unpackSnapshot }), {
      code: 'SnapshotUnavailable',
      message: /used up/,
    });

    const { gtids, log } = await seed(third);
    assert.match(log, /using the data of a volume snapshot/);
    assert.equal(gtids, applied);
    assert.deepEqual(await readEmptiedTables(join(third.directory, 'mysql')), ['shop.cache']);
    assert.notEqual(
      (await third.server.scan()).serverUuid,
      (await replica.server.sql.rows('test', 'SELECT @@server_uuid AS uuid'))[0].uuid,
    );
    await deleteBackup(job, ID, false);
    assert.equal(await hasSnapshots(job.store, job.timeline), false);
  });

  it('gives way to a clone if the primary has purged what it lacks', async () => {
    const copy = await copyOf(replica);
    await write(
      'INSERT INTO shop.t VALUES (3)',
      'FLUSH LOCAL BINARY LOGS',
      'INSERT INTO shop.t VALUES (4)',
    );
    await write('DO SLEEP(1.1)', 'PURGE BINARY LOGS BEFORE NOW()');
    const { gtids, log } = await seed(copy);
    assert.match(log, /cloning: the primary has purged/);
    assert.equal(gtids, String(await executed(primary)));
  });

  it('B1: with a transaction that was never acknowledged is neither recorded nor seeded', async () => {
    assert.ok(await replica.server.sql.stopReceiver(10_000));
    const settled = await executed(primary);
    write('INSERT INTO shop.t VALUES (5)').catch(() => {});
    const waiting =
      "SHOW GLOBAL STATUS WHERE Variable_name = 'Rpl_semi_sync_source_wait_sessions' AND Value > 0";
    await eventually(
      'the commit waits',
      async () => (await primary.server.sql.rows('test', waiting)).length > 0,
    );
    await assert.rejects(record(await copyOf(primary), 'primary', settled), {
      code: 'SnapshotUnusable',
      message: /transactions that a failover has discarded/,
    });
    assert.equal(await hasSnapshots(job.store, job.timeline), false);
    const copy = await copyOf(primary);
    // The replica takes over without that transaction.
    await primary.server.kill();
    primary = replica;
    const { gtids, log } = await seed(copy);
    assert.match(log, /cloning: it contains transactions that the primary does not have/);
    assert.equal(gtids, String(await executed(replica)));
  });
});
