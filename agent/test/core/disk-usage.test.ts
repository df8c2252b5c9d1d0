import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskUsage, type SessionSample } from '../../src/ha/core/disk-usage.ts';

const GIB = 1024 ** 3;
const HOUR = 3_600_000;
const free = (gib: number) => ({ freeBytes: gib * GIB, totalBytes: 500 * GIB });
const wrote = (id: number, gib: number, more: Partial<SessionSample> = {}): SessionSample => ({
  id,
  statementId: 1,
  isCommitting: false,
  written: new Map([[id, gib * GIB]]),
  cachedBytes: 0,
  temporaryBytes: 0,
  ...more,
});

function usageOf(...samples: SessionSample[]): DiskUsage {
  const usage = new DiskUsage();
  usage.record(samples.map(({ id }) => wrote(id, 0)));
  usage.record(samples);
  return usage;
}

test('the largest statement is ended first, and the next only if the disk is at risk', () => {
  const usage = usageOf(wrote(1, 2), wrote(2, 9));
  assert.equal(usage.toEnd(free(1.1)), null);
  assert.equal(usage.toEnd(free(0.9))?.id, 2);
  usage.recordEnded(2);
  assert.equal(usage.toEnd(free(0.9)), null);
  assert.equal(usage.toEnd(free(0.7))?.id, 1);
});

test('small statements, commits and the writes of earlier statements are left alone', () => {
  const usage = usageOf(
    wrote(1, 0.1),
    wrote(2, 9, { isCommitting: true }),
    wrote(3, 9, { statementId: 2 }),
  );
  assert.equal(usage.toEnd(free(0)), null);
  assert.deepEqual(
    [0, 2_000].map((ms) => usage.delaysPurge(free(0.7), ms)),
    [true, false],
  );
});

test('an idle session counts with its temporary tablespaces', () => {
  assert.equal(
    usageOf(wrote(1, 0, { statementId: null, temporaryBytes: GIB })).toEnd(free(0.9))?.id,
    1,
  );
});

test('a statement is ended when its commit would not fit, but not before an expansion', () => {
  const caching = (gib: number) => usageOf(wrote(1, 2 * gib, { cachedBytes: gib * GIB }));
  assert.equal(caching(5).toEnd(free(7)), null);
  assert.equal(caching(5).toEnd(free(5.5))?.id, 1);
  assert.equal(caching(100).toEnd(free(49)), null);
});

test('needed binlogs outlast a rollback of an hour, unless writes stop for 30 seconds', () => {
  const usage = usageOf(wrote(1, 9));
  usage.recordEnded(1);
  const delays = (gib: number, ...times: number[]) =>
    times.map((ms) => usage.delaysPurge(free(gib), ms));
  assert.deepEqual(delays(0.7, 0, HOUR), [true, true]);
  assert.deepEqual(delays(0.2, HOUR, HOUR + 30_000), [true, false]);
  usage.record([]);
  assert.deepEqual(delays(0.7, 2 * HOUR), [false]);
});
