/** Each generated transaction, or set of them, is either undone exactly, or refused for a documented reason. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually } from '../../support/mysql/mysqld-sandbox.ts';
import { testSeed } from '../../support/seed.ts';
import { name, TYPES } from '../../support/workloads/column-values.ts';
import { ordinarySql } from '../../support/workloads/ordinary-sql.ts';

const seed = testSeed();
const RUNS = Number(process.env['RUNS'] ?? 40);
const TYPED_JSON = fc.constantFrom(
  ...['1.5', '1.5e0', "DATE '2020-01-02'", "'2020-01-02'", "X'00FF'"].map(
    (it) => `JSON_OBJECT('n', ${it})`,
  ),
);
const KEYS = [
  ['INT', 'PRIMARY KEY (id)'],
  ['INT AUTO_INCREMENT', 'PRIMARY KEY (id)'],
  ['VARCHAR(9) CHARSET latin1', 'PRIMARY KEY (id DESC)'],
  ['DECIMAL(9,2)', 'UNIQUE KEY (id)'],
];
const EXTRAS = [
  '',
  ', v INT AS (n + 1), KEY (v), KEY ((n * 2))',
  ', s INT AS (n * 3) STORED',
  ', at TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6)',
];
const ACTIONS = ['CASCADE', 'SET NULL', 'RESTRICT'];
/** Duplicate keys and foreign keys. */
const REJECTED = [1062, 1451, 1452, 1761];

function scenarios(types) {
  return fc.shuffledSubarray(types, { minLength: 1, maxLength: 16 }).chain((columns) => {
    const values = fc.tuple(...columns.map(([, value]) => fc.option(value, { nil: 'NULL' })));
    const set = values.map((row) => row.map((value, at) => `c${at} = ${value}`).join());
    const statement = fc
      .tuple(fc.nat(9), fc.nat(9), set)
      .chain(([a, b, assigned]) =>
        fc.constantFrom(
          `INSERT INTO t SET id = ${a + 5}, n = ${b}, ${assigned}`,
          `REPLACE INTO t SET id = ${a}, n = ${b}, ${assigned}`,
          `UPDATE t SET ${assigned} WHERE id >= ${a}`,
          'UPDATE t SET n = n + 1',
          `UPDATE t SET id = id + 1 WHERE id >= ${a} ORDER BY id + 0 DESC`,
          `DELETE FROM t WHERE id IN (${a}, ${b})`,
          `REPLACE INTO child VALUES (${a}, ${b})`,
          `DELETE FROM child WHERE id = ${a}`,
          'SAVEPOINT s',
          'ROLLBACK TO s',
        ),
      );
    return fc.record({
      columns: fc.constant(columns.map(([type], at) => `c${at} ${type}`)),
      key: fc.constantFrom(...KEYS),
      extra: fc.constantFrom(...EXTRAS),
      action: fc.option(fc.constantFrom(...ACTIONS), { freq: 2 }),
      isCompressed: fc.boolean(),
      isSet: fc.boolean(),
      hasKeylessCopy: fc.boolean(),
      zone: fc.constantFrom('+00:00', '-08:00', '+13:00'),
      rows: fc.array(set, { minLength: 8, maxLength: 8 }),
      statements: fc.array(statement, { minLength: 2, maxLength: 10 }),
    });
  });
}

/** A release and other writers take turns on a few rows. Each update writes one group of columns. */
function interleavings(types) {
  return fc.shuffledSubarray(types, { minLength: 4, maxLength: 4 }).chain((columns) => {
    const values = fc.tuple(...columns.map(([, value]) => fc.option(value, { nil: 'NULL' })));
    const step = fc.record({
      isRelease: fc.boolean(),
      id: fc.nat(7),
      group: fc.nat(3),
      chance: fc.nat(9),
      values,
    });
    return fc.record({
      columns: fc.constant(columns.map(([type], at) => `n${at} INT DEFAULT 0, c${at} ${type}`)),
      isCompressed: fc.boolean(),
      steps: fc.array(step, { minLength: 30, maxLength: 30 }),
    });
  });
}

