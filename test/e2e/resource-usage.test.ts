import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trends } from './resource-usage.ts';

test('a steady leak counts as growth, and a warm-up or a peak does not', () => {
  const samples = Array.from({ length: 120 }, (_, minute) => ({
    'leak memoryMiB': 60 + minute / 12,
    'warm-up memoryMiB': Math.min(60 + minute, 100),
    'peak openFiles': minute % 15 === 14 ? 900 : 40,
    ...(minute > 80 && { 'late series': 20 }),
  }));
  const growing = trends(samples).filter((it) => it.grows);
  assert.deepEqual(
    growing.map((it) => it.name),
    ['late series', 'leak memoryMiB'],
  );
});
