import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aborted } from '../src/signals.ts';

test('whoever comes after the end does not wait for it', async () => {
  const end = new AbortController();
  const order: string[] = [];
  const early = aborted(end.signal).then(() => order.push('early'));
  end.abort();
  await early;
  await aborted(end.signal);
  assert.deepEqual(order, ['early']);
});