/** The statements of the steps, and the rows in which another writer overwrites the release. */
function modelOf(steps) {
  const [existing, conflicts, written] = [new Set([0, 1, 2, 3, 4, 5]), new Set(), new Set()];
  /** The rows that the release has created, and whose key nobody else has used since. */
  const created = new Set();
  const statements = steps.map(({ isRelease, id, group, chance, values }, index) => {
    const isFirst = ![...written].some((it) => it.startsWith(`${id}.`));
    if (!existing.has(id) && isRelease && isFirst) created.add(id);
    if (!existing.has(id) && !isRelease) created.delete(id);
    const set = `n${group} = ${index + 1}, c${group} = ${values[group]}`;
    const isUpdate = existing.has(id) && chance !== 5;
    for (const cell of (isUpdate ? [group] : [0, 1, 2, 3]).map((it) => `${id}.${it}`)) {
      if (isRelease) written.add(cell);
      else if (written.has(cell)) conflicts.add(id);
    }
    if (isUpdate) return { isRelease, sql: `UPDATE t SET ${set} WHERE id = ${id}` };
    if (existing.delete(id)) return { isRelease, sql: `DELETE FROM t WHERE id = ${id}` };
    existing.add(id);
    return { isRelease, sql: `REPLACE INTO t SET id = ${id}, ${set}` };
  });
  const gone = [...created].filter((id) => !existing.has(id));
  return { statements, conflicts: [...conflicts].filter((id) => !gone.includes(id)), gone };
}

