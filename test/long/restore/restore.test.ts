/** Restores from a store on real servers. RADONDB_MYSQLD selects the series. */
import assert from 'node:assert/strict';
import { readFile, rename, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { subtractGtids } from '@radondb/api/gtid';
import {
  describeTimelines,
  readPlan,
  readTimeline,
  withRestoredData,
} from '@radondb/backup/restore';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { stageData } from '../../../agent/src/features/backup/restore/stage.ts';
import { verifyBackup } from '../../../lib/backup/src/job/verify.ts';
import { findStatements } from '../../../lib/backup/src/restore/find.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const identities = [await generateIdentity()];
const CASCADE = [
  'CREATE TABLE shop.basket (id INT PRIMARY KEY)',
  `CREATE TABLE shop.line (id INT PRIMARY KEY, basket INT,
    FOREIGN KEY (basket) REFERENCES shop.basket (id) ON DELETE CASCADE)`,
  'INSERT INTO shop.basket VALUES (1), (2)',
  'INSERT INTO shop.line VALUES (10, 1), (11, 1), (20, 2)',
];

describe('a restore', { skip: 'reason' in found ? found.reason : false }, () => {
  let [source, drop, beforeDrop, cascade] = Array.of();
  const planOf = (to) => readPlan(source.store, source.timeline, restorePointOf(to));
  const optionsOf = async (more = {}) => {
    const folder = join(await source.folder(), 'data');
    return { place: source.place, folder, identities, signal: NEVER, report: () => {}, ...more };
  };
  const ids = async (session, table) =>
    (await session.rows(`SELECT id FROM shop.${table} ORDER BY 1`)).map(({ id }) => id);
  const restore = async (to, work, more = {}) =>
    await withRestoredData(source.store, await planOf(to), await optionsOf(more), work);

  before(async () => {
    const recipients = [await identityToRecipient(identities[0])];
    source = await openBackedUpServer(found.installation, { recipients });
    const { write } = source;
    await write(
      'CREATE TABLE shop.t (id INT PRIMARY KEY, v LONGTEXT)',
      "CREATE TABLE shop.sparse (id INT PRIMARY KEY, v VARCHAR(4000)) COMPRESSION='zlib'",
      `INSERT INTO shop.sparse WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n
        WHERE i < 999) SELECT i, REPEAT('x', 4000) FROM n`,
      'FLUSH TABLES shop.sparse FOR EXPORT',
      'UNLOCK TABLES',
      "INSERT INTO shop.t VALUES (1, 'in the backup')",
    );
    await source.backUp('first');
    await write("SET gtid_next='AUTOMATIC:tagged'", "INSERT INTO shop.t VALUES (2, 'tagged')");
    await write(
      "XA START 'a'",
      "INSERT INTO shop.t VALUES (3, 'xa')",
      "XA END 'a'",
      "XA PREPARE 'a'",
    );
    await source.archive({ segmentBytes: 1 });
    await write('FLUSH NO_WRITE_TO_BINLOG BINARY LOGS', "XA COMMIT 'a'");
    await write('SET binlog_transaction_compression=ON', "INSERT INTO shop.t VALUES (4, 'zstd')");
    await write(
      "INSERT INTO shop.t VALUES (5, REPEAT('x', 20000000))",
      `CREATE USER web IDENTIFIED BY 'web' ATTRIBUTE '{"radondb": {"owner": "shop/web", "uid": "u"}}'`,
      'GRANT SELECT ON shop.* TO web',
      'GRANT SELECT ON mysql.func TO web',
      "ALTER USER radondb_agent@localhost IDENTIFIED BY 'changed' ACCOUNT LOCK",
      'CREATE EVENT shop.nightly ON SCHEDULE EVERY 1 DAY DO DO 1',
    );
    await write(
      "XA START 'b'",
      'INSERT INTO shop.sparse VALUES (0, 0)',
      "XA END 'b'",
      "XA PREPARE 'b'",
    );
    beforeDrop = await source.executed();
    drop = String(await write('DROP TABLE shop.t'));
    await write(...CASCADE);
    cascade = await write(
      'USE shop',
      'DELETE basket, line FROM basket STRAIGHT_JOIN line ON line.basket = basket.id WHERE basket.id = 1',
    );
    await write('INSERT INTO shop.basket VALUES (3)');
    await source.archive();
  });
  after(() => source?.sandbox.close());

  const find = async (match) => {
    const timeline = await readTimeline(source.store, source.timeline, restorePointOf({}));
    const query = { match, limit: 10 };
    return (await findStatements(source.store, timeline, query, { identities })).statements;
  };

  it('finds a statement, and does not show password hashes', async () => {
    assert.deepEqual(
      (await find('drop  table')).map(({ gtid }) => gtid),
      [drop],
    );
    assert.match((await find("CREATE USER 'web'"))[0].statement, /AS <secret>/);
  });

  it('stops before a GTID, and a member with other passwords starts on the data', async () => {
    const member = await source.sandbox.member('copy-0');
    const options = await optionsOf({
      namespace: 'other',
      credentials: source.sandbox.credentials,
    });
    const restored = await stageData(source.store, await planOf({ beforeGtid: drop }), options);
    assert.equal(restored.gtids, String(beforeDrop));
    assert.deepEqual([restored.preparedXa, restored.events], [["X'62',X'',1"], ['shop.nightly']]);
    const { size, blocks } = await stat(join(options.folder, 'shop/sparse.ibd'));
    assert.ok(blocks * 512 < size / 2, `${blocks * 512} of ${size} bytes are allocated`);
    await rename(options.folder, join(member.directory, 'mysql'));
    assert.equal(String((await member.server.scan()).binlog), restored.gtids);
    await member.server.start(NEVER);
    await member.server.sql.allowWrites();
    assert.equal(String((await member.server.sql.content()).executed), restored.gtids);
    await member.server.sql.write(
      { what: 'test', deadlineMs: 60_000, signal: NEVER },
      async (it) => {
        assert.deepEqual(await ids(it, 't'), [1, 2, 3, 4, 5]);
        const [{ mark }] = await it.rows(
          "SELECT User_attributes->'$.metadata.radondb' AS mark FROM mysql.user WHERE User = 'web'",
        );
        assert.deepEqual(mark, { owner: 'other/web' });
        // The binlog access is withdrawn.
        assert.deepEqual(await it.rows("SELECT Db FROM mysql.tables_priv WHERE User = 'web'"), []);
        const locked =
          "SELECT 1 FROM mysql.user WHERE User = 'radondb_agent' AND account_locked = 'Y'";
        assert.deepEqual(await it.rows(locked), []);
        await it.execute(`XA COMMIT ${restored.preparedXa[0]}`);
      },
    );
    await member.server.kill();
  });

  it('includes a transaction that committed exactly at the target time', async () => {
    const [{ time }] = await find('DROP TABLE');
    const { gtids } = await restore({ time }, async (server) => server);
    assert.equal(String(subtractGtids(gtids, beforeDrop)), drop);
  });

  it('names a transaction that no applier accepts, and passes it only on request', async () => {
    await assert.rejects(
      restore({}, async () => {}),
      (error) => {
        assert.equal(error.code, 'ReplayFailed');
        assert.match(
          error.message,
          new RegExp(`transaction ${cascade} \\(error 1032\\).*--ignore-conflicts`),
        );
        return true;
      },
    );
    const rows = await restore({}, ({ session }) => ids(session, 'basket'), {
      ignoreConflicts: true,
    });
    assert.deepEqual(rows, [2, 3]);
  });

  it('fails unless it ends with exactly the planned GTID set (B7)', async () => {
    const addGtid = async ({ session }) => {
      await session.execute("SET gtid_next='aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1'");
      for (const statement of ['BEGIN', 'COMMIT', "SET gtid_next='AUTOMATIC'"])
        await session.execute(statement);
    };
    await assert.rejects(restore({ end: 'backup' }, addGtid), /has the GTID set .* instead of/);
  });

  it('names a wrong key', async () => {
    const wrong = { identities: [await generateIdentity()] };
    await assert.rejects(
      restore({}, async () => {}, wrong),
      { code: 'KeyInvalid' },
    );
  });

  it('is part of a verification, which fails if the archive cannot be replayed', async () => {
    const keyDir = await source.folder();
    await writeFile(join(keyDir, 'identity'), identities[0]);
    const { backup } = await planOf({});
    const { outcome, message } = await verifyBackup(source.job, backup.id, { ...source, keyDir });
    assert.equal(outcome, 'ArchiveDamaged');
    assert.match(message, /cannot replay transaction/);
    const [{ recoverable, backups }] = await describeTimelines(source.store, source.timeline);
    const [{ time }] = await find('CREATE TABLE shop.line');
    assert.ok(Date.parse(recoverable[0].to) >= Date.parse(time), recoverable[0].to);
    assert.equal((await planOf({ time: recoverable[0].to })).warnings.length, 0);
    assert.match((await planOf({})).warnings[0], new RegExp(`failed at transaction ${cascade}`));
    assert.equal(backups[0].verification, 'NotVerified');
  });

  it('names an altered segment', async () => {
    const { spans } = await planOf({ beforeGtid: drop });
    const { key } = spans[0].segments.at(-1);
    const path = join(source.store.description, key);
    const bytes = await readFile(path);
    bytes[bytes.length - 20] ^= 1;
    await writeFile(path, bytes);
    await assert.rejects(
      restore({ beforeGtid: drop }, async () => {}),
      (error) => error.message.includes(key),
    );
  });
});
