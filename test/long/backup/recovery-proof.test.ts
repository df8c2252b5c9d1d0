/** Each backup proves the one before it, on real servers. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import * as fc from 'fast-check';
import { readBackup } from '../../../lib/backup/src/backups/catalog.ts';
import { readRecords, updateChecks } from '../../../lib/backup/src/backups/records.ts';
import { proveRecovery } from '../../../lib/backup/src/job/prove.ts';
import { retain } from '../../../lib/backup/src/job/retain.ts';
import { readObject } from '../../../lib/backup/src/store/store.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';
import { TYPES } from '../../support/workloads/column-values.ts';
import { ordinarySql } from '../../support/workloads/ordinary-sql.ts';

const found = await findRealMysqld();
const seed = testSeed();
const config = { log_bin_trust_function_creators: 'ON', disabled_storage_engines: 'MyISAM' };
const UNLOGGED = 'SET sql_log_bin = 0';
const prepared = (id) => [
  `XA START '${id}'`,
  `UPDATE item SET v = 'xa' WHERE id = ${id}`,
  `XA END '${id}'`,
  `XA PREPARE '${id}'`,
];

describe('a recovery proof', { skip: 'reason' in found ? found.reason : false }, () => {
  let [source, keyDir, segments] = Array.of();
  const backups = Array.of();
  const write = (...statements) => source.write('USE shop', ...statements);
  const prove = (backup, options = {}, job = source.job) =>
    proveRecovery(job, backup.id, { place: source.place, keyDir, patienceMs: 0, ...options });
  const replayFailures = async () =>
    (await readRecords(source.store, source.timeline, ['checks'])).checks.replayFailures;

  /** The last segment continues beyond the backup. */
  async function backUp() {
    backups.push(await source.backUp(`backup-${backups.length}`));
    await write('UPDATE item SET v = UUID() WHERE id = 100');
    segments = await source.archive();
    return backups.at(-1);
  }

  async function flipByte(key) {
    const bytes = await readObject(source.store, key);
    bytes[bytes.length - 30] ^= 1;
    await source.store.put(key, bytes);
  }

  before(async () => {
    const identity = await generateIdentity();
    const myCnf = Object.entries(config).map((it) => it.join(' = '));
    const recipients = [await identityToRecipient(identity)];
    source = await openBackedUpServer(found.installation, { recipients, myCnf });
    keyDir = await source.folder();
    await writeFile(join(keyDir, 'identity'), identity);
    await write(
      'CREATE TABLE item (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(40))',
      'SET cte_max_recursion_depth = 50000',
      'INSERT INTO item WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 50000) SELECT i, i FROM n',
      'CREATE TABLE cache (id INT PRIMARY KEY) ENGINE = MEMORY',
      'INSERT INTO cache VALUES (1)',
      'CREATE PROCEDURE report() SELECT 1',
      'CREATE VIEW latest AS SELECT 1 AS id',
      "CREATE USER web IDENTIFIED BY 'web'",
      ...prepared(1),
    );
    await backUp();
  });
  after(() => source.sandbox.close());

  it('is skipped for the first backup', async () => {
    assert.equal((await prove(backups[0])).outcome, 'Skipped');
  });

  it('raises no false alarm, and downloads each backup once', async (t) => {
    const gtid = String(await write("XA COMMIT '1'"));
    const steps = ordinarySql(seed, { isAdministrator: true, hasFragile: true }).take(17);
    // Columns that are generated from a TIMESTAMP really differ after a replay in another time zone.
    for (const step of steps.filter(([create]) => !create.includes('DATE(at)')))
      await write(...step);
    const rows = await fc.sample(fc.tuple(...TYPES.map(([, it]) => fc.option(it))), {
      seed,
      numRuns: 100,
    });
    await write(
      "SET sql_mode = 'ALLOW_INVALID_DATES'",
      `CREATE TABLE \`every \`\`typé\` (${TYPES.map(([type], at) => `c${at} ${type}`)})`,
      `INSERT INTO \`every \`\`typé\` (${TYPES.map((_, at) => `c${at}`)}) VALUES ${rows.map((row) => `(${row.map(String)})`)}`,
      'FLUSH NO_WRITE_TO_BINLOG BINARY LOGS',
      'INSERT INTO cache VALUES (2)',
      'CREATE EVENT soon ON SCHEDULE AT NOW() + INTERVAL 1 DAY + INTERVAL 8 SECOND DO DO 1',
      'GRANT SELECT, INSERT, BACKUP_ADMIN ON *.* TO web',
      ...['mysql', 'radondb', 'sys'].map((it) => `REVOKE INSERT ON ${it}.* FROM web`),
      'GRANT EXECUTE ON PROCEDURE report TO web',
      ...['BEGIN', "INSERT INTO item (v) VALUES ('moves the counter')", 'ROLLBACK'],
      ...prepared(2),
    );
    await write(UNLOGGED, 'ANALYZE TABLE item', 'CREATE USER radondb_local');
    const backup = await backUp();
    const refuted = () => ({ replayFailures: [{ gtid, atMs: 1 }] });
    await updateChecks(source.store, source.timeline, refuted, {});
    const { mock } = t.mock.method(source.store, 'get');
    const { outcome, message, base, restoreSeconds } = await prove(backup);
    assert.deepEqual([outcome, base], ['Proven', backups[0].id], message);
    assert.match(message, /and accounts .*rows: 501\d\d\)/);
    assert.ok(restoreSeconds > 0);
    const parts = mock.calls.map((it) => it.arguments[0]).filter((key) => key.includes('/data-'));
    assert.equal(parts.length, backups.flatMap(({ data }) => data.parts).length);
    assert.deepEqual(await replayFailures(), []);
  });

  it('is skipped without the private key', async () => {
    const { outcome, message } = await prove(backups[1], { keyDir: undefined });
    assert.equal(outcome, 'Skipped');
    assert.match(message, /identitySecret/);
  });

  it('names everything that was changed outside the binlog', async () => {
    await write("XA ROLLBACK '2'");
    await write(
      UNLOGGED,
      "UPDATE item SET v = 'changed' WHERE id = 31234",
      'CREATE TABLE hidden (id INT PRIMARY KEY)',
      'DROP PROCEDURE report',
      'CREATE PROCEDURE report() SELECT 2',
      'ALTER VIEW latest AS SELECT 2 AS id',
      "ALTER USER web IDENTIFIED BY 'other'",
    );
    const { outcome, message } = await prove(await backUp());
    assert.equal(outcome, 'Different', message);
    assert.deepEqual(
      message
        .split(' in ')[1]
        .split(/(?<=\)), /)
        .toSorted(),
      [
        "account 'web'@'%' (mysql.user, mysql.procs_priv)",
        'procedure shop.report (body)',
        'table shop.hidden (missing)',
        'table shop.item (rows)',
        'view shop.latest (query)',
      ],
    );
  });

  it('names a transaction that cannot be replayed', async () => {
    await write(UNLOGGED, 'INSERT INTO hidden VALUES (1)');
    const gtid = String(await write('DELETE FROM hidden'));
    const { outcome, message } = await prove(await backUp());
    assert.equal(outcome, 'Failed');
    assert.ok(message.includes(`transaction ${gtid} `), message);
    assert.equal((await replayFailures())[0].gtid, gtid);
  });

  it('fails at a damaged segment and at a missing one', async () => {
    const [{ key }] = segments;
    await flipByte(key);
    const damaged = await prove(backups[3]);
    assert.ok(damaged.message.includes(key), damaged.message);
    await source.store.delete(key);
    const missing = await prove(backups[3]);
    assert.match(missing.message, /lacks 1 transaction/);
    assert.deepEqual([damaged.outcome, missing.outcome], ['Failed', 'Failed']);
  });

  it('B8: keeps what it reads from retention, and leaves nothing when it is stopped', async (t) => {
    const { store, timeline } = source;
    const keepers = { automatic: backups.map(({ id }) => id) };
    const policy = { schedules: [{ name: 'n', last: 1, forMs: 0 }], keepers };
    const get = store.get.bind(store);
    let retention = null;
    t.mock.method(store, 'get', async function* (key, call) {
      if (key.includes('/data-') && retention === null) {
        retention = retain(source.job, { policy });
        await retention;
      }
      yield* get(key, call);
    });
    const stop = new AbortController();
    const report = ({ message }) => message?.includes('%') && stop.abort(new Error('yielded'));
    await assert.rejects(
      prove(backups[1], {}, { ...source.job, signal: stop.signal, report }),
      /yielded/,
    );
    assert.deepEqual(await retention, { deleted: [backups[2].id] });
    const { heldUntilMs, failure } = await readBackup(store, timeline, backups[0].id);
    assert.deepEqual([heldUntilMs, failure], [0, null]);
    assert.ok(!(await readdir(source.place.directory)).includes('prove'));
  });

  it('fails at an earlier backup that has decayed, and marks it', async () => {
    const [{ id, timeline, data }] = backups;
    await flipByte(backupFolder(timeline, id) + data.parts[0].file);
    assert.equal((await prove(backups[1])).outcome, 'Failed');
    assert.match((await readBackup(source.store, timeline, id)).failure, /is damaged/);
  });
});
