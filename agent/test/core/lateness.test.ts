import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { Lateness, timeoutExtensionMs } from '../../src/ha/core/lateness.ts';

suite('the scheduling delay of an agent', () => {
  test('is the longest recent delay, halved every 30 s', () => {
    const lateness = new Lateness();
    lateness.note(Number.NEGATIVE_INFINITY, 0);
    assert.equal(lateness.at(0), 0);
    lateness.note(800, 1_000);
    lateness.note(100, 2_000);
    assert.ok(lateness.at(2_000) > 700);
    assert.equal(lateness.at(31_000), 400);
    lateness.note(500, 31_000);
    assert.equal(lateness.at(31_000), 500);
  });

  test('extends the failure timeout by twice its excess over 150 ms, up to 700 ms', () => {
    assert.deepEqual([0, 150, 300, 5_000].map(timeoutExtensionMs), [0, 0, 300, 700]);
  });
});
