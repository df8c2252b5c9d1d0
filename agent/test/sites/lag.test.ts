import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { LagMeter } from '../../src/ha/sites/lag.ts';

const upTo = (n) => parseGtidSet(`3e11fa47-71ca-11e1-9e33-c80aa9429562:1-${n}`);
const measure = (meter, written, applied, atMs) =>
  meter.measure({ executed: upTo(written), atMs }, upTo(applied), atMs);

test('a standby that has everything has no lag, even if it is ahead of the last report', () => {
  assert.deepEqual(measure(new LagMeter(), 10, 12, 0), { seconds: 0, transactions: 0 });
});

test('the lag includes the time in which the link was down', () => {
  const meter = new LagMeter();
  measure(meter, 10, 10, 0);
  assert.deepEqual(measure(meter, 500, 10, 3_600_000), { seconds: 3_600, transactions: 490 });
});

test('the lag in seconds of a standby that was never current is not 0', () => {
  const meter = new LagMeter();
  assert.deepEqual(measure(meter, 500, 10, 1_000), { seconds: null, transactions: 490 });
  assert.deepEqual(measure(meter, 500, 20, 3_000), { seconds: 2, transactions: 480 });
});

test('a standby that stays behind by a constant time reports that time', () => {
  const meter = new LagMeter();
  let lag = null;
  for (let second = 1; second <= 500; second += 1)
    lag = measure(meter, second + 20, second, second * 1_000);
  assert.deepEqual(lag, { seconds: 20, transactions: 20 });
});
