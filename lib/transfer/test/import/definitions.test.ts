/** The rules for constraint names, late keys, MariaDB's extensions and encryption. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_SQL, InputError, readStatement, tableElements } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { Planner } from '../../src/import/planner.ts';
import { Problems } from '../../src/import/problems.ts';
import { onTrialTable, TRIAL_TABLE } from '../../src/import/trial-table.ts';

const SEEDED = { seed: 36, numRuns: 200 };
const read = (sql) => readStatement(sql, ACCEPTED_SQL);
const tidy = (sql) => sql?.replaceAll(/\s+/g, ' ').trim() ?? null;

function aPlanner({ objects = [], constraints = [], ...options } = {}) {
  const problems = [];
  const planner = new Planner({
    inventory: { schemas: ['app'], objects, constraints, ignoresCase: false },
    session: { sqlMode: '', charset: 'utf8mb4' },
    serverVersion: 90_704,
    defaultSchema: 'app',
    keyPolicy: 'allow',
    onProblem: (message, line) => problems.push(`${line}: ${message}`),
    ...options,
  });
  let line = 0;
  const sent = (sql) => {
    line += 1;
    return tidy(planner.plan(read(sql), line).sql);
  };
  return { planner, sent, problems };
}

const UUID = 'CHAR(36) CHARACTER SET ascii';
for (const [sql, expected] of [
  ['CREATE TABLE t (uuid uuid, KEY uuid (uuid))', `CREATE TABLE t (uuid ${UUID}, KEY uuid (uuid))`],
  [
    'ALTER TABLE t CHANGE COLUMN a uuid uuid, ADD KEY uuid (uuid), DROP COLUMN uuid',
    `ALTER TABLE t CHANGE COLUMN a uuid ${UUID}, ADD KEY uuid (uuid), DROP COLUMN uuid`,
  ],
  [
    'CREATE FUNCTION f(uuid INT, b UUID) RETURNS uuid BEGIN DECLARE c, uuid UUID; RETURN uuid(); END',
    `CREATE FUNCTION f(uuid INT, b ${UUID}) RETURNS ${UUID} BEGIN DECLARE c, uuid ${UUID}; RETURN uuid(); END`,
  ],
  [
    'CREATE TABLE t (ignored INT, b INT AS (ignored) PERSISTENT, KEY (ignored) IGNORED)',
    'CREATE TABLE t (ignored INT, b INT AS (ignored) STORED, KEY (ignored) INVISIBLE)',
  ],
])
  test(`${sql} is converted`, () => assert.equal(aPlanner().sent(sql), expected));

test('a collation of MariaDB never becomes a less sensitive one', () => {
  for (const [from, to] of Object.entries({
    uca1400_ai_ci: 'utf8mb4_0900_ai_ci',
    utf8mb4_uca1400_nopad_as_ci: 'utf8mb4_0900_as_ci',
    utf8mb4_uca1400_ai_cs: 'utf8mb4_0900_as_cs',
    utf8mb4_uca1400_german2_nopad_ai_ci: 'utf8mb4_de_pb_0900_ai_ci',
    utf8mb4_uca1400_swedish_as_ci: 'utf8mb4_0900_as_ci',
    utf8mb4_uca1400_persian_ai_ci: 'utf8mb4_0900_ai_ci',
    utf8mb3_uca1400_ai_ci: 'utf8mb3_unicode_520_ci',
    utf8mb3_uca1400_czech_ai_ci: 'utf8mb3_czech_ci',
    utf8mb3_uca1400_as_cs: 'utf8mb3_bin',
    latin1_swedish_nopad_ci: 'latin1_swedish_ci',
  }))
    assert.equal(
      aPlanner().sent(`CREATE DATABASE d COLLATE ${from}`),
      `CREATE DATABASE d COLLATE ${to}`,
    );
});

test('constraint names end up unique in the schema and at most 64 characters long', async () => {
  const name = fc.constantFrom('1', 'a', 'A', 'a_1', 'b_1', 'b_1_2', 'x'.repeat(64));
  const names = fc.uniqueArray(name, { selector: (it) => it.toLowerCase(), minLength: 1 });
  const tables = fc.uniqueArray(fc.tuple(fc.constantFrom('a', 'b', 'c', 'b_1'), names), {
    selector: ([table]) => table,
  });
  const clause = fc.constantFrom('CHECK (a)', 'FOREIGN KEY (a) REFERENCES p (a)');
  await fc.assert(
    fc.property(tables, clause, (definitions, body) => {
      const { sent } = aPlanner();
      const given = definitions.flatMap(([table, own]) => {
        const list = own.map((it) => `CONSTRAINT \`${it}\` ${body}`);
        return sent(`CREATE TABLE ${table} (a INT, ${list})`).match(/(?<=CONSTRAINT `)[^`]+/g);
      });
      assert.equal(new Set(given.map((it) => it.toLowerCase())).size, given.length);
      assert.ok(given.every((it) => it.length <= 64));
      const [[, first] = ['', []]] = definitions;
      assert.deepEqual(given.slice(0, first.length), first);
    }),
    SEEDED,
  );
});

test('a constraint keeps its name unless a table that still exists has it', () => {
  const { sent } = aPlanner({
    objects: [{ kind: 'TABLE', schema: 'app', name: 'old' }],
    constraints: [{ kind: 'CHECK', schema: 'app', table: 'old', name: 'c' }],
    overwrite: true,
  });
  const create = (table) => sent(`CREATE TABLE ${table} (a INT CONSTRAINT c CHECK (a))`);
  assert.match(create('a'), /`a_c`/);
  assert.equal(sent('ALTER TABLE a DROP CHECK c'), 'ALTER TABLE a DROP CHECK `a_c`');
  assert.match(create('other.a'), /CONSTRAINT c /);
  assert.match(sent('ALTER TABLE a ADD CONSTRAINT c FOREIGN KEY (a) REFERENCES p (a)'), /NT c /);
  sent('DROP TABLE old');
  assert.match(create('b'), /CONSTRAINT c /);
  sent('DROP TABLE b');
  assert.match(create('d'), /CONSTRAINT c /);
});

test('only a table that the server would refuse or give a key gets the stand-in key', () => {
  for (const [definition, policies] of [
    ['(a INT)', ['generate', 'require']],
    ['(a INT, UNIQUE (a))', ['generate', 'require']],
    ['(a TEXT NOT NULL, UNIQUE (a(9)))', ['generate', 'require']],
    ['(a INT NOT NULL UNIQUE KEY)', ['generate']],
    ['(a INT NOT NULL, CONSTRAINT u UNIQUE KEY (a DESC))', ['generate']],
    ['(a INT KEY)', []],
    ['(a INT, CONSTRAINT p PRIMARY KEY (a))', []],
    ['(a INT AUTO_INCREMENT, KEY (a))', []],
    ['(a INT) PARTITION BY HASH (a)', []],
    ['(LIKE u)', []],
    ['(a INT) SELECT 1 AS a', []],
  ])
    for (const keyPolicy of ['allow', 'generate', 'require']) {
      const sql = aPlanner({ keyPolicy }).sent(`CREATE TABLE t ${definition}`);
      assert.equal(sql.includes('my_row_id'), policies.includes(keyPolicy), `${keyPolicy}: ${sql}`);
    }
});

test('the stand-in key follows a renamed table, and is dropped once', () => {
  const { planner, sent, problems } = aPlanner({ keyPolicy: 'require' });
  for (const name of ['a', 'view_stand_in', 'keyless']) sent(`CREATE TABLE ${name} (id INT)`);
  sent('DROP TABLE view_stand_in');
  sent('RENAME TABLE a TO b');
  assert.equal(
    sent('ALTER TABLE b ADD PRIMARY KEY (id)'),
    'ALTER TABLE b DROP PRIMARY KEY, DROP COLUMN my_row_id, ADD PRIMARY KEY (id)',
  );
  sent('CREATE TABLE IF NOT EXISTS b (id INT)');
  assert.doesNotMatch(sent('ALTER TABLE b ADD PRIMARY KEY (id)'), /DROP/);
  planner.finish();
  assert.match(problems.join('\n'), /^3: The table `app`.`keyless` has no primary key[^\n]*$/);
});

test('every form of encryption is refused, or removed and reported', () => {
  for (const sql of [
    "CREATE TABLE t (a INT) /*!80016 ENCRYPTION='Y' */",
    "ALTER TABLE t ENCRYPTION 'y'",
    "CREATE TABLE t (a INT) `encrypted`='yes'",
    "ALTER DATABASE DEFAULT ENCRYPTION = 'Y'",
    "CREATE TABLESPACE s ENCRYPTION='Y'",
    "CREATE PROCEDURE p() BEGIN CREATE TABLE t (a INT) ENCRYPTION='Y'; END",
  ]) {
    const { sent, problems } = aPlanner();
    sent(sql);
    assert.match(problems.join(), /is encrypted.*--allow-unencrypted/, sql);
    const plan = aPlanner({ allowUnencrypted: true }).planner.plan(read(sql), 1);
    assert.ok(plan.changes.some(({ kind }) => kind === 'encryption'));
    assert.doesNotMatch(plan.sql ?? '', /'y/i);
  }
  const { sent, problems } = aPlanner();
  const plain = "CREATE TABLE t (encryption TEXT CHECK (encryption = 'Y')) ENCRYPTION='N'";
  assert.equal(sent(plain), plain);
  assert.equal(sent("CREATE TABLE mysql.user (a INT) ENCRYPTION='Y'"), null);
  assert.deepEqual(problems, []);
});

