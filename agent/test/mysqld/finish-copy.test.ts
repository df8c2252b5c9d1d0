import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unlessStalled } from '../../src/ha/mysqld/clone/finish-copy.ts';

const MINUTE = 60_000;

for (const [what, progressMinutes, expected] of [
  ['may take an hour while mysqld makes progress', 60, 'done after 60'],
  ['end after ten minutes without progress', 20, 'mysqld made no progress for 10 minutes after 31'],
] as const)
  test(`the last statements of a clone ${what}`, async (t) => {
    t.mock.timers.enable({ apis: ['setInterval', 'setTimeout', 'Date'] });
    const work = new Promise((resolve) => setTimeout(resolve, 60 * MINUTE, 'done'));
    const outcome = unlessStalled(work, async () => Date.now() - progressMinutes * MINUTE)
      .catch(({ message }) => message)
      .then((it) => `${it} after ${Date.now() / MINUTE}`);
    while (Date.now() < 60 * MINUTE) {
      t.mock.timers.tick(MINUTE);
      await new Promise((resolve) => setImmediate(resolve));
    }
    assert.equal(await outcome, expected);
  });
