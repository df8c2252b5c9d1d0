/** The tasks of a backup Job against one real mysqld. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, open, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { findOnPath } from '@radondb/binaries';
import { withPrivateServer } from '@radondb/mysql/server';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { listBackups } from '../../../lib/backup/src/backups/catalog.ts';
import { unpackBackup } from '../../../lib/backup/src/backups/unpack-backup.ts';
import { KeptCopy } from '../../../lib/backup/src/job/kept-copy.ts';
import { prepareCopy } from '../../../lib/backup/src/job/prepare-copy.ts';
import { publish } from '../../../lib/backup/src/job/publish.ts';
import { takeBackup } from '../../../lib/backup/src/job/take-backup.ts';
import { verifyBackup } from '../../../lib/backup/src/job/verify.ts';
import { StoreError } from '../../../lib/backup/src/store/store.ts';
import { VolumeStore } from '../../../lib/backup/src/store/volume-store.ts';
import { inFormat1 } from '../../../lib/backup/test/backups/format-1.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const run = promisify(execFile);
const found = await findRealMysqld();
const tools = await Promise.all(['age', 'zstd', 'jq'].map((it) => findOnPath(it, process.env)));
const lacksTools = tools.some((paths) => paths.length === 0) && 'age, zstd or jq is missing';
const timeline = { namespace: 'shop', name: 'demo', clusterId: 'c1' };
const use = { what: 'test', deadlineMs: 60_000, signal: NEVER };

describe('a backup Job', { skip: 'reason' in found ? found.reason : lacksTools }, () => {
  let [sandbox, donor, place, job, keyDir, recipients, manifest] = Array.of();
  const phases = new Set();
  const folder = () => mkdtemp(join(sandbox.directory, 'x'));
  const write = (...statements) =>
    donor.server.sql.write(use, async (session) => {
      for (const statement of statements) await session.execute(statement);
    });
  const executed = async () => String((await donor.server.sql.content()).executed);
  const account = () => donor.server.sql.write(use, (it) => ensureBackupAccount(it, 'secret'));
  const take = (uid, { task = {}, check = {}, at = place, as = job } = {}) => {
    const source = {
      donor: async () => ({ ...donor.source, member: 'demo-0', ...(await account()) }),
      check: async () => ({ verdict: 'settled', donorNeeded: false, ...check }),
    };
    return takeBackup(as, { owner: { name: uid, uid }, ...task }, { place: at, source });
  };
  const restored = async () => {
    const data = await folder();
    const identities = (await readFile(join(keyDir, 'identity'), 'utf8')).match(/AGE-SECRET.*/);
    await unpackBackup(job.store, manifest, data, { identities });
    return { folder: data, settings: manifest.mysql.settings, signal: NEVER };
  };

  before(async () => {
    const myCnf = ['lower-case-table-names=1', 'character-set-server=latin1'];
    sandbox = await openMysqldSandbox(found.installation, { myCnf });
    [donor] = await sandbox.cluster(['donor']);
    const { mysqld } = donor.config;
    place = { directory: await folder(), mysqld, serverArgs: mysqld.serverArgs };
    const store = new VolumeStore(await folder(), '');
    job = { store, timeline, signal: NEVER, report: ({ phase }) => phases.add(phase) };
    keyDir = await folder();
    await run('age-keygen', ['-o', join(keyDir, 'identity')]);
    recipients = [(await run('age-keygen', ['-y', join(keyDir, 'identity')])).stdout.trim()];
    await write(
      'CREATE TABLE shop.t (id INT PRIMARY KEY, v VARCHAR(4000), KEY (v(20)))',
      `INSERT INTO shop.t WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 999)
       SELECT i, REPEAT('x', 4000) FROM n`,
      "CREATE TABLE shop.sparse (id INT PRIMARY KEY, v VARCHAR(4000)) COMPRESSION='zlib'",
      'INSERT INTO shop.sparse SELECT * FROM shop.t',
      'FLUSH TABLES shop.sparse FOR EXPORT',
      'UNLOCK TABLES',
      'CREATE TABLE shop.xa (id INT PRIMARY KEY)',
    );
    await write("XA START 'a'", 'INSERT INTO shop.xa VALUES (1)', "XA END 'a'", "XA PREPARE 'a'");
    await write('ANALYZE TABLE shop.t');
    manifest = await take('first', { task: { recipients } });
  });
  after(() => sandbox?.close());

  it('stores every transaction, and writes nothing more on the donor next time', async () => {
    await account();
    assert.equal(manifest.gtids, await executed());
    assert.deepEqual([...phases], ['Waiting', 'Cloning', 'Preparing', 'Settling', 'Uploading']);
    assert.deepEqual(await take('first'), manifest, 'a repeated Job finds its backup');
  });

  it('restores rows, holes and a prepared XA transaction', async () => {
    const options = await restored();
    const { size, blocks } = await stat(join(options.folder, 'shop/sparse.ibd'));
    assert.ok(blocks * 512 < size / 2, `${blocks * 512} of ${size} bytes are allocated`);
    await withPrivateServer(place, options, ({ sql }) =>
      sql.use(use, async (session) => {
        const [{ n }] = await session.rows('SELECT COUNT(*) AS n FROM shop.sparse');
        assert.deepEqual([n, (await session.rows('XA RECOVER')).length], [999, 1]);
      }),
    );
  });

  it('verifies with the private key, and says when the key is missing or wrong', async () => {
    const verify = (dir) => verifyBackup(job, manifest.id, { place, keyDir: dir });
    const record = async () => (await listBackups(job.store, timeline)).backups[0].verified;
    assert.equal((await verify(undefined)).outcome, 'KeyMissing');
    const wrong = await folder();
    await run('age-keygen', ['-o', join(wrong, 'identity')]);
    assert.match((await verify(wrong)).message, /not encrypted for the given private key/);
    assert.equal(await record(), null);
    const { outcome, message } = await verify(keyDir);
    assert.equal(outcome, 'Verified', message);
    assert.equal((await record()).gtids, manifest.gtids);
  });

  it('fails the verification of a corrupt page that has a correct digest', async () => {
    const options = await restored();
    const file = await open(join(options.folder, 'shop/t.ibd'), 'r+');
    await file.write('corrupt', 100 * 16_384 + 5_000);
    await file.close();
    const id = '20260101T000000Z-00000bad';
    const source = { check: async () => ({ verdict: 'settled' }) };
    const owner = { name: 'bad', uid: 'bad' };
    await publish(job, { folder: options.folder, manifest: { ...manifest, id, owner }, source });
    const { outcome, message } = await verifyBackup(job, id, { place, keyDir });
    assert.equal(outcome, 'Failed');
    assert.match(message, /`shop`.`t`/);
  });

  it('verifies a backup of format 1', async () => {
    const identities = (await readFile(join(keyDir, 'identity'), 'utf8')).match(/AGE-SECRET.*/);
    const { id } = await inFormat1(job, manifest, await folder(), identities);
    const { outcome, message } = await verifyBackup(job, id, { place, keyDir });
    assert.equal(outcome, 'Verified', message);
  });

  it('continues after an outage without another clone, and gives up a refused upload', async () => {
    const failing = (code) => {
      const store = new VolumeStore(job.store.description, '');
      store.put = (key, ...rest) =>
        /data-0002/.test(key)
          ? Promise.reject(new StoreError(code, 'failed'))
          : job.store.put(key, ...rest);
      return { as: { ...job, store } };
    };
    const unfinished = async () => (await listBackups(job.store, timeline)).unfinished;
    await assert.rejects(take('late', failing('STORE_UNAVAILABLE')), { code: 'STORE_UNAVAILABLE' });
    const [{ id }] = await unfinished();
    phases.clear();
    assert.equal((await take('late')).id, id);
    assert.deepEqual([...phases], ['Settling', 'Uploading']);

    await assert.rejects(take('full', failing('STORE_FULL')), { code: 'STORE_FULL' });
    assert.deepEqual(await unfinished(), []);
    assert.equal((await KeptCopy.open(place.directory)).manifest, undefined);
  });

  it('names the tables that a clone does not copy', async () => {
    const options = await restored();
    await withPrivateServer(place, options, async ({ sql, stop }) => {
      await sql.use(use, (it) => it.execute('CREATE TABLE shop.old (id INT) ENGINE=MyISAM'));
      await stop();
    });
    const expected = { code: 'UnsupportedTables', message: /shop\.old \(MyISAM\)/ };
    await assert.rejects(prepareCopy(place, options), expected);
  });

  it('B6: gives up a clone when a member needs the donor', async () => {
    const slowly = { task: { maxBytesPerSecond: 2 ** 20 }, check: { donorNeeded: true } };
    await assert.rejects(take('yields', slowly), /a member must clone demo-0/);
    const state = 'SELECT 1 FROM performance_schema.processlist WHERE COMMAND = "clone"';
    // The donor's thread ends a moment later. After a killed recipient, it would stay for minutes.
    const clones = () => donor.server.sql.rows('test', state);
    for (let turn = 0; turn < 100 && (await clones()).length > 0; turn += 1) await sleep(100);
    assert.deepEqual(await clones(), []);
  });

  it('says when its volume is too small', async (t) => {
    const directory = join(await folder(), 'small');
    await mkdir(directory);
    const mounting = run('mount', ['-t', 'tmpfs', '-o', 'size=130m', 'tmpfs', directory]);
    if (
      await mounting.then(
        () => false,
        () => true,
      )
    )
      return t.skip('optional: needs mount');
    t.after(() => run('umount', [directory]));
    await assert.rejects(take('small', { at: { ...place, directory } }), {
      code: 'VolumeTooSmall',
    });
  });
});
