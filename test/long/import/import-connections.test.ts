/** The further connections of an import, against a real mysqld. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { connectToPrimary } from '../../../cli/src/transfer/connection.ts';
import { Definers } from '../../../lib/transfer/src/import/definers.ts';
import { describeFailure } from '../../../lib/transfer/src/import/explain.ts';
import { Importer } from '../../../lib/transfer/src/import/importer.ts';
import { eventually, findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { openSingleServer, type SingleServer } from '../../support/mysql/single-server.ts';

const found = await findRealMysqld();
const dump = (tool: string, ...lines: string[]): string =>
  `-- ${tool}\nSET foreign_key_checks = 0;\n${lines.join('\n')}\n-- Dump completed\n`;
const numbers = (count: number): string =>
  `WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < ${count})`;

const SHOP = [
  'USE shop',
  'CREATE TABLE m (id INT AUTO_INCREMENT PRIMARY KEY, z INT, up INT, FOREIGN KEY (up) REFERENCES m (id))',
  'CREATE TABLE a (id INT PRIMARY KEY, m INT, body BLOB, FOREIGN KEY (m) REFERENCES m (id) ON DELETE CASCADE)',
  'CREATE TABLE z (id INT PRIMARY KEY, m INT, code CHAR(32) UNIQUE, note TEXT, FOREIGN KEY (m) REFERENCES m (id))',
  'ALTER TABLE m ADD FOREIGN KEY (z) REFERENCES z (id)',
  'CREATE TABLE `küche` (town VARCHAR(20), at TIMESTAMP NULL, FULLTEXT (town)) CHARSET latin1',
  'CREATE TABLE empty_one (id INT PRIMARY KEY)',
  'CREATE TABLE checked (id INT PRIMARY KEY CHECK (id > 0), twice INT AS (2 * id) STORED)',
  'CREATE TABLE parts (id INT PRIMARY KEY, doc JSON) PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9), PARTITION q VALUES LESS THAN MAXVALUE)',
  `INSERT INTO m ${numbers(40)} SELECT i, NULL, NULLIF(i - 1, 0) FROM n`,
  `INSERT INTO a ${numbers(40)} SELECT i, i, REPEAT(UNHEX(SHA2(i, 512)), 200) FROM n`,
  `INSERT INTO z ${numbers(40)} SELECT i, i, LEFT(SHA2(i, 256), 32), REPEAT('it''s (é);\n', 2000) FROM n`,
  'UPDATE m SET z = 41 - id',
  "INSERT INTO `küche` VALUES ('Köln', '2026-03-29 01:30:00'), ('Köln', NULL), ('Köln', NULL)",
  'INSERT INTO checked (id) VALUES (1), (2)',
  `INSERT INTO parts ${numbers(20)} SELECT i, JSON_OBJECT('n', i, 's', '"\\\\') FROM n`,
  'CREATE TRIGGER marks BEFORE INSERT ON a FOR EACH ROW SET NEW.body = NULL',
  'CREATE VIEW joined AS SELECT a.id, z.code FROM a JOIN z USING (m)',
];

describe('the further connections of an import', {
  skip: 'reason' in found && found.reason,
}, () => {
  let server: SingleServer;
  const values = async (sql: string) => (await server.sql(sql)).flat();
  /** Resolves to what the command would print. */
  async function load(text: string | Buffer, schema: string): Promise<string> {
    await using main = await connectToPrimary(server.login);
    const closed = new AbortController();
    const bytes = Buffer.from(text);
    const importer = new Importer(
      main,
      () => connectToPrimary(server.login, closed.signal),
      new Definers(main, async () => 'another account'),
      { size: bytes.length, open: () => Readable.from([bytes]) },
      NEVER,
    );
    const result = await importer
      .run({ defaultSchema: schema, isConfined: true, overwrite: true })
      .then(
        () => `Imported ${importer.report.loaded()}.`,
        (error) => describeFailure(importer, error, false),
      );
    closed.abort();
    return [...importer.report.warningLines(), result].join('\n');
  }
  async function mysqldump(...options: string[]): Promise<Buffer> {
    const { code, bytes, err } = await server.stock('mysqldump', options);
    assert.equal(code, 0, err);
    return bytes;
  }
  const contents = async () =>
    String(await mysqldump('--compact', '--hex-blob', 'shop')).replaceAll(
      /^\/\*!\d+ SET .*\n/gm,
      '',
    );

  before(async () => {
    // A wait for a metadata lock then fails instead of lasting a year.
    server = await openSingleServer(found.installation, ['lock-wait-timeout=10', 'wait-timeout=2']);
    await server.sql('SET wait_timeout = 3600');
  });
  after(() => server?.close());

  it('loads the output of mysqldump with its usual options, also over itself', async () => {
    for (const sql of SHOP) await server.sql(sql);
    const expected = await contents();
    for (const options of [
      [],
      ['--no-autocommit', '--skip-extended-insert'],
      ['--skip-extended-insert', '--replace', '--databases'],
      ['--insert-ignore', '--complete-insert', '--hex-blob', '--net-buffer-length=65536'],
      ['--default-character-set=latin1', '--hex-blob', '--skip-add-drop-table'],
      ['--add-drop-database', '--skip-tz-utc', '--skip-quote-names', '--databases'],
    ]) {
      const bytes = await mysqldump(...options, 'shop');
      await server.sql('DROP DATABASE shop');
      for (const run of ['first', 'second']) {
        const said = `The ${run} import with ${options}`;
        assert.match(await load(bytes, 'shop'), /^Imported 7 tables, .* 145 rows/, said);
        assert.ok((await contents()) === expected, said);
      }
    }
  });

  it('releases a table of "radondb dump" whose first rows have failed', async () => {
    const text = dump(
      'RadonDB MySQL dump',
      'CREATE TABLE t (a INT PRIMARY KEY);',
      'INSERT INTO t VALUES (1), (1);',
      'CREATE TABLE child (a INT PRIMARY KEY, FOREIGN KEY (a) REFERENCES t (a));',
      'INSERT INTO child VALUES (1);',
      'CREATE TRIGGER marks BEFORE INSERT ON t FOR EACH ROW SET NEW.a = 2;',
    );
    assert.match(
      await load(text, 'own'),
      /line 4: .*1062.*\nEverything else was loaded. In all: 2 tables, 1 trigger and 1 row /,
    );
  });

  it('does not depend on connections that were idle during a long statement', async (t) => {
    await server.sql("DO GET_LOCK('gate', 0)");
    const loading = load(
      dump(
        'MySQL dump 10.13',
        'CREATE TABLE early (a INT PRIMARY KEY);',
        "DO GET_LOCK('gate', 300);",
        'CREATE TABLE late (a INT PRIMARY KEY);',
        'INSERT INTO late VALUES (1);',
      ),
      'idle',
    );
    const sessions = (where: string) =>
      values(`SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'app' AND ${where}`);
    await eventually('the long statement', async () => (await sessions("STATE = 'User lock'"))[0]);
    // A load balancer in front of the Kubernetes API closes idle connections too.
    for (const id of await sessions("COMMAND = 'Sleep'")) await server.sql(`KILL ${id}`);
    const now = performance.now.bind(performance);
    t.mock.method(performance, 'now', () => now() + 60_000);
    await server.sql("DO RELEASE_LOCK('gate')");
    assert.equal(await loading, 'Imported 2 tables and 1 row into `idle`.');
  });

  it('uses one connection if the account may not open more', async () => {
    await server.member.server.sql.rows('test', 'ALTER USER app WITH MAX_USER_CONNECTIONS 3');
    const tables = ['CREATE TABLE t (a INT PRIMARY KEY);', 'INSERT INTO t VALUES (1);'];
    assert.match(
      await load(dump('MySQL dump 10.13', ...tables), 'limited'),
      /uses one connection.*max_user_connections.*\nImported 1 table and 1 row/,
    );
  });
});
