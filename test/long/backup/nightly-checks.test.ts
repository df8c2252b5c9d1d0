/** A verification and a proof share their work, survive interruptions, and still find every damage. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { ensureBackupAccount } from '../../../agent/src/ha/mysqld/accounts/backup-account.ts';
import { readBackup } from '../../../lib/backup/src/backups/catalog.ts';
import { unpackBackup } from '../../../lib/backup/src/backups/unpack-backup.ts';
import { removeBackup } from '../../../lib/backup/src/job/delete-backup.ts';
import { proveRecovery } from '../../../lib/backup/src/job/prove.ts';
import { publish } from '../../../lib/backup/src/job/publish.ts';
import { verifyBackup } from '../../../lib/backup/src/job/verify.ts';
import { readObject } from '../../../lib/backup/src/store/store.ts';
import { releasedRoot, SEVENTH_RELEASE } from '../../compatibility/released.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const PAGE_BYTES = 16_384;
/** The root pages of a table's indexes. */
const [ROWS_PAGE, INDEX_PAGE] = [4, 5];
const settled = { check: async () => ({ verdict: 'settled', donorNeeded: false }) };

describe('the checks of two backups of 0.6.0', { skip: found.reason ?? false }, () => {
  let [source, keyDir, identity, recipients, first, second, segments, released] = Array.of();

  /** Each Job gets a new volume, as after it has stopped for a backup. */
  async function run(task, backup, { stopsAt = (_: string) => false, forProof = false } = {}) {
    const stop = new AbortController();
    const messages = Array.of();
    const report = ({ message = '' }) => {
      messages.push(message);
      if (stopsAt(message)) stop.abort(new Error('yielded'));
    };
    const place = { ...source.place, directory: await source.folder() };
    const job = { ...source.job, signal: stop.signal, report };
    return {
      ...(await task(job, backup.id, { place, keyDir, patienceMs: 0, forProof })),
      messages,
    };
  }

  async function marksOf({ timeline, id }) {
    const objects = await Array.fromAsync(source.store.list(backupFolder(timeline, id)));
    return objects.map(({ key }) => key).filter((key) => key.includes('/checked-'));
  }
  const kindsOf = async (backup) =>
    (await marksOf(backup)).map((key) => /checked-(\w+)-1-/.exec(key)?.[1]).toSorted();

  async function unpacked(backup) {
    const folder = await source.folder();
    await unpackBackup(source.store, backup, folder, { identities: [identity] });
    return { folder, file: join(folder, 'shop/secret_0.ibd') };
  }

  /** Stores the second backup again, with the right digests for a table that is damaged. */
  async function verifyDamaged(damage: (table: Buffer) => void, forProof: boolean) {
    const { folder, file } = await unpacked(second);
    const table = await readFile(file);
    damage(table);
    await writeFile(file, table);
    const manifest = { ...second, id: `${second.id.slice(0, -8)}0000000${Number(forProof)}` };
    await publish(source.job, { folder, manifest, recipients, source: settled });
    const { outcome, message } = await run(verifyBackup, manifest, { forProof });
    assert.equal(outcome, 'Failed', message);
    assert.match(message, /CHECK TABLE .*`secret_0`/);
    assert.deepEqual(await marksOf(manifest), []);
    const { failure } = await readBackup(source.store, manifest.timeline, manifest.id);
    assert.doesNotMatch(failure, /secret_/);
    await removeBackup(source.job, manifest.id);
  }

  before(async () => {
    identity = await generateIdentity();
    recipients = [await identityToRecipient(identity)];
    source = await openBackedUpServer(found.installation, { recipients });
    keyDir = await source.folder();
    await writeFile(join(keyDir, 'identity'), identity);
    released = join(await releasedRoot(SEVENTH_RELEASE), 'lib/backup/src');
    const { takeBackup } = await import(join(released, 'job/take-backup.ts'));
    const backUp = async (uid) => {
      const account = await source.session((it) => ensureBackupAccount(it, 'secret'));
      const donor = async () => ({ ...source.member.source, member: 'a', ...account, format: 2 });
      const parts = { place: source.place, source: { ...settled, donor } };
      return await takeBackup(source.job, { owner: { name: uid, uid }, recipients }, parts);
    };
    for (let table = 0; table < 8; table += 1)
      await source.write(
        `CREATE TABLE shop.secret_${table} (id INT PRIMARY KEY, k INT, KEY (k))`,
        `INSERT INTO shop.secret_${table} VALUES (1, 1)`,
      );
    await source.archive();
    first = await backUp('first');
    await source.write('INSERT INTO shop.secret_0 VALUES (2, 2)');
    segments = await source.archive();
    second = await backUp('second');
    await source.write('INSERT INTO shop.secret_1 VALUES (2, 2)');
    await source.archive();
  });
  after(() => source?.sandbox.close());

  it('keeps the tables that an interrupted verification has checked, without their names', async () => {
    const stopsAt = (message) => message.startsWith('Checking table 20 ');
    await assert.rejects(run(verifyBackup, second, { stopsAt, forProof: true }), /yielded/);
    assert.deepEqual(await kindsOf(second), ['content', 'verify']);
    for (const key of await marksOf(second))
      assert.doesNotMatch(`${key} ${await readObject(source.store, key)}`, /secret_|shop\b(?!\/)/);
    const [, journal] = (await marksOf(second)).toSorted();
    assert.match(String(await readObject(source.store, journal)), /^age-encryption/);
    const old = await import(join(released, 'backups/catalog.ts'));
    for (const read of [readBackup, old.readBackup]) {
      const { verified, failure, checkedObjects } = await read(
        source.store,
        second.timeline,
        second.id,
      );
      assert.deepEqual([verified, failure, checkedObjects], [null, null, 0]);
    }

    const { outcome, message, messages } = await run(verifyBackup, second);
    assert.equal(outcome, 'Verified', message);
    const tables = Number(/checked (\d+) tables/.exec(message)?.[1]);
    const skipped = tables - messages.filter((it) => it.startsWith('Checking table')).length;
    assert.ok(skipped >= 4 && skipped <= 20, `${skipped} of ${tables} tables were not repeated`);
    assert.deepEqual(await kindsOf(second), ['content']);
  });

  it('proves with the recorded content, and keeps what an interrupted proof has read', async (t) => {
    const stopsAt = (message) => message.endsWith('100%');
    await assert.rejects(run(proveRecovery, second, { stopsAt }), /yielded/);
    assert.deepEqual(await kindsOf(second), ['content', 'prove']);
    const { mock } = t.mock.method(source.store, 'get');
    const { outcome, message, messages } = await run(proveRecovery, second);
    assert.equal(outcome, 'Proven', message);
    assert.match(message, /tables: 8, rows: 9\)/);
    assert.ok(!messages.some((it) => it.endsWith(' 0%')), 'it has read the tables again');
    const parts = mock.calls.map((it) => it.arguments[0]).filter((key) => key.includes('/data-'));
    assert.equal(parts.length, first.data.parts.length);
    assert.deepEqual(await kindsOf(second), ['content']);
  });

  it('finds a damaged page, although reading the rows for the proof fails first', async () => {
    const at = ROWS_PAGE * PAGE_BYTES + 130;
    await verifyDamaged((table) => table.writeUInt8(table[at] ^ 1, at), true);
  });

  it('finds an index that lacks a row', async () => {
    const earlier = await readFile((await unpacked(first)).file);
    const at = INDEX_PAGE * PAGE_BYTES;
    await verifyDamaged((table) => earlier.copy(table, at, at, at + PAGE_BYTES), false);
  });

  it('names a difference in spite of the recorded content', async () => {
    await source.write('SET sql_log_bin = 0', 'UPDATE shop.secret_2 SET k = 7');
    const third = await source.backUp('third');
    assert.equal((await run(verifyBackup, third, { forProof: true })).outcome, 'Verified');
    assert.deepEqual(await kindsOf(third), ['content']);
    const { outcome, message } = await run(proveRecovery, third);
    assert.equal(outcome, 'Different', message);
    assert.match(message, / in table shop.secret_2 \(rows\)$/);
  });

  it('finds a missing transaction', async () => {
    await source.store.delete(segments[0].key);
    const { outcome, message } = await run(proveRecovery, second);
    assert.equal(outcome, 'Failed');
    assert.match(message, /lacks 1 transaction|does not exist|not found/);
  });

  it('finds a damaged object, although the backup has been verified before', async () => {
    const key = backupFolder(second.timeline, second.id) + second.data.parts[0].file;
    const bytes = await readObject(source.store, key);
    bytes[bytes.length - 30] ^= 1;
    await source.store.put(key, bytes);
    const { outcome, message } = await run(verifyBackup, second, { forProof: true });
    assert.equal(outcome, 'Failed');
    assert.match(message, /is damaged/);
  });
});
