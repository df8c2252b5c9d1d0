import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../test/support/wait.ts';
import { pollMembers } from '../src/cluster/member-poller.ts';

for (const wake of ['refresh', 'alert', 'failure', 'deadline'] as const)
  test(`a healthy cluster is not polled again until the next ${wake}`, async (t) => {
    const polledIn: number[] = [];
    let round = 0;
    let refreshed: Promise<unknown> | undefined;
    const poller = pollMembers({
      client: { status: async () => ({ epoch: polledIn.push(round) }) },
      peers: [{ name: 'demo-0', host: '127.0.0.1', apiPort: 1 }],
      signal: t.signal,
      onReport() {},
      everyMs: 20,
      isHealthy() {
        if (++round !== 3) return true;
        if (wake === 'alert') poller.alert();
        if (wake === 'refresh') refreshed = poller.refresh().then(() => poller.report('demo-0'));
        return wake !== 'failure';
      },
    });
    await eventually('the second poll', () => polledIn.length > 1);
    assert.equal(polledIn[1], wake === 'deadline' ? 20 : 3);
    if (wake === 'refresh') assert.deepEqual(await refreshed, { epoch: 2 });
  });
