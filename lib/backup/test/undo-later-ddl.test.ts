import assert from 'node:assert/strict';
import { it } from 'node:test';
import { quoteName } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { LaterDdl } from '../src/undo/later-ddl.ts';

const TABLE = { schema: 'shop', name: 't', key: { index: 'PRIMARY' } };
const HARMLESS = [
  'ADD INDEX `DROP a` (a, b)',
  'drop key i',
  'ADD CONSTRAINT u UNIQUE (a)',
  'ADD CONSTRAINT FOREIGN KEY (a) REFERENCES p (id)',
  "ALTER COLUMN a SET DEFAULT ', DROP b'",
  "COMMENT = 'x' ENGINE InnoDB",
  'RENAME INDEX i TO j',
  'ALGORITHM=INPLACE',
];
const HARMFUL = [
  'ADD `index` INT',
  'DROP `key`',
  'DROP PRIMARY KEY',
  'ADD CONSTRAINT p PRIMARY KEY (a)',
  'MODIFY a INT UNSIGNED',
  'RENAME COLUMN a TO b',
  'RENAME TO u',
  "COMMENT 'x' ENGINE = MyISAM",
  'CONVERT TO CHARSET latin1',
  '/*!50100 TRUNCATE PARTITION p */',
];
const statement = (text: string) => ({ gtid: 'G', schema: 'shop', text });

function after(...texts: string[]): LaterDdl {
  const ddl = new LaterDdl();
  for (const text of texts) ddl.add(statement(text), []);
  return ddl;
}

it('accepts an ALTER TABLE only if every clause is harmless', async () => {
  const clauses = fc.array(fc.constantFrom(...HARMLESS, ...HARMFUL), {
    minLength: 1,
    maxLength: 3,
  });
  const property = fc.property(
    fc.string({ minLength: 1 }),
    fc.boolean(),
    clauses,
    (name, isQualified, list) => {
      const text = `ALTER /* c */ TABLE ${isQualified ? 'shop.' : ''}${quoteName(name)} ${list.join()}`;
      const problem = new LaterDdl().add(statement(text), [{ ...TABLE, name }]);
      assert.equal(
        problem === null,
        list.every((it) => HARMLESS.includes(it)),
        text,
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('accepts DDL before the selected rows only if it moves no column', () => {
  const accepts = (text: string): boolean =>
    new LaterDdl().add(statement(text), [
      { schema: 'shop', name: 't', needsOnlyPositions: true },
    ]) === null;
  for (const clause of ["ADD `first` INT COMMENT ' AFTER '", 'MODIFY a BIGINT', 'ADD UNIQUE (a)'])
    assert.equal(accepts(`ALTER TABLE t ${clause}`), true, clause);
  for (const clause of [
    'ADD c INT FIRST',
    'MODIFY a INT AFTER b',
    'DROP a',
    'CHANGE a b INT',
    'RENAME COLUMN a TO b',
  ])
    assert.equal(accepts(`ALTER TABLE t ADD z INT, ${clause}`), false, clause);
  assert.equal(accepts('DROP TABLE t'), false);
});

it('refuses a new unique key in place of a primary key, and an exchange with a partition', () => {
  for (const text of [
    'CREATE UNIQUE INDEX u ON t (a)',
    'ALTER TABLE t ADD UNIQUE (a)',
    'ALTER TABLE p EXCHANGE PARTITION p0 WITH TABLE t',
  ])
    assert.match(
      new LaterDdl().add(statement(text), [{ ...TABLE, key: { index: 'u' } }]),
      /a later/,
    );
});

it('follows the tables that may have lost a foreign key through renames', () => {
  const lost = (...texts: string[]) =>
    [...after(...texts).lostKeys.values()].map((it) => it.name ?? it.schema).join();
  assert.equal(
    lost('CREATE TABLE n (a INT)', 'ALTER TABLE n DROP FOREIGN KEY f', 'DROP TABLE n'),
    '',
  );
  assert.equal(lost('CREATE TABLE IF NOT EXISTS c (a INT)', 'DROP TABLE c'), 'c');
  assert.equal(lost('ALTER TABLE c DROP FOREIGN KEY f, RENAME d'), 'c,d');
  assert.equal(lost('RENAME TABLE c TO held.x', 'DROP DATABASE held'), 'held,c');
  const online = ['CREATE TABLE n LIKE c', 'RENAME TABLE c TO old, n TO c', 'DROP TABLE old'];
  assert.equal(lost(...online), 'old,c');
  assert.equal(after(...online).isNew({ schema: 'shop', name: 'c' }), false);
});
