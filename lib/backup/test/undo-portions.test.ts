import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { it } from 'node:test';
import { EVENT_TYPE, inverseOf } from '@radondb/mysql/binlog';
import { Portions } from '../src/undo/portions.ts';
import { countByColumn, remedyFor } from '../src/undo/remedy.ts';
import { RowStore } from '../src/undo/row-store.ts';
import { RowTracker } from '../src/undo/row-tracker.ts';

const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS } = EVENT_TYPE;
const columns = ['id', 'plan', 'updated_at'].map((name) => ({
  name,
  type: name === 'updated_at' ? 'datetime' : 'tinyint',
  isVirtual: false,
  isAutomatic: false,
  expression: '',
}));
const table = {
  schema: 'app',
  name: 't',
  index: 0,
  columns,
  sizes: columns.map(() => ({ bytes: 1, lengthBytes: 0 })),
  key: { columns: columns.slice(0, 1) },
  recomputed: new Set(),
};
const event = (type: number, ...rows: number[][]) => ({
  type,
  images: rows.map((it) => Buffer.from([0, ...it])),
});
const never = async () => 0n;

it('counts conflicts by column, and advises the timestamp that explains them', async () => {
  using store = new RowStore(tmpdir());
  const tracker = new RowTracker(store, { merge: true }, false);
  const damage = event(
    UPDATE_ROWS,
    ...[1, 2, 3].flatMap((id) => [
      [id, 1, 1],
      [id, 0, 2],
    ]),
  );
  tracker.addSelected(table, damage);
  await tracker.addOther(
    table,
    event(UPDATE_ROWS, [1, 0, 2], [1, 0, 3], [2, 0, 2], [2, 7, 3]),
    never,
  );
  tracker.planInverse(table, inverseOf(damage));
  store.spreadConflicts();
  const conflicts = { table, groups: store.groupConflicts(0), alwaysWritten: 0n, wanted: 0n };
  assert.deepEqual(countByColumn(conflicts), [
    { name: 'updated_at', rows: 2 },
    { name: 'plan', rows: 1 },
  ]);
  assert.deepEqual(remedyFor([conflicts], { merge: true }, true), {
    options: { merge: true, autoColumns: ['updated_at'], skipConflicts: true },
  });
  assert.equal(remedyFor([{ ...conflicts, wanted: 4n }], { merge: true }, false), undefined);
  assert.deepEqual(store.countEffects(0, true), { deletes: 0, updates: 1, inserts: 0 });
});

it('drops the conflict of an inserted row that is gone, unless the undo is narrow', async () => {
  for (const isNarrow of [false, true]) {
    using store = new RowStore(tmpdir());
    const tracker = new RowTracker(store, {}, isNarrow);
    const jobs = event(WRITE_ROWS, [1, 0, 0], [2, 0, 0]);
    tracker.addSelected(table, jobs);
    await tracker.addOther(table, event(DELETE_ROWS, [1, 0, 0]), never);
    store.dropConflictsOfGoneRows();
    tracker.planInverse(table, inverseOf(jobs));
    assert.deepEqual([store.conflicts, store.countEffects(0, true).deletes], [Number(isNarrow), 1]);
  }
});

it('divides an update by what earlier parts have reverted and skipped', async () => {
  using store = new RowStore(tmpdir());
  const tracker = new RowTracker(store, {}, false);
  // The digest of the key 1 is stored in clusters, and must stay the same.
  const digests = ['b9e43aa70936810d1bbeb5d197d4d983'];
  const portions = new Portions({ skippedRows: () => digests }, tracker);
  const update = event(UPDATE_ROWS, [1, 1, 1], [1, 0, 2], [2, 1, 1], [2, 0, 2]);
  const plan = { tables: [{ schema: 'app', name: 't', columns: [1] }] };
  const selected = async (scope, parts) =>
    (await Array.fromAsync(portions.divide(table, update, scope, parts))).map((it) =>
      it.selected.map((image) => image.subarray(1).join('')).join('>'),
    );
  assert.deepEqual(await selected(plan, []), ['112>102', '212>202']);
  assert.deepEqual(await selected(plan, [{ scope: plan, skipped: 'a' }]), ['112>102', '']);
  assert.deepEqual(await selected({}, [{ scope: plan, skipped: 'a' }]), ['111>102', '201>202']);
});

it('does not advise to ignore a time that may be the damage itself', () => {
  const columns = ['id', 'plan', 'expires_at'].map((name) => ({ name, type: 'datetime' }));
  const found = { table: { columns }, groups: [{ mask: 4n, rows: 1 }], alwaysWritten: 4n };
  assert.deepEqual(remedyFor([{ ...found, wanted: 0n }], {}, true).options, {
    skipConflicts: true,
  });
  assert.deepEqual(remedyFor([{ ...found, wanted: 2n }], {}, true).options.autoColumns, [
    'expires_at',
  ]);
});