test('one statement can have several problems', () => {
  const { sent, problems } = aPlanner({ objects: [{ kind: 'TABLE', schema: 'app', name: 't' }] });
  sent('CREATE TABLE t (a INT DEFAULT (NEXT VALUE FOR s)) ENCRYPTED=YES WITH SYSTEM VERSIONING');
  sent('INSERT INTO absent VALUES (1)');
  assert.match(
    problems.join('\n'),
    /no sequences.*\n.*versioning.*\n.*already exists.*\n.*encrypted.*\n2: .*`absent` does not exist/,
  );
});

test('NEXTVAL() is a stored function unless the dump is from MariaDB', () => {
  const { planner, sent } = aPlanner();
  const view = "CREATE VIEW v AS SELECT nextval('s')";
  assert.equal(sent(view), view);
  planner.origin.readComment('-- Server version\t11.8.3-MariaDB', 1);
  assert.equal(sent(view), null);
});

test('the list of problems is ordered by line and bounded', () => {
  const problems = new Problems();
  for (let line = 2; line < 5000; line += 1) problems.add(line, 'Repeated.');
  problems.add(1, 'First.');
  for (let n = 0; n < 1500; n += 1) problems.add(null, `Number ${n}.`);
  const lines = problems.describe().split('\n');
  assert.deepEqual(lines.slice(0, 2), ['The file has 1,502 problems:', '  line 1: First.']);
  assert.match(lines[2], /line 2: Repeated. \(Also at lines 3, 4, .* 21 and 4978 more.\)/);
  assert.deepEqual([lines.length, lines.at(-1)], [1002, '  502 further problems not shown.']);
});

