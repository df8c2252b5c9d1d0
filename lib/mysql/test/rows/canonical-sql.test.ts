import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { canonicalQuery, canonicalTable } from '../../src/rows/canonical-sql.ts';
import { quoteName, toBytes } from '../../src/sql/names.ts';

const table = (body: string) =>
  canonicalTable(`CREATE TABLE \`t\` (\n${body}\n) ENGINE=InnoDB`, false);

test('the ways in which two series print one definition are equal', () => {
  for (const [old, current] of [
    ['`a` int(11) unsigned DEFAULT NULL', '`a` int unsigned'],
    [
      '`a` char(2) CHARACTER SET utf8',
      '`a` char(2) CHARACTER SET utf8mb3 COLLATE utf8mb3_general_ci',
    ],
    ["`a` binary(2) DEFAULT 'a\\''", '`a` binary(2) DEFAULT 0x6127'],
    ["`a` int AS (if(`b`,'x',2))", "`a` int AS (if((0 <> `b`),_utf8mb4'x',2))"],
    [
      'CONSTRAINT `f` FOREIGN KEY (`a`) REFERENCES `p` (`id`) ON DELETE NO ACTION',
      'CONSTRAINT `f` FOREIGN KEY (`a`) REFERENCES `p` (`id`)',
    ],
  ])
    assert.deepEqual(table(old), table(current));
});

test('a changed type, default, key or expression differs also across series', () => {
  for (const [before, after] of [
    ['`a` int NOT NULL', '`a` int'],
    ['`a` varchar(9)', '`a` varchar(10)'],
    ["`a` char(1) DEFAULT 'a'", "`a` char(1) DEFAULT 'A'"],
    ['KEY `k` (`a`,`b`)', 'KEY `k` (`b`,`a`)'],
    ['KEY `k` (`a`)', 'UNIQUE KEY `k` (`a`)'],
    ['`a` int AS ((`b` + 2))', '`a` int AS ((`b` - 2))'],
  ])
    assert.notDeepEqual(table(before), table(after));
  assert.notEqual(canonicalQuery('select sum(`a`)', true), canonicalQuery('select avg(`a`)', true));
});

test('a column of any name is found under that name', async () => {
  const names = fc.string({ unit: fc.constantFrom(...'`\'",()\\\n é#/*'), minLength: 1 });
  await fc.assert(
    fc.property(names, (name) => {
      const parts = table(toBytes(`${quoteName(name)} int,\nPRIMARY KEY (${quoteName(name)})`));
      assert.deepEqual([...parts.keys()], [`column ${name}`, 'index PRIMARY', 'partitions']);
    }),
    { seed: 27 },
  );
});