/** It shares no comparison with the undo. */
async function contentOf(sql) {
  const content = {};
  for (const [table] of await sql.rows("SHOW FULL TABLES WHERE Table_type = 'BASE TABLE'")) {
    const values = (await sql.rows(`SHOW COLUMNS FROM ${name(table)}`)).flatMap(
      ([column, type]) => [
        ...[`${name(column)} IS NULL`, name(column)],
        ...(type === 'json'
          ? [`JSON_TYPE(${name(column)}->'$.n')`, `JSON_TYPE(${name(column)}->'$[0]')`]
          : []),
        ...(/^(float|enum)/.test(type) ? [`${name(column)} + 0e0`] : []),
      ],
    );
    content[table] = (await sql.rows(`SELECT ${values} FROM ${name(table)}`, 'latin1'))
      .map(String)
      .toSorted();
  }
  return content;
}

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);
  describe(`undoing generated transactions on ${series}`, { skip }, () => {
    let [server, observer, replica] = Array.of();
    const assertContent = async (expected, what) => {
      assert.deepEqual(await contentOf(observer), expected, what);
      const executed = await server.executed();
      while ((await replica.value(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${executed}', 1)`)) !== '0')
        assert.equal(
          await replica.value(
            'SELECT MAX(LAST_ERROR_MESSAGE) FROM performance_schema.replication_applier_status_by_worker',
          ),
          '',
        );
      assert.deepEqual(await contentOf(replica), expected, `the replica: ${what}`);
    };
    /** Undoes the transaction, and then the undo. @returns the cause of a refusal */
    const thereAndBack = async (gtid, earlier, what) => {
      const later = await contentOf(observer);
      await assertContent(later, `before the undo: ${what}`);
      let result = null;
      const written = await server.logged(async () => {
        result = await server.undo(gtid);
      });
      if (result.outcome === 'refused') {
        assert.equal(written, '', what);
        return result.cause;
      }
      assert.equal(result.outcome, 'undone', `${JSON.stringify(result)} ${what}`);
      await assertContent(earlier, what);
      const back = await server.undo(written.replace(/\d+-(?=\d+$)/, ''));
      // The generator has inserted these rows without a parent table.
      if (/without a parent row in .*_missing/.test(back.cause)) return null;
      assert.equal(back.outcome, 'undone', `${back.cause} ${what}`);
      await assertContent(later, what);
      return null;
    };
    const empty = () => server.run('DROP DATABASE shop', 'CREATE DATABASE shop', 'USE shop');

    before(async () => {
      server = await openUndoServer(installation, [
        'default_time_zone = +05:30',
        'character-set-server=latin1',
        'innodb-strict-mode=OFF',
        'log-bin-trust-function-creators=ON',
      ]);
      observer = await server.connect();
      const member = await server.addReplica();
      replica = await eventually('the replica has the schema', () =>
        server.connect(member).catch(() => null),
      );
    });
    after(() => server?.close());

    it('of every column type, key and kind of change', async (t) => {
      const vector = ['VECTOR(2)', fc.constantFrom("TO_VECTOR('[1,2]')", "TO_VECTOR('[0.1]')")];
      const types = [...TYPES, ['JSON', TYPED_JSON], ...(series === '9.7' ? [vector] : [])];
      let undone = 0;
      for (const scenario of await fc.sample(scenarios(types), { seed, numRuns: RUNS })) {
        const {
          columns,
          key: [type, key],
          extra,
          action,
          isCompressed,
          isSet,
          hasKeylessCopy,
          zone,
          rows,
          statements,
        } = scenario;
        const reference = action
          ? `, FOREIGN KEY (parent) REFERENCES t (id) ON DELETE ${action} ON UPDATE ${action}`
          : '';
        await empty();
        await server.run(
          `SET sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO', time_zone = '${zone}', binlog_transaction_compression = ${isCompressed}`,
          `CREATE TABLE t (n INT, id ${type} NOT NULL${extra}, ${columns}, ${key}) CHARSET utf8mb4`,
          `CREATE TABLE child (id INT PRIMARY KEY, parent ${type.replace('AUTO_INCREMENT', '')}${reference})`,
          'CREATE TABLE audit (id SERIAL)',
          'CREATE TRIGGER audited AFTER UPDATE ON t FOR EACH ROW INSERT INTO audit VALUES ()',
          ...rows.map((set, id) => `INSERT INTO t SET id = ${id}, n = ${id}, ${set}`),
          'INSERT INTO child VALUES (1, 1), (2, 1), (3, 4), (4, NULL)',
          `CREATE TABLE keyless (n INT, id INT${extra}, ${columns}) CHARSET utf8mb4`,
          ...[...rows, ...rows].map(
            (set, at) => `INSERT INTO keyless SET id = ${at % 8}, n = 0, ${set}`,
          ),
        );
        const earlier = await contentOf(observer);
        const cascades = ['CASCADE', 'SET NULL'].includes(action);
        // With such a REPLACE, a replica of 9.7 differs or stops before any undo (docs/limitations.md).
        const sound = statements.filter(
          (it) => !(series === '9.7' && action && it.startsWith('REPLACE INTO t ')),
        );
        const gtid = await server.logged(async () => {
          for (const statement of [
            'BEGIN',
            'INSERT INTO audit VALUES ()',
            'SAVEPOINT s',
            ...sound.flatMap((it) => [
              it,
              ...(hasKeylessCopy && / t /.test(it) ? [it.replace(' t ', ' keyless ')] : []),
              ...(isSet ? ['COMMIT', 'BEGIN', 'SAVEPOINT s'] : []),
            ]),
            'COMMIT',
          ])
            await server.sql
              .rows(statement)
              .catch((error) => assert.ok(REJECTED.includes(error.errno), error));
        });
        const what = JSON.stringify(scenario);
        const cause = await thereAndBack(gtid, earlier, what);
        if (cause === null) undone += 1;
        else
          assert.ok(series === '8.4' && cascades && cause.includes('cascades'), `${cause} ${what}`);
      }
      t.diagnostic(`${undone} of ${RUNS} undone`);
      assert.ok(undone >= RUNS / 3);
    });

    it('in sets, among the writes of others', async (t) => {
      let skipped = 0;
      const arbitrary = interleavings([...TYPES, ['JSON', TYPED_JSON]]);
      for (const scenario of await fc.sample(arbitrary, {
        seed,
        numRuns: RUNS,
        plugins: [fc.unbiased()],
      })) {
        const { statements, conflicts, gone } = modelOf(scenario.steps);
        const canRevert =
          conflicts.length === 0 ||
          scenario.steps.some((it) => it.isRelease && ![...conflicts, ...gone].includes(it.id));
        await empty();
        await server.run(
          `SET sql_mode = 'ALLOW_INVALID_DATES', binlog_transaction_compression = ${scenario.isCompressed}`,
          `CREATE TABLE t (id INT PRIMARY KEY, ${scenario.columns}, s INT AS (n0 * n1) STORED, v INT AS (n2 - n3), KEY (v)) CHARSET utf8mb4`,
          'CREATE TABLE spared LIKE t',
          ...['t', 'spared'].map(
            (it) => `INSERT INTO ${it} (id) VALUES (0), (1), (2), (3), (4), (5)`,
          ),
        );
        // The table `spared` gets only the writes of the others.
        const release = [];
        for (const { isRelease, sql } of statements)
          if (isRelease) release.push(await server.run(sql));
          else await server.run(sql, sql.replace(' t ', ' spared '));
        const { t: damaged, spared } = await contentOf(observer);
        const hasConflict = (row) => conflicts.includes(Number(row.split(',')[1]));
        const result = await server.undo(release.join(), {
          options: { merge: true, skipConflicts: true },
        });
        const what = JSON.stringify({ result, statements, columns: scenario.columns });
        assert.deepEqual(
          [result.outcome, result.tables[0].conflicts],
          [canRevert ? 'undone' : 'conflict', conflicts.length],
          what,
        );
        const expected = [
          ...damaged.filter(hasConflict),
          ...spared.filter((it) => !hasConflict(it)),
        ];
        await assertContent({ ...(await contentOf(observer)), t: expected.toSorted() }, what);
        for (const sql of [observer, replica])
          assert.deepEqual(
            await sql.rows('SELECT v, id FROM t FORCE INDEX (v) ORDER BY 1, 2'),
            await sql.rows('SELECT n2 - n3, id FROM t IGNORE INDEX (v) ORDER BY 1, 2'),
          );
        skipped += conflicts.length;
      }
      t.diagnostic(`${skipped} of ${8 * RUNS} rows skipped`);
    });

    it('with stored columns that depend on the time zone', async () => {
      for (const zone of ['+05:30', '+00:00', '-08:00'])
        for (const change of ['DELETE FROM t', 'UPDATE t SET at = at + INTERVAL 1 DAY, n = 9']) {
          await empty();
          // NOW() has the session's zone logged, without which a replica differs from the start.
          await server.run(
            `SET time_zone = '${zone}'`,
            'CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP, n INT, day DATE AS (DATE(at)) STORED, wall DATETIME AS (FROM_UNIXTIME(n)) STORED)',
            "INSERT INTO t (id, at, n) SELECT 1, '2026-04-01 00:00', 86400 WHERE NOW()",
          );
          const earlier = await contentOf(observer);
          const gtid = await server.run(`${change} WHERE NOW()`);
          const later = await contentOf(observer);
          // The replica's applier is left in a third zone.
          await server.run(
            "SET time_zone = '-11:00'",
            'UPDATE radondb.epoch SET written_at = NOW(6)',
          );
          await assertContent(later, 'before the undo');
          const { outcome, cause = outcome } = await server.undo(gtid);
          assert.match(cause, zone === '+05:30' ? /^undone/ : /the server would store/);
          await assertContent(outcome === 'undone' ? earlier : later, `${change} in ${zone}`);
        }
    });

    it('of the SQL that applications run', async (t) => {
      const outcomes = {};
      await server.run(
        'SET sql_mode = DEFAULT, time_zone = DEFAULT, binlog_transaction_compression = DEFAULT',
      );
      for (const step of ordinarySql(seed, { isAdministrator: true }).take(12)) {
        await empty();
        for (const statement of step) {
          const earlier = await contentOf(observer);
          const gtid = await server.run(statement);
          if (!/:\d+$/.test(gtid)) continue;
          const cause = (await thereAndBack(gtid, earlier, statement)) ?? 'undone';
          assert.match(cause, /^undone|^it is DDL|^it is an XA|only parts of the rows/, statement);
          outcomes[cause] = (outcomes[cause] ?? 0) + 1;
        }
      }
      t.diagnostic(JSON.stringify(outcomes));
      assert.ok(outcomes['undone'] >= 3);
    });
  });
}
