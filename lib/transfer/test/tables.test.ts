import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ACCEPTED_SQL, quoteName, readStatement, toBytes } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { isReusable, scratchSpec } from '../../../cli/src/restore/tables/scratch.ts';
import { scratchName } from '../../kube/src/clusters/scratch.ts';
import { Catalog } from '../src/import/catalog.ts';
import { zoneDependents } from '../src/import/time-zone.ts';
import { describeUnchanged } from '../src/tables/describe.ts';
import { describePause, subjectOf } from '../src/tables/pause.ts';
import { planTables, requireFree, untouched } from '../src/tables/plan.ts';
import { programOf, stagedTable } from '../src/tables/rewrite.ts';
import { APART, STAGING } from '../src/tables/staging.ts';
import { mergeTriggers } from '../src/tables/triggers.ts';
import { inLowerCase, isCopy, wantedByDatabase, wantedOf } from '../src/tables/wanted.ts';

const inShop = (name) => ({ schema: 'shop', name });
const catalogOf = (...objects) =>
  new Catalog({
    schemas: ['shop'],
    objects: objects.map(([kind, name]) => ({ kind, ...inShop(name) })),
    ignoresCase: false,
  });
const definition = (kind, name, rest, definer = '`app`@`%`') => ({
  kind,
  ...inShop(name),
  program: {
    create: `CREATE DEFINER=${definer} ${kind} \`${name}\` ${rest}`,
    ...{ mode: '', charset: 'utf8mb4' },
  },
});
const TRIGGER = definition('TRIGGER', 'trg', 'AFTER INSERT ON `t` FOR EACH ROW DO 1');
const key = (name, child, parent) => ({ name, child: inShop(child), parent: inShop(parent) });
const plan = (options, { definitions = [], keys = [], attached = [], objects = [] } = {}) =>
  planTables(
    wantedOf(options),
    { tables: [{ ...inShop('t'), corrections: [] }], definitions },
    keys,
    { catalog: catalogOf(...objects), attached },
    APART,
  );

describe('the options', () => {
  it('name any table, and a copy in any database', async () => {
    const name = fc.string({ unit: fc.constantFrom(...'aB.`é -\'"\\'), minLength: 1 });
    const valid = name.filter((it) => !it.endsWith(' '));
    const property = fc.property(valid, valid, valid, valid, (a, b, c, d) => {
      assert.deepEqual(wantedOf({ table: [quoteName(a, b)], as: quoteName(c, d) }), {
        ...{ schema: a, tables: [b], toSchema: c, toTable: d, overwrite: false },
      });
    });
    await fc.assert(property, { seed: 1 });
    assert.equal(isCopy(wantedOf({ table: ['a.b'], as: 'B' })), true);
    assert.equal(isCopy(inLowerCase(wantedOf({ table: ['a.b'], as: 'B' }))), false);
  });

  it('are refused with the cause', () => {
    for (const [options, message] of [
      [{ table: ['orders'] }, /must be DB.TABLE/],
      [{ table: ['a.b', 'c.d'] }, /same database/],
      [{ table: ['a.b', 'a.c'], as: 'd' }, /single --table/],
      [{ table: ['a.b'], as: 'mysql.user' }, /reserved/],
      [{ table: ['a.b'], as: 'x'.repeat(65) }, /not a valid name/],
      [{ database: 'a', as: STAGING }, /reserved/],
      [{ table: ['a.b'], as: 'radondb~old~b' }, /reserved/],
      [{ database: '' }, /not a valid name/],
      [{ overwrite: true }, /require --table or --database/],
    ])
      assert.throws(() => wantedOf(options), message);
  });
});

