import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTimeUs } from '@radondb/api';
import { searchInPages } from '../src/find/pages.ts';

const table = { schema: 'shop', name: 'orders' };
const EMPTY = { timeline: 't', statements: [], isLimited: false, problems: [] };
const page = (numbers, resumeUs) => ({
  ...EMPTY,
  changes: numbers.map((n) => ({
    time: formatTimeUs(n * 10),
    gtid: `u:${n}`,
    kind: 'UPDATE',
    rows: n,
  })),
  ...(resumeUs && { resumeUs }),
});

test('each request continues in the same timeline, until there are enough matches', async () => {
  const search = async (limit) => {
    const pages = [page([7, 8].slice(-limit), 70), page([5, 7], 40), page([3])];
    const asked = [];
    const ask = async ({ untilUs }, timeline) => pages[asked.push([untilUs, timeline]) - 1];
    const { changes, isLimited, resumeUs } = await searchInPages({ table, limit }, ask, () => {});
    assert.equal(resumeUs, undefined);
    return [changes.map(({ rows }) => rows).join(), isLimited, asked.join(' ')];
  };
  assert.deepEqual(await search(4), ['3,5,7,8', false, ', 70,t 40,t']);
  assert.deepEqual(await search(2), ['7,8', true, ', 70,t']);
  assert.deepEqual(await search(1), ['8', true, ',']);
  assert.deepEqual(await search(3), ['5,7,8', true, ', 70,t']);
});
