import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { planCatchUp } from '../../src/ha/sites/archive-plan.ts';

const A = 'aaaaaaaa-0000-0000-0000-000000000000';
const B = 'bbbbbbbb-0000-0000-0000-000000000000';
const first = { clusterId: 'east', term: 1, epoch: 1, uuid: A, base: '' };
const second = { clusterId: 'east', term: 1, epoch: 2, uuid: B, base: `${A}:1-9` };
const span = (writer, before, gtids) => ({
  writer,
  before: parseGtidSet(before),
  gtids: parseGtidSet(gtids),
  lastCommitMs: 0,
  segments: [],
  keys: [],
});
const spans = [span(first, `${A}:1-3`, `${A}:4-9`), span(second, `${A}:1-9`, `${B}:1-5`)];
const plan = (executed, writer) =>
  planCatchUp({ spans, marker: null }, parseGtidSet(executed), writer);

test('transactions of a later primary wait until the cluster log names it (D3)', () => {
  const before = plan(`${A}:1-5`, first);
  assert.deepEqual([before.spans, before.newerWriter], [[spans[0]], second]);
  const after = plan(`${A}:1-5`, second);
  assert.deepEqual([after.spans, after.newerWriter], [spans, null]);
});

test('nothing is applied beyond a gap, and the gap is named', () => {
  const { spans: applied, missing } = plan(`${A}:1`, second);
  assert.deepEqual([applied, String(missing)], [[], `${A}:2-3`]);
});

test("a no-op under a replica's GTID is applied with the segment of the known writer", () => {
  const known = { ...first, base: `${A}:1-3` };
  const archive = { spans: [span(known, `${A}:1-3`, `${A}:4-9,${B}:1`)], marker: null };
  const executed = parseGtidSet(`${A}:1-3`);
  assert.deepEqual(planCatchUp(archive, executed, known).spans, archive.spans);
  assert.deepEqual(planCatchUp(archive, executed, { ...first, epoch: 0 }).spans, []);
});

test('nothing is applied from an archive that the known writer does not continue (B3)', () => {
  const wentBack = { ...first, epoch: 2, base: `${A}:1-3` };
  assert.throws(() => plan(`${A}:1-3`, wentBack), { code: 'HistoryForked' });
});