describe('the plan', () => {
  it('replaces nothing unless asked, and never a view by a table', () => {
    const catalog = catalogOf(['TABLE', 't']);
    for (const options of [{ table: ['shop.t'] }, { database: 'shop' }]) {
      assert.throws(() => requireFree(wantedOf(options), catalog), /`shop`.`t` exists/);
      requireFree(wantedOf({ ...options, as: 'other' }), catalog);
      requireFree(wantedOf({ ...options, overwrite: true }), catalog);
    }
    const view = { objects: [['VIEW', 't']] };
    assert.throws(() => plan({ database: 'shop', overwrite: true }, view), /replaced by a table/);
  });

  it('keeps the foreign keys and triggers, under other names if a renamed table has theirs', () => {
    const restored = { definitions: [TRIGGER], keys: [key('fk', 't', 'p'), key('in', 'c', 't')] };
    const namesBeside = (table) => {
      const attached = [
        { kind: 'FOREIGN KEY', name: 'FK', table },
        { kind: 'FOREIGN KEY', name: 'fk_restored', table },
        { kind: 'TRIGGER', name: 'trg', table },
      ];
      const { foreignKeys, triggers } = plan({ table: ['shop.t'] }, { ...restored, attached });
      return [...foreignKeys, ...triggers].map(({ name }) => name);
    };
    assert.deepEqual(namesBeside('t'), ['fk', 'trg']);
    assert.deepEqual(namesBeside('t_old'), ['fk_restored2', 'trg_restored']);
  });

  it('gives a copy no trigger, and only the foreign keys within itself', () => {
    const keys = [key('fk', 't', 'p'), key('t_ibfk_1', 't', 't')];
    const copy = plan({ table: ['shop.t'], as: 'u' }, { definitions: [TRIGGER], keys });
    const staged = { schema: STAGING, name: 'u' };
    assert.deepEqual(copy.foreignKeys, [{ name: 'u_ibfk_1', child: staged, parent: staged }]);
    assert.deepEqual([copy.triggers, copy.warnings.length], [[], 2]);
  });

  it('reports a reference to the original, and later objects', () => {
    const definitions = [definition('PROCEDURE', 'p', '() DELETE FROM shop.t', '`bob`@`%`')];
    assert.deepEqual(plan({ database: 'shop', as: 'copy' }, { definitions }).warnings, [
      'The procedure `p` still refers to the database `shop`.',
    ]);
    const options = { database: 'shop', overwrite: true };
    const catalog = catalogOf(['TABLE', 't'], ['TABLE', 'later']);
    const [{ name }, ...more] = untouched(wantedOf(options), plan(options), catalog);
    assert.deepEqual([name, more], ['later', []]);
  });
});

describe('a rewritten statement', () => {
  it('loses its foreign keys, but no text that looks like one', () => {
    const column = "`CONSTRAINT` int COMMENT ', CONSTRAINT `x` FOREIGN KEY' /*!80023 INVISIBLE */";
    const foreign = (name) =>
      `,\n  CONSTRAINT \`${name}\` FOREIGN KEY (\`a\`) REFERENCES \`p\` (\`a\`)`;
    const check = (name) =>
      `,\n  CONSTRAINT \`${name}\` CHECK ((\`a\` > 0)) /*!80016 NOT ENFORCED */`;
    const create = `CREATE TABLE \`t\` (\n  ${column}${foreign('f')}${foreign('g')}${check('c')}\n)`;
    assert.equal(
      stagedTable(create, 'u', (name) => `${name}2`),
      `CREATE TABLE \`u\` (\n  ${column}${check('c2')}\n)`,
    );
  });

  it('has exactly the new name', async () => {
    const property = fc.property(fc.string({ unit: 'grapheme', minLength: 1 }), (name) => {
      const create = stagedTable(toBytes('CREATE TABLE `é` (`a` int)'), name, String);
      return readStatement(create, ACCEPTED_SQL).targets[0].name === name;
    });
    await fc.assert(property, { seed: 1 });
  });

  it('creates a trigger in the current schema, whichever it names', () => {
    const trigger = definition('TRIGGER', 'trg', 'AFTER INSERT ON shop.t FOR EACH ROW DO 1');
    assert.match(
      programOf({ ...trigger, name: 'new' }).sql,
      /^CREATE DEFINER=`app`@`%` TRIGGER `new` AFTER INSERT ON t FOR/,
    );
  });
});

it('gives the scratch cluster a valid name, no backups, no events and no lasting volume', () => {
  const [a, b] = ['a', 'b'].map((last) => scratchName(`${'x'.repeat(39)}${last}`));
  assert.deepEqual([a.length, a === b], [40, false]);
  assert.deepEqual(scratchSpec({ replicas: 3, backup: {}, tls: {}, storage: { size: '1Ti' } }), {
    replicas: 1,
    mysql: { config: { event_scheduler: 'DISABLED' } },
    storage: { size: '1Ti', reclaimPolicy: 'Delete' },
  });
});

it('uses a scratch cluster again only for the same data', () => {
  const spec = (to, from = {}) => ({ bootstrap: { restore: { from, to } } });
  const kept = (to, phase = 'Restored') => ({
    metadata: {},
    spec: spec(to),
    status: {
      conditions: [{ type: 'Ready', status: 'True' }],
      restore: { phase, restored: { timeline: 'a', time: 'noon' } },
    },
  });
  const [point, end] = [{ beforeGtid: 'g:5' }, { end: 'archive' }];
  assert.ok(isReusable(kept(point), spec(point), 'a'));
  assert.ok(isReusable(kept(end), spec({ time: 'noon' }), 'a'));
  assert.ok(!isReusable(kept(end), spec(end), 'a'));
  assert.ok(!isReusable(kept(point), spec({ afterGtid: 'g:5' }), 'a'));
  assert.ok(!isReusable(kept(point), spec(point), 'b'));
  assert.ok(!isReusable(kept(point), spec(point, { backup: 'other' }), 'a'));
  assert.ok(!isReusable(kept(point, 'Failed'), spec(point), 'a'));
  const lenient = { bootstrap: { restore: { from: {}, to: point, ignoreConflicts: true } } };
  assert.ok(!isReusable({ ...kept(point), spec: lenient }, spec(point), 'a'));
  assert.ok(isReusable({ ...kept(point), spec: lenient }, lenient, 'a'));
  assert.ok(isReusable(kept(point), lenient, 'a'));
});

