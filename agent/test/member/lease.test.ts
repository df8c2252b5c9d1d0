import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { Lease } from '../../src/ha/cluster/lease.ts';
import type { RaftNode } from '../../src/ha/ports.ts';
import { CLOCK, eventually } from './fakes/a-member.ts';

const LEASE_MS = 200;

function aRaft(read: () => Promise<unknown>): RaftNode {
  return { read } as unknown as RaftNode;
}

suite('the lease (I7)', () => {
  test('starts with the first confirmation, expires without one, and notifies of both', async (t) => {
    let reachable = true;
    let changes = 0;
    const end = new AbortController();
    const lease = new Lease({ clock: CLOCK, leaseMs: LEASE_MS });
    lease.onChange(() => {
      changes += 1;
    });
    const raft = aRaft(() =>
      reachable ? Promise.resolve() : Promise.reject(new Error('no leader')),
    );
    const kept = lease.keep(raft, () => true, end.signal);
    t.after(async () => {
      end.abort();
      await kept;
    });
    assert.equal(lease.valid, false);
    await eventually('valid', () => lease.valid);
    assert.equal(changes, 1);
    reachable = false;
    await eventually('expired', () => !lease.valid);
    await eventually('told', () => changes >= 2);
  });

  test('does not notify before it expires when the timer fires early', async (t) => {
    let reachable = true;
    const told: boolean[] = [];
    const end = new AbortController();
    // By this clock every timer is early, as real ones are by up to a millisecond.
    const slow = { ...CLOCK, monotonicMs: () => performance.now() / 3 };
    const lease = new Lease({ clock: slow, leaseMs: LEASE_MS });
    lease.onChange(() => told.push(lease.valid));
    const raft = aRaft(() => (reachable ? Promise.resolve() : Promise.reject(new Error('none'))));
    const kept = lease.keep(raft, () => true, end.signal);
    t.after(async () => {
      end.abort();
      await kept;
    });
    await eventually('valid', () => lease.valid);
    reachable = false;
    await eventually('told its end', () => told.includes(false));
    assert.deepEqual(told, [true, false]);
  });

  test('counts from the start of the read, so a late confirmation does not renew it', async (t) => {
    let now = 0;
    const answers: (() => void)[] = [];
    const end = new AbortController();
    const lease = new Lease({
      clock: { monotonicMs: () => now, unixMs: () => now },
      leaseMs: LEASE_MS,
    });
    const kept = lease.keep(
      aRaft(() => new Promise<void>((resolve) => answers.push(resolve))),
      () => true,
      end.signal,
    );
    t.after(async () => {
      for (const answer of answers) answer();
      end.abort();
      await kept;
    });
    await eventually('asked', () => answers.length === 1);
    now = LEASE_MS + 1;
    answers[0]?.();
    await eventually('asked again', () => answers.length === 2);
    assert.equal(lease.valid, false);
    now += LEASE_MS / 2;
    answers[1]?.();
    await eventually('valid', () => lease.valid);
    assert.ok(lease.remainingMs <= LEASE_MS / 2 + 1, String(lease.remainingMs));
  });

  test('is renewed at once on request, whatever the interval', async (t) => {
    let asked = 0;
    const end = new AbortController();
    const lease = new Lease({ clock: CLOCK, leaseMs: 3_600_000 });
    let elected = false;
    const raft = aRaft(async () => {
      asked += 1;
    });
    const kept = lease.keep(raft, () => elected, end.signal);
    t.after(async () => {
      end.abort();
      await kept;
    });
    assert.equal(asked, 0);
    elected = true;
    lease.askNow();
    await eventually('valid', () => lease.valid);
  });

  test('is not renewed while it is not needed', async (t) => {
    let asked = 0;
    let wanted = false;
    let looked = 0;
    const end = new AbortController();
    const lease = new Lease({ clock: CLOCK, leaseMs: 50 });
    const raft = aRaft(async () => {
      asked += 1;
    });
    const kept = lease.keep(
      raft,
      () => {
        looked += 1;
        return wanted;
      },
      end.signal,
    );
    t.after(async () => {
      end.abort();
      await kept;
    });
    await eventually('not wanted a few times', () => {
      lease.askNow();
      return looked > 3;
    });
    assert.equal(asked, 0);
    wanted = true;
    lease.askNow();
    await eventually('asked', () => asked > 0);
  });
});
