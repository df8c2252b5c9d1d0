import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awaitDonor } from '../src/job/await-donor.ts';

for (const [what, backlogAt, expected] of [
  ['shrinks for hours', (minute) => 180 - minute, ['replica', 180]],
  ['grows during a statement', (minute) => Math.min(minute, 100 - minute), ['replica', 100]],
  ['fluctuates', (minute) => 100 + (minute % 5), ['primary', 62]],
  ['keeps growing', (minute) => minute, ['primary', 62]],
] as const) {
  test(`a backup clones the ${expected[0]} if the backlog ${what}`, async (t) => {
    let minute = 0;
    t.mock.method(performance, 'now', () => minute * 60_000);
    const donor = async () => {
      minute += 1;
      const replicaBacklog = backlogAt(minute);
      return replicaBacklog > 0 ? { member: 'primary', replicaBacklog } : { member: 'replica' };
    };
    const { member } = await awaitDonor({ signal: t.signal, report() {} }, { donor }, 0);
    assert.deepEqual([member, minute], expected);
  });
}
