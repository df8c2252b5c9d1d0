/** A dump with its import, and a database restore, give an equal copy or name the object. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { openTransfer } from '../../support/backup/table-transfer.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { ODD_SCHEMAS, stateOf, ZONED } from '../../support/workloads/odd-schemas.ts';

const mysqld = await findRealMysqld();

describe('a logical copy', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let servers: Awaited<ReturnType<typeof openTransfer>>;
  before(async () => {
    servers = await openTransfer(mysqld.installation, mysqld.installation);
  });
  after(() => servers?.close());

  const setGlobal = async (setting: string) => {
    for (const server of [servers.scratch, servers.live, servers.replica])
      await server(`SET GLOBAL ${setting}`);
  };
  const create = async (schema: string, statements: string[]) => {
    await servers.both(`DROP DATABASE IF EXISTS \`${schema}\``);
    const session = await servers.source.member.client('app', servers.source.login.password);
    const start = [`CREATE DATABASE \`${schema}\``, `USE \`${schema}\``, "SET sql_mode = ''"];
    for (const sql of [...start, ...statements]) await session.query(sql);
    await session.end();
  };
  /** Leaves the replica's applier in another time zone. */
  const empty = (schema: string) =>
    servers.live(
      `DROP DATABASE IF EXISTS \`${schema}\``,
      "SET time_zone = '-11:00'",
      'UPDATE radondb.epoch SET written_at = NOW(6)',
    );
  const assertEqual = async (schema: string) => {
    const read = (server) => server.session((rows) => stateOf(rows, schema));
    const expected = await read(servers.scratch);
    assert.deepEqual(await read(servers.live), expected);
    await servers.replicated();
    assert.deepEqual(await read(servers.replica), expected, 'on the replica');
  };
  const dump = async (schema: string) => {
    const dumped = await servers.source.radondb(['dump', 'demo', schema]);
    assert.equal(dumped.code, 0, dumped.err);
    return dumped;
  };
  const load = (input: Buffer | string) => servers.target.radondb(['import', 'demo', '-'], input);
  const assertLoads = async (input: Buffer | string) => {
    const { code, err } = await load(input);
    assert.equal(code, 0, err);
    // MySQL warns of the error value of an ENUM, and stores it.
    assert.equal(err.replaceAll(/.* 1265: .*\n/g, ''), '');
  };
  const PATHS = {
    'dump and import': async (schema) => await assertLoads((await dump(schema)).bytes),
    'a database restore': async (database) =>
      assert.doesNotMatch(await servers.restore({ database }), / misses |not be checked/),
  };
  const mysqldump =
    (...options: string[]) =>
    async (schema) => {
      const { bytes } = await servers.source.stock('mysqldump', [...options, '-B', schema]);
      await assertLoads(bytes);
    };

  for (const [path, copy] of Object.entries(PATHS))
    for (const [schema, statements] of Object.entries(ODD_SCHEMAS))
      it(`by ${path} keeps ${schema}`, async () => {
        await create(schema, statements);
        await copy(schema);
        await assertEqual(schema);
      });

  for (const zone of ['+08:00', 'Europe/Berlin'])
    for (const [path, copy] of Object.entries({
      ...PATHS,
      mysqldump: mysqldump(),
      'mysqldump with a transaction for each table': mysqldump('--no-autocommit', '--skip-opt'),
    }))
      it(`by ${path} keeps what is computed in ${zone}`, async (t) => {
        await setGlobal(`time_zone = '${zone}'`);
        t.after(() => setGlobal('time_zone = DEFAULT'));
        await create('zoned', ZONED);
        await empty('zoned');
        await copy('zoned');
        await assertEqual('zoned');
      });

  it('computes in the zone of the server what phpMyAdmin adds after the rows', async (t) => {
    await setGlobal("time_zone = '+08:00'");
    t.after(() => setGlobal('time_zone = DEFAULT'));
    const script = (zone: string, at: string) => [
      'CREATE TABLE other (n INT)',
      'CREATE TABLE t (id INT NOT NULL, at TIMESTAMP NULL, day DATE AS (DATE(at)), h INT AS (HOUR(at)) STORED)',
      `SET time_zone = ${zone}, autocommit = 0`,
      'INSERT INTO other VALUES (1)',
      `INSERT INTO t (id, at) VALUES (1, NULL), (2, '${at}')`,
      'ALTER TABLE t ADD PRIMARY KEY (id), ADD KEY (day)',
      'ALTER TABLE t MODIFY id INT NOT NULL AUTO_INCREMENT',
      'CREATE INDEX late ON t ((DAY(at)))',
    ];
    await create('late', script('DEFAULT', '2024-03-01 02:00:00'));
    await empty('late');
    await assertLoads(
      `-- phpMyAdmin SQL Dump\nUSE late; ${script("'+00:00'", '2024-02-29 18:00:00').join(';')};`,
    );
    await assertEqual('late');
    const { err } = await load(
      "USE late; SET time_zone = '+00:00'; INSERT INTO t (at) VALUES (FROM_UNIXTIME(1));",
    );
    assert.match(err, /This statement computes the column `day` .* of `t` in UTC/);
  });

  it("leaves a script's dates and transactions as they are", async (t) => {
    await setGlobal("time_zone = '-05:00'");
    t.after(() => setGlobal('time_zone = DEFAULT'));
    const at = "'2024-03-01 02:00:00'";
    const script = [
      "SET time_zone = '+00:00'",
      'CREATE TABLE plain (id INT PRIMARY KEY, at TIMESTAMP NULL)',
      'CREATE TABLE checked (id INT PRIMARY KEY, at TIMESTAMP NULL, CHECK (YEAR(at) > 2000))',
      'CREATE TABLE changed (id INT PRIMARY KEY, at TIMESTAMP NULL, twice INT AS (id * 2))',
      ...['plain', 'checked', 'changed'].map(
        (it) => `INSERT INTO ${it} (id, at) VALUES (1, ${at})`,
      ),
      ...['plain', 'changed'].map((it) => `ALTER TABLE ${it} MODIFY at DATETIME`),
      `INSERT INTO checked VALUES (1, ${at}) ON DUPLICATE KEY UPDATE at = '2024-03-02 02:00:00'`,
      'START TRANSACTION',
      'DELETE FROM checked',
      'INSERT INTO checked VALUES (2, NULL)',
      'ROLLBACK',
    ];
    await create('script', script);
    await empty('script');
    const { code, err } = await load(`USE script; ${script.join(';')};`);
    assert.equal(code, 0, err);
    await assertEqual('script');
  });

  it('computes in the SQL mode of the server', async (t) => {
    await setGlobal("sql_mode = 'TIME_TRUNCATE_FRACTIONAL'");
    t.after(() => setGlobal('sql_mode = DEFAULT'));
    for (const copy of Object.values(PATHS)) {
      await create('modes', [
        'SET sql_mode = DEFAULT',
        'CREATE TABLE t (a TIME(3), v TIME AS (a), s TIME AS (a) STORED, KEY (v))',
        "INSERT INTO t (a) VALUES ('10:00:00.9')",
      ]);
      await copy('modes');
      await assertEqual('modes');
    }
  });

  it('still stops at a value that changes in a table with expressions', async () => {
    const { code, err } = await load(`SET sql_mode = '';
      CREATE TABLE cut (s VARCHAR(2), n INT AS (s + 0) STORED);
      INSERT INTO cut (s) VALUES ('x'), ('long');`);
    assert.equal(code, 1);
    assert.match(err, /did not store a value .*column 's' at row 2/);
  });

  it('names an index that misses rows after a restore', async () => {
    await create('foreign_zone', [
      'CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP, h INT AS (HOUR(at)) STORED, day DATE AS (DATE(at)), KEY by_day (day), KEY by_hour ((HOUR(at))), KEY fine ((id + 1)))',
      "SET time_zone = '+08:00'",
      "INSERT INTO t (id, at) VALUES (1, '2024-03-01 02:00'), (2, '2024-03-01 14:00')",
    ]);
    const warnings = await servers.restore({ database: 'foreign_zone' });
    assert.match(warnings, /index `by_day` of `foreign_zone`.`t` misses 1 row /);
    assert.match(warnings, /index `by_hour` of `foreign_zone`.`t` misses 2 rows /);
    assert.doesNotMatch(warnings, /`fine`/);
  });

  it('names a library, which it does not copy', async (t) => {
    const [[isKnown]] = await servers.live('SELECT 0 /*!90200 + 1 */');
    if (isKnown === '0') return t.skip('optional: this MySQL has no libraries');
    await create('scripts', ['CREATE LIBRARY l LANGUAGE JAVASCRIPT AS $$ export let n = 1; $$']);
    const warning = /The library `scripts`.`l` is not copied/;
    assert.match((await dump('scripts')).err, warning);
    assert.match(await servers.restore({ database: 'scripts' }), warning);
  });

  it('says how to load a table that needs innodb_strict_mode off', async (t) => {
    const columns = Array.from({ length: 60 }, (_, at) => `c${at} CHAR(200)`);
    await create('wide', []);
    await servers.scratch(
      'SET innodb_strict_mode = 0',
      `CREATE TABLE wide.t (${columns}) CHARSET latin1`,
    );
    const { bytes } = await dump('wide');
    const advice = /`wide`.`t`.*innodb_strict_mode: "OFF"/;
    await assert.rejects(servers.restore({ database: 'wide' }), advice);
    assert.match((await load(bytes)).err, advice);
    await setGlobal('innodb_strict_mode = 0');
    t.after(() => setGlobal('innodb_strict_mode = 1'));
    await servers.replica('STOP REPLICA SQL_THREAD', 'START REPLICA SQL_THREAD');
    assert.equal((await load(bytes)).code, 0);
    await assertEqual('wide');
  });

  it('names each object that cannot be equal, and loads the others', async () => {
    await create('partly', [
      'CREATE TABLE a (at TIMESTAMP, day DATE AS (DATE(at)) STORED)',
      "SET time_zone = '+08:00'",
      "INSERT INTO a (at) VALUES ('2024-03-01 02:00')",
      'CREATE TABLE b (n INT, gone INT)',
      'CREATE TRIGGER stale BEFORE INSERT ON b FOR EACH ROW SET NEW.gone = 1',
      'ALTER TABLE b DROP gone',
      'CREATE TABLE c (at TIMESTAMP CHECK (HOUR(at) = 2))',
      "INSERT INTO c VALUES ('2024-03-01 02:00')",
      'CREATE TABLE z SELECT 7 AS n',
      'CREATE FUNCTION f() RETURNS INT RETURN 1',
      'CREATE VIEW calls AS SELECT f()',
      'CREATE VIEW above AS SELECT 1 FROM calls',
      'DROP FUNCTION f',
      'CREATE FUNCTION g(n INT) RETURNS INT RETURN n',
      'CREATE VIEW passes AS SELECT g(1)',
      'DROP FUNCTION g',
      'CREATE FUNCTION g() RETURNS INT RETURN 1',
      'CREATE DATABASE elsewhere',
      'CREATE TABLE elsewhere.t (n INT)',
      'CREATE VIEW far AS SELECT n FROM elsewhere.t WHERE n IN (SELECT n FROM elsewhere.t) IS FALSE',
      'DROP DATABASE elsewhere',
      'CREATE TABLE y (i INT)',
      // MySQL stores the ORDER BY with a table name, which it then refuses.
      'CREATE VIEW sorted AS SELECT n FROM z WHERE n = (SELECT 1 UNION SELECT i FROM y ORDER BY n)',
      // MySQL stores the body without the comment's markers, and so without a space.
      'CREATE TRIGGER garbled BEFORE DELETE ON b FOR EACH ROW INSERT/*!INTO*/ z VALUES (1)',
    ]);
    const dumped = await dump('partly');
    assert.match(
      dumped.err,
      /`above` is invalid.*`calls` is invalid|`calls` is inv.*`above` is inv/s,
    );
    assert.match(dumped.err, /`far` is invalid/);
    assert.match(dumped.err, /`passes` is invalid/);
    assert.match(dumped.err, /`sorted` is invalid/);
    const file = join(servers.target.directory, 'partly.sql');
    await writeFile(file, dumped.bytes);
    const { code, err } = await servers.target.radondb(['import', 'demo', file]);
    assert.equal(code, 1);
    assert.match(err, /trigger `partly`.`garbled`: MySQL error 1064/);
    assert.match(err, /table `partly`.`a`: .* other values for `day`/);
    assert.match(err, /table `partly`.`c`: MySQL error 3819/);
    assert.match(err, /trigger `partly`.`stale`: .*Unknown column 'gone'/);
    assert.deepEqual(await servers.live('SELECT * FROM partly.z'), [['7']]);
    await servers.live("SET time_zone = '+08:00'", /ALTER TABLE.*/.exec(err)[0]);
    await servers.replicated();
    for (const server of [servers.live, servers.replica])
      assert.deepEqual(await server('SELECT day FROM partly.a'), [['2024-03-01']]);
  });
});
