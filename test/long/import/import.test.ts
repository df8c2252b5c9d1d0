/** `radondb import` against a real mysqld. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { eventually, findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { finish, openSingleServer, type SingleServer } from '../../support/mysql/single-server.ts';

const mysqld = await findRealMysqld();
const MAX_PACKET = 18 * 1024 * 1024;
const fixture = (name) =>
  readFileSync(new URL(`../../support/migration/dumps/${name}.sql`, import.meta.url));
const bytes = (text) => Buffer.from(text, 'latin1');
const NOTE = 'DEFINER=`root`@`localhost` ENGINE=MyISAM;\r\nDELIMITER //\n\\! ls';

describe('radondb import', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let server: SingleServer;
  before(async () => {
    server = await openSingleServer(mysqld.installation, [`max-allowed-packet=${MAX_PACKET}`]);
  });
  after(() => server?.close());

  const load = (content, ...options) => {
    const file = join(server.directory, 'dump.sql');
    writeFileSync(file, content);
    return server.radondb(['import', 'demo', file, ...options]);
  };
  const loaded = async (content, ...options) => {
    const result = await load(content, ...options);
    assert.equal(result.code, 0, result.err);
    return result;
  };
  const values = async (query) => (await server.sql(query)).flat();
  const tablesOf = (schema) =>
    values(`SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${schema}'`);

  async function assertStore(name, collation) {
    await server.sql('USE store');
    assert.deepEqual(
      await values(
        'SELECT name, town, note, HEX(photo), CAST(joined AS CHAR), flags + 0, initial FROM customer WHERE id = 0',
      ),
      [name, 'Köln', NOTE, '00FF275C0D0A1A22E4', '0000-00-00 00:00:00', 0b100100111, 'Z'],
    );
    assert.deepEqual(await values('SELECT COLLATION(name) FROM customer LIMIT 1'), [collation]);
    assert.deepEqual(await values('SELECT name, backslash() FROM big_spender'), [name, '\\']);
    await server.sql('CALL count_customers(@n)');
    await server.sql('INSERT INTO purchase VALUES (9, 1, 1, NULL)');
    assert.deepEqual(await values('SELECT message FROM audit'), ['opened', 'purchase; 9']);
    assert.deepEqual(await values("SELECT @n, `a'b` FROM `odd ``name;`"), [2, 7]);
    assert.deepEqual(
      await values('SELECT EVENT_NAME, STATUS, DEFINER FROM information_schema.EVENTS ORDER BY 1'),
      ['parked', 'DISABLED', 'app@%', 'purge_audit', 'ENABLED', 'app@%'],
    );
  }

  for (const [name, collation] of [
    ['mysqldump-5.7', 'utf8mb4_general_ci'],
    ['mariadb-dump-10.11', 'utf8mb4_general_ci'],
    ['mysqldump-8.0', 'utf8mb4_0900_ai_ci'],
    ['mysqldump-8.4', 'utf8mb4_0900_ai_ci'],
    ['mysqldump-9.7', 'utf8mb4_0900_ai_ci'],
  ])
    it(`loads the output of ${name}`, async () => {
      const { out, err } = await loaded(fixture(name), '--database', 'store', '--overwrite');
      assert.match(
        out,
        /4 tables, 2 views, 1 trigger, 2 functions, 1 procedure, 2 events and 6 rows/,
      );
      assert.match(out, /InnoDB.*MyISAM, MEMORY[\s\S]*definers.*root@localhost/);
      assert.equal(err, '');
      // mysqldump 5.7 defaults to utf8mb3, so the emoji is already missing from its output.
      await assertStore(name.endsWith('5.7') ? 'Zoë ?' : 'Zoë 🐬', collation);
    });

  it('loads gzip with CRLF and a byte order mark from standard input', async () => {
    const crlf = fixture('mysqldump-8.4').toString('latin1').replaceAll('\n', '\r\n');
    const args = ['import', 'demo', '-', '--database', 'store', '--overwrite'];
    const { code, err } = await server.radondb(args, gzipSync(bytes(`\xef\xbb\xbf${crlf}`)));
    assert.equal(code, 0, err);
    await assertStore('Zoë 🐬', 'utf8mb4_0900_ai_ci');
  });

  it('loads what the current mysqldump takes with the generated client file', async () => {
    await server.sql('DELETE FROM purchase WHERE id = 9');
    await server.sql('DELETE FROM audit WHERE id > 1');
    const options = ['--single-transaction', '--routines', '--events', '--databases', 'store'];
    const dump = await server.stock('mysqldump', options);
    assert.deepEqual([dump.code, dump.err], [0, '']);
    await server.sql('DROP DATABASE store');
    await loaded(dump.bytes);
    await assertStore('Zoë 🐬', 'utf8mb4_0900_ai_ci');
  });

  it("loads phpMyAdmin's format, also as UTF-16 over its own tables", async () => {
    const dump = fixture('phpmyadmin');
    await loaded(dump, '--database', 'blog');
    const utf16 = Buffer.from(`\ufeff${dump}`.replaceAll('\n', '\r\n'), 'utf16le');
    const { out } = await loaded(utf16, '--database', 'blog', '--overwrite');
    assert.match(out, /3 tables, 1 view, 1 trigger, 1 procedure and 4 rows into `blog`/);
    assert.deepEqual(await values('SELECT name, bio, HEX(avatar) FROM blog.author WHERE id = 1'), [
      'Zoë',
      "It's; me\r\n",
      '00FF27',
    ]);
    await server.sql("INSERT INTO blog.post (author_id, title) VALUES (1, ' Second ')");
    assert.deepEqual(await values('SELECT * FROM blog.titles'), ['First', 'Second']);
  });

  it('reads double-byte text and SQL modes as the server does', async () => {
    await loaded(
      bytes(`SET NAMES sjis; CREATE TABLE \`\x83\x60\` (a VARCHAR(9)) CHARSET utf8mb4;
        INSERT INTO \`\x83\x60\` VALUES ('\x95\x5c'), (';');
        SET sql_mode = CONCAT(@@sql_mode, ',NO_BACKSLASH_ESCAPES');
        INSERT INTO \`\x83\x60\` VALUES ('x\\'), ('\\');`),
      '--database',
      'modes',
    );
    assert.deepEqual(await values('SELECT a FROM modes.チ'), ['表', ';', 'x\\', '\\']);
  });

  it('changes nothing when it refuses a file', async () => {
    await server.sql('CREATE TABLE shop.kept (a INT PRIMARY KEY) SELECT 1 AS a');
    const start = 'CREATE TABLE fresh (a INT);\n';
    const replace = `${start}DROP TABLE IF EXISTS kept;\n`;
    for (const [content, options, message] of [
      [replace, [], /line 2: The table `shop`.`kept` already exists/],
      [`-- MySQL dump 10.13\n${replace}`, ['--overwrite'], /truncated/],
      [gzipSync(replace).subarray(0, -3), ['--overwrite'], /gzip data is truncated/],
      [`${start}\\! echo hello\n`, [], /line 2: .*never runs client commands/],
      [`${start}USE blog;`, ['--database', 'shop'], /line 2: .*aimed at the database `blog`/],
      [`${start}DO '${'x'.repeat(MAX_PACKET)}';`, [], /line 2: .*max_allowed_packet/],
    ]) {
      const { code, err } = await load(content, ...options);
      assert.equal(code, 1);
      assert.match(err, message);
      assert.match(err, /Nothing was loaded/);
    }
    assert.deepEqual(await tablesOf('shop'), ['kept']);
  });

  it('sends statements at the 16 MiB frame boundary and at the packet limit', async () => {
    const sized = (length) => `INSERT INTO t VALUES (LENGTH('${'x'.repeat(length - 33)}'));\n`;
    const lengths = [0xff_ff_ff - 5, 0xff_ff_ff - 3, 0xff_ff_ff - 1, MAX_PACKET - 4];
    await loaded(`CREATE TABLE t (a INT);${lengths.map(sized).join('')}`, '--database', 'big');
    assert.deepEqual(await values('SELECT a + 33 FROM big.t'), lengths);
  });

  it('names the line of an error and what was committed before it', async () => {
    const { code, err } = await load(
      'CREATE TABLE t (a INT PRIMARY KEY);\nINSERT INTO t VALUES (1), (2);\nBEGIN;\nINSERT INTO t VALUES (3);\nINSERT INTO t VALUES (1);\nCOMMIT;',
      '--database',
      'broken',
    );
    assert.equal(code, 1);
    assert.match(err, /line 5: MySQL error 1062.*\n.*line 4: 1 table and 2 rows into `broken`/);
    assert.deepEqual(await values('SELECT a FROM broken.t'), [1, 2]);
  });

  it('fails when MySQL would truncate a value or drop an open transaction', async () => {
    const cut = await load(
      "SET sql_mode = ''; CREATE TABLE a (a CHAR(1)); INSERT INTO a VALUES ('xy');",
    );
    assert.equal(cut.code, 1);
    assert.match(cut.err, /did not store a value as the dump has it/);
    const open = await load("SET autocommit = 0; UPDATE a SET a = 'z';");
    assert.equal(open.code, 1);
    assert.match(open.err, /without COMMIT/);
  });

  it('fails when mysqldump has replaced a member of an ENUM with "?"', async () => {
    const { code, err } = await load(
      "SET sql_mode = ''; CREATE TABLE vote (v ENUM('?', 'ok')); INSERT INTO vote VALUES ('👍');",
    );
    assert.equal(code, 1);
    assert.match(err, /did not store a value as the dump has it/);
  });

  it('does not advise --overwrite alone when rows went into a table that existed', async () => {
    await loaded('CREATE TABLE filled (a INT);');
    const { err } = await load('INSERT INTO filled VALUES (1);\nINSERT INTO filled VALUES (1, 2);');
    assert.match(err, /first remove the imported rows from `shop`\.`filled`/);
  });

  const SLOW = 'INSERT INTO t SELECT SLEEP(3);\nINSERT INTO t VALUES (2);\n';
  async function startSlow(database) {
    const child = server.start('import', 'demo', '-', '--database', database);
    const ended = finish(child);
    child.stdin.write(`${'-- Padding.\n'.repeat(30)}CREATE TABLE t (a INT);\n${SLOW}`);
    const sleeping = `SELECT ID FROM information_schema.PROCESSLIST WHERE DB = '${database}' AND STATE = 'User sleep'`;
    await eventually('the slow statement', async () => (await values(sleeping)).length > 0, 60_000);
    const [id] = await values(sleeping);
    return { child, ended, id };
  }

  it('completes the current statement after Ctrl-C, and runs no other', async () => {
    const { child, ended } = await startSlow('stopped');
    child.kill('SIGINT');
    const { code, err } = await ended;
    assert.equal(code, 130);
    assert.match(err, /interrupted.*\n.*line 32: 1 table and 1 row/);
    assert.deepEqual(await values('SELECT a FROM stopped.t'), [0]);
  });

  it('does not repeat a statement after the connection is lost', async () => {
    const { ended, id } = await startSlow('lost');
    await server.sql(`KILL ${id}`);
    const { code, err } = await ended;
    assert.equal(code, 1);
    assert.match(err, /line 32: The connection.*lost.*\n.*may or may not have been committed/);
    assert.deepEqual(await values('SELECT a FROM lost.t'), []);
  });

  it('completes although nobody reads its messages', async () => {
    const child = server.start('import', 'demo', '-', '--database', 'unread');
    child.stdout.destroy();
    child.stderr.destroy();
    child.stdin.end(`CREATE TABLE t (a INT);\n${SLOW.replace('3', '6')}`);
    assert.deepEqual(await once(child, 'exit'), [0, null]);
    assert.deepEqual(await values('SELECT a FROM unread.t'), [0, 2]);
  });
});