test('a trial keeps the other elements of a table, with one comma between them', async () => {
  const lost = ['FULLTEXT KEY (a)', 'CONSTRAINT f FOREIGN KEY (a, b) REFERENCES p (a, b)'];
  const element = fc.constantFrom("a CHAR(1) DEFAULT ','", 'KEY (a, b)', ...lost);
  await fc.assert(
    fc.property(fc.array(element, { minLength: 1 }), (elements) => {
      const partitions = '/*!50100 PARTITION BY KEY (a) */';
      const sql = onTrialTable(read(`CREATE TABLE d.t (${elements}) ${partitions}`));
      const kept = elements.filter((it) => !lost.includes(it));
      const expected = `CREATE TEMPORARY TABLE ${TRIAL_TABLE} (${kept}) /*!50100 */`;
      assert.equal(sql?.replaceAll(' ', ''), kept[0] && expected.replaceAll(' ', ''));
    }),
    SEEDED,
  );
});

test('any tokens are planned or refused, and a trial never names a real table', async () => {
  const words = `( ) ( ) , , ; . = a t \`b\` 'Y' ADD DROP PRIMARY KEY UNIQUE CONSTRAINT CHECK FOREIGN uuid
    DECLARE RETURNS NOT NULL PARTITION BY ENCRYPTION ENCRYPTED RENAME TO LIKE SELECT TABLE IGNORED`;
  const head = fc.constantFrom(
    'CREATE TABLE t (',
    'ALTER TABLE t ADD',
    'CREATE FUNCTION f (',
    'DROP',
  );
  const tail = fc.array(fc.constantFrom(...words.split(/\s+/)), { maxLength: 25 });
  await fc.assert(
    fc.property(head, tail, (start, rest) => {
      const sql = `${start} ${rest.join(' ')}`;
      try {
        aPlanner({ keyPolicy: 'require' }).sent(sql);
      } catch (error) {
        assert.ok(error instanceof InputError, error);
      }
      const trial = read((read(sql).kind === 'TABLE' && onTrialTable(read(sql))) || '');
      if (trial.verb === '') return;
      assert.deepEqual(
        trial.targets.map(({ name }) => `\`${name}\``),
        [TRIAL_TABLE],
      );
      assert.ok(trial.isTemporary || !tableElements(trial).some(([it]) => it?.key === 'RENAME'));
    }),
    { ...SEEDED, numRuns: 1000 },
  );
});

test('a column named uuid is not taken for the type', () => {
  for (const sql of [
    'ALTER TABLE t ADD COLUMN (uuid CHAR(36))',
    'CREATE TABLE t (SELECT uuid FROM u)',
    'CREATE TABLE t (LIKE uuid)',
  ])
    assert.equal(aPlanner().sent(sql), sql);
});

test('NEXTVAL() is a stored function if it is qualified, or before MariaDB 10.3', () => {
  for (const [version, call, isRefused] of [
    ['5.5.68-MariaDB', "nextval('t')", false],
    ['10.2.44-MariaDB-log', "nextval('t')", false],
    ['10.3.39-MariaDB', 'nextval(s)', true],
    ['11.8.3-MariaDB', 'nextval(`app`.`s`)', true],
    ['11.8.3-MariaDB', "app.nextval('t')", false],
  ]) {
    const { planner, sent, problems } = aPlanner();
    planner.origin.readComment(`-- Server version\t${version}`, 1);
    sent(`CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.id = ${call}`);
    assert.equal(/no sequences/.test(problems.join()), isRefused, `${version}: ${call}`);
  }
});
