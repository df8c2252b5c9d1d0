import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  atRiskBelowBytes,
  classifySpace,
  describeSpace,
  endsStatementBelowBytes,
  lowBelowBytes,
  stopsBelowBytes,
} from '../../src/ha/core/disk-space.ts';
import { FillRate } from '../../src/ha/core/fill-rate.ts';

const MIB = 1024 ** 2;
const GIB = 1024 * MIB;

suite('free disk space', () => {
  const verdicts = (totalBytes: number, free: readonly number[]) =>
    free.map((freeBytes) => classifySpace({ freeBytes, totalBytes }, 'enough'));

  test('has thresholds of 5% and 1% of the volume, within fixed bounds', () => {
    const ten = [600 * MIB, 500 * MIB, 103 * MIB, 102 * MIB];
    assert.deepEqual(verdicts(10 * GIB, ten), ['enough', 'low', 'low', 'none']);
    const huge = [3 * GIB, 2 * GIB - 1, 256 * MIB, 256 * MIB - 1];
    assert.deepEqual(verdicts(4096 * GIB, huge), ['enough', 'low', 'low', 'none']);
    const small = [129 * MIB, 127 * MIB, 32 * MIB, 31 * MIB];
    assert.deepEqual(verdicts(300 * MIB, small), ['enough', 'low', 'low', 'none']);
  });

  test('must reach twice the stop threshold before writes resume', () => {
    const totalBytes = 10 * GIB;
    const at = (mib: number) => classifySpace({ freeBytes: mib * MIB, totalBytes }, 'none');
    assert.deepEqual([110, 204, 205, 600].map(at), ['none', 'none', 'low', 'enough']);
  });

  test('is reported with sizes and a remedy', () => {
    const space = { freeBytes: 90 * MIB, totalBytes: 10 * GIB };
    assert.match(
      describeSpace(space, 'none'),
      /^90 MiB of 10240 MiB are free .* until 204 MiB are free: increase spec/,
    );
    assert.match(describeSpace(space, 'low'), /stops accepting writes below 102 MiB: increase/);
  });
});

suite('the fill rate', () => {
  /** One measurement of a 1,000 GiB disk every two seconds. */
  const verdicts = (...freeGib: number[]) => {
    const rate = new FillRate();
    return freeGib.map((free, i) =>
      classifySpace(
        rate.track({ freeBytes: free * GIB, totalBytes: 1_000 * GIB }, i * 2_000),
        'enough',
      ),
    );
  };

  test('does not affect a nearly full disk that fills slowly or in one step', () => {
    const all = [...verdicts(50, 49.9, 49.8, 49.7), ...verdicts(50, 50, 3, 3, 3)];
    assert.deepEqual([...new Set(all)], ['enough']);
  });

  test('raises the thresholds until 30 seconds after the disk has stopped filling', () => {
    const all = verdicts(8, 6, 4, ...new Array<number>(16).fill(2.5));
    assert.deepEqual(all.slice(0, 4), ['enough', 'enough', 'low', 'none']);
    assert.deepEqual([all.at(-4), all.at(-1)], ['none', 'enough']);
  });

  test('never changes the order of expansion, ending a statement, purging and stopping', () => {
    for (const gib of [2, 10, 100, 1_000, 64_000])
      for (const mib of [0, 1, 30, 200, 100_000]) {
        const space = { freeBytes: 0, totalBytes: gib * GIB, bytesPerSecond: mib * MIB };
        const limits = [
          0.1 * space.totalBytes,
          lowBelowBytes(space),
          endsStatementBelowBytes(space),
          atRiskBelowBytes(space),
          2 * stopsBelowBytes(space),
        ];
        assert.deepEqual(
          limits,
          limits.toSorted((a, b) => b - a),
        );
      }
  });
});