it('names the database that a failed restore has left unchanged', () => {
  const [, wanted] = wantedByDatabase({ table: ['a.parent', 'b.child'], suffix: '_x' });
  assert.equal(
    describeUnchanged({ cluster: 'demo' }, wanted),
    'No table of demo was changed in the database `b_x`.',
  );
});

it('finds what a table computes in the time zone of the session', () => {
  const create =
    'CREATE TABLE t (`At` timestamp, `n` int, `a` date AS (date(`at`)), `b` int AS (`n`), `c` datetime AS (from_unixtime(`n`)), KEY `d` (`n`,(hour(`at`))), KEY `e` (`n`,`at`), CONSTRAINT `f` CHECK ((hour(`at`) > 8)))';
  const found = zoneDependents(readStatement(create, ACCEPTED_SQL)).map(Object.values);
  assert.equal(found.join(' '), 'column,a column,c index,d constraint,f');
});

it('copies the tables of each database into one with the suffix', () => {
  const table = ['a.x', 'b.x', 'a.y'];
  assert.deepEqual(
    wantedByDatabase({ table, suffix: '_old' }).map(
      (it) => `${it.schema} ${it.tables} ${it.toSchema}`,
    ),
    ['a x,y a_old', 'b x b_old'],
  );
  assert.throws(() => wantedByDatabase({ table, suffix: '' }), /must not be empty/);
  assert.throws(() => wantedByDatabase({ table, suffix: 'x'.repeat(64) }), /not a valid name/);
  assert.throws(() => wantedByDatabase({ database: 'a', suffix: '_old' }), /requires --table/);
});

describe('the triggers of a restored table', () => {
  const on = (table, name) => ({ ...definition('TRIGGER', name, ''), table });
  const namesOf = (triggers, table) =>
    triggers.filter((it) => it.table === table).map(({ name }) => name);

  it('keep their order, and a later one precedes the restored one that it precedes now', async () => {
    const all = Array.from({ length: 12 }, (_, at) => on(`t${at % 3}`, `g${at}`));
    const some = fc.shuffledSubarray(all);
    await fc.assert(
      fc.property(some, some, (restored, current) => {
        const expected = [...restored];
        for (const [at, it] of current.entries()) {
          if (restored.includes(it)) continue;
          const next = current.slice(at).find((o) => o.table === it.table && restored.includes(o));
          expected.splice(next ? expected.indexOf(next) : expected.length, 0, it);
        }
        const merged = mergeTriggers(restored, current);
        for (const table of ['t0', 't1', 't2'])
          assert.deepEqual(namesOf(merged.all, table), namesOf(expected, table));
        assert.deepEqual(
          merged.dropped,
          restored.filter((it) => !current.includes(it)),
        );
      }),
    );
  });

  it('are told apart by name as MySQL does', () => {
    const [restored, current] = [
      ['Café', 'и', 'か', 'o'],
      ['CAFE', 'й', 'が', 'ø'],
    ].map((names) => names.map((it) => on('t', it)));
    assert.deepEqual(namesOf(mergeTriggers(restored, current).later, 't'), ['й', 'が', 'ø']);
  });

  it('are each looked at only a few times', () => {
    let reads = 0;
    const counted = (at) => ({
      ...on(`t${at % 50}`, ''),
      get name() {
        reads += 1;
        return `g${at}`;
      },
    });
    const current = Array.from({ length: 300 }, (_, at) => counted(at));
    assert.equal(mergeTriggers(current.slice(0, 150), current).all.length, 300);
    assert.ok(reads < 3_000, `${reads} reads`);
  });
});

describe('the pause of a swap', () => {
  const none = { dropped: 0, created: 0 };
  const work = { tables: 500, replaced: 500, triggers: none, crossingKeys: 0, trialMs: 0 };
  const pause = (more) => describePause({ ...work, schema: 'shop', creationMs: 10_000, ...more });

  it('is announced if it is long and blocks a table that exists', () => {
    assert.match(pause()[0], /for about \d+ s, while MySQL moves 500 tables/);
    assert.deepEqual(pause({ creationMs: 100 }), []);
    assert.deepEqual(pause({ replaced: 0 }), []);
    assert.equal(pause({ replaced: 0, crossingKeys: 1 }).length, 1);
    const triggers = { dropped: 3_000, created: 3_000 };
    assert.match(pause({ creationMs: 1, triggers, trialMs: 30_000 })[0], /about 30 s/);
  });

  it('is confirmed once, although each attempt has another estimate', () => {
    assert.equal(subjectOf(pause()[0]), subjectOf(pause({ creationMs: 99_000 })[0]));
  });

  it('is confirmed for each database', () => {
    assert.notEqual(subjectOf(pause()[0]), subjectOf(pause({ schema: 'billing' })[0]));
  });
});
