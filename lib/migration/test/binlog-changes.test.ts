import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { cascadesOf } from '../src/load/cascades.ts';
import { keyValue } from '../src/load/key-values.ts';
import { tablesChangedBy } from '../src/load/logged-statement.ts';

const SEEDED = { seed: 38, numRuns: 200 };
const bytes = (text) => Buffer.from(text).toString('latin1');
const quoted = (name) => `\`${name.replaceAll('`', '``')}\``;
const anyName = fc.string({ unit: fc.constantFrom(...'aB1_$ `.,()é表'), minLength: 1 });

test('a statement changes no table, any table, or those that it names', () => {
  const orders = { schema: 'shop', name: 'orders' };
  for (const [statement, schema, expected] of [
    ['BEGIN', 'shop', 'none'],
    ["CREATE USER 'orders'", 'shop', 'none'],
    ['/* job */ OPTIMIZE TABLE orders', 'shop', 'none'],
    ['UPDATE other SET a = 1', 'shop', 'any'],
    ['SELECT `shop`.`f`()', '', 'any'],
    ['INSERT INTO mysql.rds_heartbeat2(id, value) values (1,2)', '', false],
    ['-- nightly\n/*!50000truncate ORDERS*/', 'shop', true],
    ['RENAME TABLE a.b TO shop . `orders`', 'other', true],
    ['TRUNCATE orders', 'other', false],
    ['TRUNCATE orders_cache', 'shop', false],
  ]) {
    const changes = tablesChangedBy(statement, schema);
    assert.equal(typeof changes === 'string' ? changes : changes(orders), expected, statement);
  }
});

test('DDL on a table of any name counts as a change of it', async () => {
  const property = fc.property(anyName, anyName, (schema, name) =>
    tablesChangedBy(bytes(`TRUNCATE ${quoted(schema)}.${quoted(name)}`), '')({ schema, name }),
  );
  await fc.assert(property, SEEDED);
});

test('a cascade is read from a definition with any names', async () => {
  const property = fc.property(
    anyName,
    anyName,
    fc.array(anyName, { minLength: 1 }),
    (schema, name, columns) => {
      const key = (action) =>
        `  CONSTRAINT \`c\` FOREIGN KEY (\`a\`) REFERENCES ${quoted(schema)}.${quoted(name)} (${columns.map(quoted).join(', ')})${action}`;
      const create = bytes([key(' ON DELETE RESTRICT'), key(' ON UPDATE SET NULL')].join(',\n'));
      const child = { schema: 's', name: 't', create };
      const parent = { schema, name };
      assert.deepEqual(cascadesOf(child), [
        { child, parent, columns, onDelete: false, onUpdate: true },
      ]);
    },
  );
  await fc.assert(property, SEEDED);
});

test('any bytes give a plain literal or a RangeError', async () => {
  const type = fc.constantFrom('int', 'char', 'binary', 'year', 'date', 'datetime', 'timestamp');
  const property = fc.property(type, fc.uint8Array({ maxLength: 12 }), (type, value) => {
    try {
      const column = { type, fullType: `${type}(4)`, charset: 'latin1' };
      assert.match(keyValue(column, Buffer.from(value)), /^(-?\d+|'[\d .:-]+'|_\w+ X'[\da-f]*')$/);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  });
  await fc.assert(property, SEEDED);
});
