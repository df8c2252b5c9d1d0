/** The sections of a table have each row exactly once, whatever its key is. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fingerprintData, openReader, readTables, withSessions } from '@radondb/mysql/rows';
import { RowHash } from '../../../lib/mysql/src/rows/row-hash.ts';
import { divideTable } from '../../../lib/mysql/src/rows/table-sections.ts';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';

const found = await findRealMysqld();
const seed = testSeed();
const ROWS = 500;
const digest = `SHA2(CONCAT(${seed}, ' ', i), 256)`;
/** The type of the first key column, its values, and whether the table can be divided. */
const KEYS = [
  ['BIGINT', 'i - 200', true],
  ['BIGINT UNSIGNED', '18446744073709551615 - i * 1000000', true],
  ['INT', 'i % 9', true],
  ['DECIMAL(40, 5)', 'i * i / 7', true],
  ['BINARY(16)', `UNHEX(LEFT(${digest}, 32))`, true],
  ['CHAR(36)', `LEFT(${digest}, 36)`, true],
  ['VARCHAR(20) CHARSET latin1', `LEFT(TO_BASE64(UNHEX(${digest})), 9)`, true],
  ['VARCHAR(20)', `CONCAT(ELT(1 + i % 5, 'é', 'Z', 'a', '', '語'), LEFT(${digest}, i % 4))`, null],
  ['VARCHAR(20) CHARSET utf16', `LEFT(${digest}, 9)`, null],
  ['DATETIME', "'2020-01-01' + INTERVAL i DAY", false],
];
/** Each row of the product must get its own hash, although many look alike when they are joined. */
const LOOKALIKES = [
  ['VARCHAR(9) COLLATE utf8mb4_general_ci', "NULL, '', 'N', '-1', ',', '0,', 'é', 'É', 'e', '語'"],
  ['VARCHAR(9) CHARSET latin1', "NULL, '', ' ', '-1', ',', 'é'"],
  ['CHAR(9) CHARSET utf16', "NULL, '', '語', '誤'"],
  ['BIGINT UNSIGNED', 'NULL, 0, 18446744073709551614, 18446744073709551615'],
  ['DECIMAL(65, 30)', 'NULL, 1, 1.000000000000000000000000000001'],
  ['TIMESTAMP(6)', "NULL, '2020-01-01', '2020-01-01 00:00:00.000001'"],
  ['VARCHAR(9) COLLATE utf8mb4_bin', "NULL, 'a'"],
].map(([type, values]) => ({ type, values: values.split(', ') }));

test('the sections of a table', { skip: found.reason ?? false }, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const [member] = await sandbox.cluster(['demo-0']);
  const write = (...statements) =>
    member.server.sql.write({ what: 'test', deadlineMs: 300_000, signal: NEVER }, async (it) => {
      for (const statement of statements) await it.execute(statement);
    });
  for (const [index, [type, value]] of KEYS.entries())
    await write(
      `CREATE TABLE shop.t${index} (a ${type}, b INT, twice INT AS (2 * b), PRIMARY KEY (a, b), KEY (twice))
       STATS_AUTO_RECALC = 0`,
      `INSERT INTO shop.t${index} (a, b)
       WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS}) SELECT ${value}, i FROM n`,
    );
  await write("CREATE USER reader IDENTIFIED BY 'reader'", 'GRANT ALL ON shop.* TO reader');
  const { host, port } = member.source;
  const login = { host, port, user: 'reader', password: 'reader', tls: { mode: 'Required' } };

  await withSessions(NEVER, async (signal) => {
    const readers = await Promise.all([1, 2, 3].map(() => openReader(login, signal)));
    const [reader] = readers;
    const read = (journal = new Map()) =>
      fingerprintData(readers, 0, () => {}, { journal, side: '' });
    const whole = await read();
    assert.equal(whole.rows, ROWS * KEYS.length);

    // With these statistics, each table seems to have 160 MB.
    await write(
      `UPDATE mysql.innodb_table_stats SET n_rows = ${ROWS}, clustered_index_size = 10000 WHERE database_name = 'shop'`,
      `FLUSH TABLES ${KEYS.map((_, index) => `shop.t${index}`)}`,
    );
    for (const [index, table] of (await readTables(reader)).entries()) {
      const sections = await divideTable(reader, table);
      const [type, , isDivided] = KEYS[index];
      if (isDivided !== null) assert.equal(sections.length > 2, isDivided, type);
    }
    const journal = new Map();
    assert.deepEqual(await read(journal), whole);

    const half = new Map([...journal].filter((_, index) => index % 2 === 0));
    assert.deepEqual(await read(half), whole);
    await write('DELETE FROM shop.t0 WHERE b = 250');
    assert.deepEqual(await read(journal), whole, 'a finished section is not read again');
    assert.equal((await read()).rows, whole.rows - 1);

    const lists = LOOKALIKES.map(
      ({ values }, at) => `(VALUES ${values.map((it) => `ROW(${it})`)}) v${at}`,
    );
    await write(
      `CREATE TABLE shop.alike (${LOOKALIKES.map(({ type }, at) => `c${at} ${type}`)})`,
      `INSERT INTO shop.alike SELECT * FROM ${lists}`,
    );
    const alike = (await readTables(reader)).find(({ name }) => name === 'alike');
    const query = new RowHash(alike, { hasMysql57: false }).total('shop.alike');
    const distinct = await reader.value(query.replace('COUNT(*), SUM(', 'COUNT(DISTINCT '));
    assert.equal(
      Number(distinct),
      LOOKALIKES.reduce((count, { values }) => count * values.length, 1),
    );
  });
});
