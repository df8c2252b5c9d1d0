import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { sqlOf } from './regression/mysqltest.ts';

it('reads the SQL of a mysqltest file', () => {
  const files = {
    main: `# A comment; with a delimiter
      let $type = INT;
      --source part.inc
      --error 1064
      INSERT INTO t VALUES ('a;b', "it\\"s");
      if (!$unset) { DELETE FROM t; }
      if ($type == TEXT)
      {
        DROP TABLE never;
      }
      let $n = \`SELECT 1\`;
      eval UPDATE t SET i = $n;
      --write_file x
      DROP TABLE text;
EOF
      delimiter |;
      CREATE PROCEDURE p() BEGIN DO 1; END|
      delimiter ;|
      connection other;`,
    'part.inc': 'eval CREATE TABLE t (i $type);',
  };
  assert.deepEqual(
    sqlOf('main', (path) => files[path]),
    [
      'CREATE TABLE t (i INT)',
      `INSERT INTO t VALUES ('a;b', "it\\"s")`,
      'DELETE FROM t',
      'CREATE PROCEDURE p() BEGIN DO 1; END',
    ],
  );
});

it('ends on any text', async () => {
  const words = [
    '--',
    '#',
    '\n',
    ';',
    "'",
    '\\',
    '{',
    '}',
    'if (',
    ')',
    'delimiter ',
    'perl',
    'let $a=',
    'eval ',
    'DO 1',
    ' ',
  ];
  const text = fc.array(fc.constantFrom(...words)).map((it) => it.join(''));
  await fc.assert(
    fc.property(text, (it) => sqlOf('a', () => it).every((sql) => sql.includes('DO 1'))),
    { seed: 1, numRuns: 2_000 },
  );
});
