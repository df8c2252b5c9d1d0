/** `exactHash` on real servers. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { exactHash } from '@radondb/mysql/rows';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { openSingleServer } from '../../support/mysql/single-server.ts';

/** Each pair prints alike inside a JSON document. */
const ALIKE = [
  ['19.99', '19.99e0'],
  ['5', '5.'],
  ['6', 'CAST(6 AS UNSIGNED)'],
  ["DATE'2026-04-01'", "'2026-04-01'"],
  ["TIMESTAMP'2026-04-01 03:00:00'", "'2026-04-01 03:00:00.000000'"],
  ["X'00ff'", "'base64:type15:AP8='"],
];
const DOCUMENTS = ALIKE.flatMap((pair) => [pair, pair.toReversed()]).flatMap(([a, b]) => [
  `JSON_EXTRACT(JSON_ARRAY(${a}), '$[0]')`,
  `JSON_ARRAY(${a}, ${b})`,
  `JSON_OBJECT('a', JSON_ARRAY(NULL, JSON_ARRAY(1, JSON_OBJECT('b', ${a}))))`,
]);

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  it(`tells apart values that print alike, on ${series}`, { skip }, async (t) => {
    const { sql, close } = await openSingleServer(installation);
    t.after(close);
    await sql("SET time_zone = 'Europe/Berlin'");
    for (const [type, values] of [
      ['json', [...DOCUMENTS, "'null'", 'NULL']],
      ['timestamp', ["'2021-10-31 00:30:00+00:00'", "'2021-10-31 01:30:00+00:00'", 'NULL']],
      ['text', ["'a'", "'A'", "'a '", "''", "'N'", 'NULL']],
      ['float', ['1.0000001', '1.0000002']],
    ]) {
      const table = `shop.of_${type}`;
      await sql(`CREATE TABLE ${table} (id SERIAL, node ${type})`);
      await sql(`INSERT INTO ${table} (node) VALUES (${values.join('), (')})`);
      const [a, b] = ['a', 'b'].map((alias) => exactHash([{ name: 'node', type }], alias));
      const equal = `SELECT a.id, b.id FROM ${table} a, ${table} b WHERE ${a} = ${b} ORDER BY 1`;
      assert.deepEqual(
        await sql(equal),
        values.map((_, at) => [at + 1, at + 1]),
        type,
      );
    }
  });
}
