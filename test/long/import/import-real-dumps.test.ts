/** `radondb import` with what mariadb-dump and phpMyAdmin write, into a primary with a replica. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { openMariadbSource } from '../../support/migration/mariadb-source.ts';
import mysql, { type Connection } from '../../support/mysql/mysql2.ts';
import { DEADLINE_MS, findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { openSingleServer, type SingleServer } from '../../support/mysql/single-server.ts';

const mysqld = await findRealMysqld();
const USE = { what: 'test', deadlineMs: DEADLINE_MS, signal: NEVER };
const GENERATE = 'sql_generate_invisible_primary_key';
const REQUIRE = 'sql_require_primary_key';
const BOTH = ['clinic', 'forum'];

describe('importing real dumps', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let server: SingleServer;
  let mariadb: Awaited<ReturnType<typeof openMariadbSource>>;
  let source: Connection;
  let primary: Connection;
  let replica: Connection;
  before(async () => {
    mariadb = await openMariadbSource();
    await mariadb.load(
      readFileSync(new URL('../../support/migration/dumps/mariadb-source.sql', import.meta.url)),
    );
    source = await mysql.createConnection({ host: '127.0.0.1', port: mariadb.port, user: 'root' });
    server = await openSingleServer(mysqld.installation, [], ['demo-1']);
    const { user, password } = server.credentials.agent;
    primary = await server.member.client(user, password);
    replica = await server.replicas[0].client(user, password);
  });
  after(async () => {
    source?.destroy();
    await mariadb?.close();
    await server?.close();
  });
  afterEach(async () => {
    await turnOn();
    for (const name of [...BOTH, 'copy', 'trial'])
      await server.sql(`DROP DATABASE IF EXISTS ${name}`);
  });

  async function turnOn(...settings) {
    for (const client of [primary, replica])
      for (const name of [GENERATE, REQUIRE])
        await client.query(`SET GLOBAL ${name} = ${settings.includes(name)}`);
  }
  const load = (content, ...options) => {
    const file = join(server.directory, 'dump.sql');
    writeFileSync(file, content);
    return server.radondb(['import', 'demo', file, ...options]);
  };
  const pipe = (content, ...options) =>
    server.radondb(['import', 'demo', '-', ...options], content);
  const succeeded = (result) => {
    assert.equal(result.code, 0, result.err);
    return result;
  };
  const values = async (query) => (await server.sql(query)).flat();
  const executed = async () => (await server.member.server.sql.content()).executed;
  const replicated = async () =>
    assert.ok(await server.replicas[0].server.sql.waitExecuted(await executed(), USE));

  /** The problems that the first pass lists, by line. It must write nothing. */
  async function refused(content, ...options) {
    const before = await executed();
    const { code, err } = await load(content, ...options);
    assert.equal(code, 1, err);
    assert.match(err, /Nothing was loaded/);
    assert.deepEqual(await executed(), before);
    return err;
  }

  /** Each table's columns, primary key and rows, and each view's rows. */
  async function contentOf(client) {
    const rows = async (sql) => (await client.query({ sql, rowsAsArray: true }))[0];
    await client.query("SET time_zone = '+00:00'");
    const columns = await rows(
      `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME), COLUMN_NAME, COLUMN_KEY = 'PRI', EXTRA LIKE '%auto_increment%'
        FROM information_schema.COLUMNS WHERE TABLE_SCHEMA IN ('clinic', 'forum') ORDER BY ORDINAL_POSITION`,
    );
    const content = {};
    for (const [table, own] of Map.groupBy(columns, ([name]) => name)) {
      const list = own.map(([, name]) => `HEX(CONCAT(\`${name}\`))`);
      content[table] = { columns: own, rows: (await rows(`SELECT ${list} FROM ${table}`)).sort() };
    }
    return content;
  }

  async function assertSameAsSource() {
    const expected = await contentOf(source);
    assert.equal(Object.keys(expected).length, 12);
    assert.deepEqual(await contentOf(primary), expected);
    await replicated();
    assert.deepEqual(await contentOf(replica), expected);
    await server.sql('USE clinic');
    await server.sql("INSERT INTO cat (owner_id, name) VALUES (1, 'Kit')");
    await server.sql('INSERT INTO empty_one VALUES ()');
    await server.sql('CALL count_cats(UPPER(token_of(1)), @n)');
    assert.deepEqual(
      await values(`SELECT @n, greeting('you'), (SELECT MAX(id) FROM cat), (SELECT id FROM empty_one),
        (SELECT message FROM audit WHERE id = 2)`),
      [2, 'Hello, you', 4, 50, 'cat; Kit'],
    );
    await assert.rejects(server.sql("UPDATE owner SET settings = '{'"), { errno: 3819 });
    await assert.rejects(server.sql("UPDATE dog SET owner_token = 'x'"), { errno: 1452 });
    await assert.rejects(server.sql('INSERT INTO dose VALUES (8, 1)'), { errno: 1452 });
  }

  const dump = (...options) => mariadb.dump('--routines', '--events', ...options);

  for (const options of [
    ['--databases', ...BOTH],
    ['--hex-blob', '--no-autocommit', '--databases', ...BOTH],
  ])
    it(`loads mariadb-dump ${options.join(' ')}, also over itself`, async () => {
      const content = await dump(...options);
      assert.match(String(content), /^\/\*M!999999\\- enable the sandbox mode/);
      const { out, err } = succeeded(await load(content));
      assert.doesNotMatch(err, /warning/);
      assert.match(
        out,
        /10 tables, 2 views, 1 trigger, 2 functions, 1 procedure, 1 event and 16 rows/,
      );
      assert.match(out, /Renamed constraints.* \(3\): named as dog_named, CONSTRAINT_1 as dog_C/);
      assert.match(out, /non-unique key.* \(1\): dose_ibfk_1/);
      assert.match(out, /UUID as CHAR\(36\)/);
      succeeded(await load(content, '--overwrite'));
      await assertSameAsSource();
      for (const table of ['cat', 'dog', 'owner'])
        await assert.rejects(server.sql(`UPDATE ${table} SET name = ''`), { errno: 3819 });
    });

  for (const settings of [[], [GENERATE], [REQUIRE], [GENERATE, REQUIRE]])
    for (const [how, run] of [
      ['a file', load],
      ['standard input', pipe],
    ])
      it(`loads phpMyAdmin's export from ${how} with [${settings}]`, async () => {
        await turnOn(...settings);
        const { err } = succeeded(await run(await mariadb.phpMyAdmin(BOTH)));
        assert.match(err, /phpMyAdmin has exported the table `clinic`.`cat` without its options/);
        assert.equal(err.match(/^warning/gm).length, 4, err);
        await assertSameAsSource();
      });

  it("loads phpMyAdmin's export of one database with IF NOT EXISTS and DROP", async () => {
    await turnOn(GENERATE);
    const form = { sql_if_not_exists: 'something', sql_drop_table: 'something' };
    for (const name of BOTH)
      succeeded(await load(await mariadb.phpMyAdmin(name, form), '--database', name));
    assert.deepEqual(await values('SELECT n FROM clinic.a_count'), [3]);
    assert.deepEqual(await values('SELECT title FROM forum.topic ORDER BY id'), ['Köln', 'b']);
  });

  it('lists everything that MySQL cannot hold, with its line, before it writes', async () => {
    const common = [
      [/^CREATE TABLE `invoice`/, /no sequences.*AUTO_INCREMENT/],
      [/^CREATE TABLE `lease`/, /no application-time periods.*DROP PERIOD/],
      [/^CREATE TABLE `positive`/, /`positive`.*3763.*ordinary column/],
      [/PROCEDURE `loop_it`/, /`loop_it`.*1064.*Rewrite the statement/],
      [/VIEW `pretty` +AS (select|SELECT) json/, /`pretty`.*no function JSON_DETAILED/, -2],
    ];
    for (const [content, own] of [
      [
        await dump('--all-databases'),
        [
          [/^CREATE SEQUENCE/, /no sequences/],
          [/^CREATE TABLE `price`/, /no system versioning.*DROP SYSTEM VERSIONING/],
          [/^CREATE TABLE `line`/, /`line`.*1075.*starts with the AUTO_INCREMENT column/],
          [/^CREATE TABLE `page`/, /`page`.*1170.*hash/],
        ],
      ],
      [
        await mariadb.phpMyAdmin([...BOTH, 'ledger']),
        [
          [/^ {2}MODIFY `n`/, /`line`.*1075/, -1],
          [/^ALTER TABLE `page`/, /`page`.*1170/],
        ],
      ],
    ]) {
      const problems = (await refused(content)).split('\n');
      const lines = String(content).split('\n');
      const expected = [...common, ...own];
      for (const [statement, message, offset = 0] of expected) {
        const line = lines.findIndex((it) => statement.test(it)) + 1;
        const at = lines[line - 1].startsWith('CREATE') ? line : line + offset;
        assert.match(
          problems.find((it) => message.test(it)) ?? '',
          new RegExp(`\\b${at}\\b`),
          `${message} in ${problems.join('\n')}`,
        );
      }
      assert.match(problems[0], own.length === 4 ? /has 8 problems/ : /has 7 problems/);
    }
  });

  it('stops at the first problem of standard input, and says what it has loaded', async () => {
    const { code, err } = await pipe(await dump('--databases', 'forum', 'ledger'));
    await server.sql('DROP DATABASE IF EXISTS ledger');
    assert.equal(code, 1);
    assert.match(err, /no sequences.*\nLoaded so far.*2 tables and 4 rows[\s\S]*Import a file/);
  });

  it('names the tables that never get the primary key that the cluster requires', async () => {
    const content = `CREATE TABLE keyless (a INT);
      CREATE TABLE late (a INT NOT NULL); INSERT INTO late VALUES (1); ALTER TABLE late ADD UNIQUE (a);
      CREATE TABLE counted (a INT AUTO_INCREMENT, KEY (a));`;
    await turnOn(REQUIRE);
    assert.match(
      await refused(content, '--database', 'trial'),
      /2 problems:\n.*line 1: .*`keyless` has no primary key.*\n.*line 3: .*`counted`.*3750/,
    );
    const fewer = content.replace(/.*counted.*/, '');
    const { code, err } = await pipe(fewer, '--database', 'trial');
    assert.equal(code, 1);
    assert.match(err, /line 1: .*`keyless` has no primary key/);
    await turnOn(GENERATE);
    assert.match(
      await refused(content, '--database', 'copy'),
      /error: line 3: .*4109.*Give the table/,
    );
    succeeded(await load(fewer, '--database', 'copy'));
    assert.deepEqual(await values('SELECT my_row_id, a FROM copy.late'), [1, 1]);
  });

  it('replaces the stand-in key with a key that the source had generated', async () => {
    await turnOn(GENERATE, REQUIRE);
    const id = 'my_row_id BIGINT UNSIGNED NOT NULL';
    const content = `CREATE TABLE t (${id} INVISIBLE, a INT); INSERT INTO t (my_row_id, a) VALUES (7, 1);
      ALTER TABLE t ADD PRIMARY KEY (my_row_id); ALTER TABLE t MODIFY ${id} AUTO_INCREMENT INVISIBLE;
      INSERT INTO t VALUES (2);`;
    succeeded(await load(content, '--database', 'trial'));
    await replicated();
    assert.deepEqual(await values('SELECT my_row_id, a FROM trial.t'), [7, 1, 8, 2]);
  });

  it('renames constraints whose names other tables have', async () => {
    const table = (name) =>
      `CREATE TABLE ${name} (id INT PRIMARY KEY, o INT, CONSTRAINT \`1\` FOREIGN KEY (o) REFERENCES owner (id));`;
    const content = `CREATE TABLE owner (id INT PRIMARY KEY); ${table('cat')} ${table('dog')}`;
    assert.match(succeeded(await load(content, '--database', 'trial')).out, /\(1\): 1 as dog_1/);
    succeeded(await pipe(table('eel'), '--database', 'trial'));
    succeeded(await load(content, '--database', 'trial', '--overwrite'));
    assert.deepEqual(
      await values(`SELECT CONSTRAINT_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS
        WHERE CONSTRAINT_SCHEMA = 'trial' ORDER BY TABLE_NAME`),
      ['1', 'dog_1', 'eel_1'],
    );
  });

  it('keeps a foreign key to a non-unique key through dump, import and the mysql client', async () => {
    const content = `CREATE TABLE stock (id INT PRIMARY KEY, code INT, KEY (code));
      CREATE TABLE item (id INT PRIMARY KEY, code INT, FOREIGN KEY (code) REFERENCES stock (code));`;
    assert.match(
      succeeded(await load(content, '--database', 'trial')).out,
      /non-unique.*item_ibfk_1/,
    );
    const { bytes } = succeeded(await server.radondb(['dump', 'demo', 'trial']));
    assert.match(succeeded(await load(bytes, '--database', 'copy')).out, /non-unique.*item_ibfk_1/);
    await server.sql('DROP DATABASE trial');
    succeeded(await server.stock('mysql', [], bytes));
    await replicated();
    for (const name of ['trial', 'copy'])
      await assert.rejects(server.sql(`INSERT INTO ${name}.item VALUES (1, 1)`), { errno: 1452 });
  });

  it('does not judge ALTER TABLE by a definition that another statement has changed', async () => {
    const counted = (name) => `ALTER TABLE ${name} MODIFY id INT AUTO_INCREMENT;`;
    const content = `CREATE TABLE a (id INT NOT NULL); CREATE UNIQUE INDEX i ON a (id); ${counted('a')}
      CREATE TABLE b (t CHAR(9), KEY t (t)); DROP INDEX t ON b; ALTER TABLE b MODIFY t TEXT;
      CREATE TABLE c (id INT); PREPARE s FROM 'ALTER TABLE c ADD KEY (id)'; EXECUTE s; ${counted('c')}
      CREATE TABLE d (id INT KEY); CREATE TABLE IF NOT EXISTS d (id INT); ${counted('d')}`;
    assert.match(succeeded(await load(`USE trial; ${content}`)).out, /into `trial`/);
  });

  it("tries a definition in the dump's time zone, and loads in the session's until then", async (t) => {
    await primary.query("SET GLOBAL time_zone = '+08:00'");
    t.after(() => primary.query('SET GLOBAL time_zone = DEFAULT'));
    const content = `USE trial; CREATE TABLE z (zone CHAR(6)); INSERT INTO z VALUES (@@time_zone);
      /*!40103 SET TIME_ZONE='+00:00' */;
      CREATE TABLE t (a TIMESTAMP NOT NULL DEFAULT '1970-01-01 00:00:01') DEFAULT CHARSET=utf8mb4;`;
    succeeded(await load(content));
    assert.deepEqual(await values('SELECT zone FROM trial.z'), ['+08:00']);
  });

  it('runs each statement between two custom delimiters, also after one that it skips', async () => {
    const content = `USE trial; CREATE TABLE t (id INT PRIMARY KEY);
      DELIMITER $$
      LOCK TABLES t WRITE; INSERT INTO t VALUES (1); $$
      DROP PROCEDURE IF EXISTS p;
      CREATE PROCEDURE p() BEGIN DO 1; INSERT INTO t VALUES (2); END$$
      DELIMITER ;
      CALL p();`;
    succeeded(await load(content));
    assert.deepEqual(await values('SELECT id FROM trial.t ORDER BY 1'), [1, 2]);
    const hidden = 'USE trial;\nDELIMITER $$\nDO 1;\n\nDROP TABLE t$$';
    assert.match(await refused(hidden), /line 5: The table `trial`.`t` already exists/);
  });

  it('drops encryption only with --allow-unencrypted', async () => {
    const content = `CREATE DATABASE trial /*!80016 DEFAULT ENCRYPTION='Y' */; USE trial;
      CREATE TABLE card (id INT PRIMARY KEY) ENGINE=InnoDB ENCRYPTION='Y';
      CREATE TABLE pin (id INT PRIMARY KEY) ENGINE=InnoDB \`ENCRYPTED\`=YES \`ENCRYPTION_KEY_ID\`=2;`;
    assert.match(
      await refused(content),
      /3 problems:(\n.*line \d: .* is encrypted.*--allow-unencrypted.*){3}/,
    );
    assert.match((await pipe(content)).err, /is encrypted.*\nNothing was loaded/);
    const { out } = succeeded(await load(content, '--allow-unencrypted'));
    assert.match(out, /Removed encryption \(3\): database `trial`, table `trial`.`card`, table/);
  });
});
