import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { SwitchoverAnswer } from '@radondb/api';
import { planSwitchover } from '../../src/ha/member/switchover/switchover.ts';
import { elect, gtids, open, revoke } from '../core/builders.ts';
import { aMember, eventually, type Harness, OPEN_UNDER_A } from './fakes/a-member.ts';

function inSync(executed: string): never {
  const mysql = {
    ioRunning: true,
    sqlRunning: true,
    lagMs: 0,
    gtidExecuted: gtids(executed).toString(),
  };
  return { member: 'C', state: 'following', why: '', mysql } as never;
}

/** B serves epoch 2; C is in sync with it. */
async function aPrimaryWithAReplica(t: Parameters<typeof aMember>[0]): Promise<Harness> {
  const harness = await aMember(t, { log: [...OPEN_UNDER_A, revoke(2)] });
  await harness.reaches('closed');
  harness.raft.commit(elect(2, 'B', '1:1-9'));
  await harness.reaches('primary');
  harness.reports.set('C', inSync(`1:1-9 2:1-200`));
  return harness;
}

function toC({ member }: Harness): Promise<SwitchoverAnswer> {
  return member.switchover({ to: 'C', timeoutMs: 5_000 }, AbortSignal.timeout(5_000));
}

suite('a switchover', () => {
  test('disconnects clients, waits for commits and stops writes, without killing mysqld', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, journal, server, ask, file } = harness;
    journal.length = 0;
    const done = toC(harness);
    await eventually('revoked', () => raft.proposed.some((e) => e.kind === 'revoke'));
    const order = ['longTransactions', 'shut', 'isQuiet', 'denyWrites'].map((v) =>
      journal.lastIndexOf(v),
    );
    assert.deepEqual(
      order,
      [...order].sort((a, b) => a - b),
      journal.join('; '),
    );
    const answer = await ask(3);
    assert.equal(answer.source, 'live');
    assert.equal(file.record.inService, null);
    raft.commit(elect(3, 'C', `1:1-9 2:1-200`), open(3, '3:1'));
    assert.deepEqual([(await done).from, (await done).to, (await done).epoch], ['B', 'C', 3]);
    await eventually('follows C', () => server.receiver?.source.endsWith(':3') === true);
    assert.equal(server.calls('kill'), 0);
  });

  test('refuses a terminating target', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const fit: object = inSync('1:1-9 2:1-200');
    harness.reports.set('C', { ...fit, leaving: true } as never);
    await assert.rejects(toC(harness), /C is not in sync: it is shutting down/u);
  });

  test('is announced first, and waits for proxied sessions before it disconnects clients', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, journal, health } = harness;
    assert.equal(health().handsOver, undefined);
    let staying = 4;
    const announced: (boolean | undefined)[] = [];
    server.sql.proxiedSessions = async () => {
      announced.push(health().handsOver);
      assert.ok(!journal.slice(journal.lastIndexOf('longTransactions')).includes('shut'));
      staying -= 1;
      return { all: staying, inTransaction: 0, events: 0 };
    };
    const done = toC(harness).catch(() => undefined);
    await eventually('revoked', () => raft.proposed.some((e) => e.kind === 'revoke'));
    assert.deepEqual(announced, [undefined, true, true, true]);
    raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
    await done;
    assert.equal(health().handsOver, undefined);
  });

  test('lets idle sessions leave before writes pause, and lets them return if it is refused', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { server, health } = harness;
    const seen: unknown[] = [];
    server.sql.proxiedSessions = async () => {
      seen.push([health().idleSessionsLeave, health().handsOver]);
      if (seen.length === 1) return { all: 400, inTransaction: 0, events: 0 };
      server.sql.isQuiet = () => Promise.reject(new Error('busy'));
      return { all: 1, inTransaction: 0, events: 0 };
    };
    await assert.rejects(toC(harness), /busy/);
    assert.deepEqual(seen, [
      [undefined, undefined],
      [true, undefined],
    ]);
    assert.equal(health().idleSessionsLeave, undefined);
  });

  test('does not ask idle sessions to leave if the first catch-up fails', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { server, health } = harness;
    const seen: unknown[] = [];
    server.sql.proxiedSessions = async () => {
      seen.push(health().idleSessionsLeave);
      server.sql.content = () => Promise.reject(new Error('busy'));
      return { all: 400, inTransaction: 0, events: 0 };
    };
    await assert.rejects(toC(harness), /busy/);
    assert.deepEqual(seen, [undefined]);
  });

  test('records its steps in the cluster log, and measures the outage from the announcement', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, health } = harness;
    let announcedAtMs = 0;
    server.sql.proxiedSessions = async () => {
      if (announcedAtMs === 0 && health().handsOver) announcedAtMs = Date.now();
      return { all: Date.now() < announcedAtMs + 20 ? 1 : 0, inTransaction: 0, events: 0 };
    };
    const done = toC(harness);
    await eventually('revoked', () => raft.proposed.some((e) => e.kind === 'revoke'));
    raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
    const entry = raft.proposed.find((e) => e.kind === 'revoke');
    assert.ok(entry?.kind === 'revoke' && entry.noticedAtMs <= announcedAtMs);
    const { steps = [], noticedAtMs, atMs } = entry;
    const names = steps.map(({ name }) => name);
    assert.deepEqual(names.toSorted(), [
      'clientsLeft',
      'quiet',
      'readOnly',
      'shut',
      'targetHasAll',
    ]);
    assert.deepEqual([names[0], names[1], names[4]], ['clientsLeft', 'shut', 'targetHasAll']);
    const times = [noticedAtMs, ...steps.map((step) => step.atMs), atMs];
    assert.deepEqual(
      times,
      times.toSorted((a, b) => a - b),
    );
    assert.ok((steps[0]?.atMs ?? 0) >= announcedAtMs + 20);
    // The wall clock has whole milliseconds.
    assert.ok((await done).writesShutMs + 1 >= atMs - noticedAtMs);
  });

  test('proceeds if sessions do not leave or cannot be counted', async (t) => {
    const inTransaction = async () => ({ all: 1, inTransaction: 1, events: 0 });
    for (const answer of [inTransaction, async () => await Promise.reject(new Error('busy'))]) {
      const harness = await aPrimaryWithAReplica(t);
      harness.server.sql.proxiedSessions = answer;
      const done = toC(harness).catch(() => undefined);
      await eventually('revoked', () => harness.raft.proposed.some((e) => e.kind === 'revoke'));
      harness.raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
      await done;
    }
  });

  test('waits longer for an active transaction than for an idle one', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const beganAtMs = performance.now();
    let events = 0;
    harness.server.sql.proxiedSessions = async () => {
      const isOver = performance.now() > beganAtMs + 400;
      events += 1;
      return isOver
        ? { all: 0, inTransaction: 0, events: 0 }
        : { all: 1, inTransaction: 1, events };
    };
    const done = toC(harness).catch(() => undefined);
    await eventually('revoked', () => harness.raft.proposed.some((e) => e.kind === 'revoke'));
    assert.ok(performance.now() >= beganAtMs + 400);
    harness.raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
    await done;
  });

  test('keeps accepting writes until a lagging target has caught up', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, journal } = harness;
    harness.reports.set('C', inSync('1:1-9'));
    const asked = t.mock.method(harness.reports, 'get');
    journal.length = 0;
    const done = toC(harness).catch(() => undefined);
    await eventually('looks at the target', () => journal.includes('content'));
    await eventually('asks on', () => asked.mock.callCount() > 3);
    assert.ok(!journal.includes('shut') && !server.offline && !server.readOnly);
    harness.reports.set('C', inSync('1:1-9 2:1-200'));
    await eventually('revoked', () => raft.proposed.some((e) => e.kind === 'revoke'));
    raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
    await done;
  });

  test('fails and names the primary if the target is not elected', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const done = toC(harness);
    const said = assert.rejects(done, /C was not ready .* B is the primary \(epoch 3\)/);
    await eventually('revoked', () => harness.raft.proposed.some((e) => e.kind === 'revoke'));
    harness.raft.commit(elect(3, 'B', '1:1-9 2:1-200'), open(3, '3:1'));
    await said;
  });

  test('is canceled if a commit stays in doubt, and writes resume in the same epoch', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, reaches } = harness;
    server.waiting = 1;
    await assert.rejects(toC(harness), /in doubt/);
    await reaches('primary');
    await eventually('open', () => !server.offline && !server.readOnly);
    assert.equal(raft.proposed.filter((e) => e.kind === 'revoke').length, 0);
  });

  test('pauses mysqld if the lease expires while clients are still connected (I7)', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, reaches, context } = harness;
    server.make('shut', async () => {
      server.make('shut', 'works');
      raft.reachable = false;
      await eventually('the lease is over', () => !context.lease.valid);
      throw new Error('some are left at the deadline');
    });
    await assert.rejects(toC(harness), /some are left/);
    await eventually('paused', () => server.stopped);
    await reaches('fenced');
    raft.reachable = true;
    await reaches('primary');
  });

  test('leaves the primary writable when canceled, even if the first attempt to revert fails', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { server } = harness;
    const { shut } = server.sql;
    server.sql.shut = async (deadlineMs) => {
      harness.reports.set('C', inSync('1:1-9'));
      await shut(deadlineMs);
    };
    const allow = server.sql.allowWrites;
    let attempts = 0;
    server.sql.allowWrites = async () => {
      attempts += 1;
      if (attempts === 1) throw new Error('busy');
      await allow();
    };
    await assert.rejects(toC(harness), /busy/);
    await eventually('writable and open', () => !server.offline && !server.readOnly);
  });

  test('is canceled if revoke times out, and a late revoke then kills mysqld (X3)', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, reaches, server, ask } = harness;
    const propose = raft.propose.bind(raft);
    raft.propose = async (data) => {
      await propose(data).catch(() => undefined);
      throw new Error('no answer');
    };
    raft.reachable = false;
    await assert.rejects(toC(harness), /no answer/);
    raft.reachable = true;
    await reaches('primary');
    raft.commit(revoke(3));
    assert.equal((await ask(3)).source, 'files', 'it may have accepted writes since');
    assert.ok(server.calls('kill') > 0);
  });

  test('is never canceled after the promise (X3)', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, file } = harness;
    const propose = raft.propose.bind(raft);
    raft.propose = async (data) => {
      await propose(data);
      throw new Error('the answer was lost');
    };
    await assert.rejects(toC(harness), /the answer was lost/);
    await eventually('promised', () => file.record.promise === 3);
    assert.ok(server.offline && server.readOnly);
    assert.equal(server.calls('open'), 1, 'only at its own opening');
  });

  test('is aborted by a new epoch, so that it does not delay the promise', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, server, ask } = harness;
    server.waiting = 1;
    const denied = server.calls('denyWrites');
    const done = toC(harness);
    const refused = assert.rejects(done, /another election/);
    // The preparation calls isQuiet too, so wait for denyWrites instead.
    await eventually('waits for quiet', () => server.calls('denyWrites') > denied);
    raft.commit(revoke(3));
    assert.equal((await ask(3)).source, 'files');
    await refused;
  });

  test('is refused if the member has stopped being the primary since the plan', async (t) => {
    const harness = await aPrimaryWithAReplica(t);
    const { raft, reports, server, member, ask } = harness;
    // The plan is made while B is primary; a failover comes before its turn.
    const fit = inSync('1:1-9 2:1-200');
    let asked = false;
    server.sql.longTransactions = async () => [];
    Object.defineProperty(harness.context.peers, 'status', {
      value: async (name: string) => {
        if (!asked) {
          asked = true;
          raft.commit(revoke(3));
          await ask(3);
          raft.commit(elect(3, 'C', '1:1-9 2:1-200'), open(3, '3:1'));
          await eventually('follows C', () => server.receiver?.source.endsWith(':3') === true);
        }
        if (reports.get(name) === undefined) throw new Error('does not answer');
        return fit;
      },
    });
    await assert.rejects(toC(harness), /no longer/);
    assert.ok(server.receiver !== null);
    assert.equal(raft.proposed.filter((e) => e.kind === 'revoke').length, 0);
    await eventually('says so', () => member.state !== 'fenced');
  });

  for (const [what, to, why] of [
    ['a member that does not answer', 'A', /A is not in sync/],
    ['an unknown member', 'X', /not a voter/],
    ['the primary itself', 'B', /already the primary/],
  ] as const) {
    test(`to ${what} is refused before any client is disconnected`, async (t) => {
      const { member, server } = await aPrimaryWithAReplica(t);
      const asked = member.switchover({ to, timeoutMs: 1_000 }, AbortSignal.timeout(1_000));
      await assert.rejects(asked, why);
      assert.ok(!server.offline);
    });
  }
});

test('a member that differs takes over only by name, or from a stopping primary without a choice', async (t) => {
  const { context, reports } = await aPrimaryWithAReplica(t);
  const near = reports.get('C');
  reports.set('A', { ...near, member: 'A' });
  const target = (nonPromotable: string[], to: string | null = null) => {
    const election = { preferred: [], nonPromotable, differing: ['A'] };
    const config = { ...context.config, election };
    return planSwitchover({ ...context, config }, { to, timeoutMs: 20_000 });
  };
  assert.equal(await target(['A', 'C']), 'C');
  reports.set('C', { ...near, mysql: { ...near.mysql, lagMs: 3_000 } });
  assert.equal(await target(['A']), 'C');
  reports.delete('C');
  await assert.rejects(target(['A']), /same rows as B/);
  assert.equal(await target(['A'], 'A'), 'A');
  context.switchoverState.isTerminating = true;
  assert.equal(await target(['A']), 'A');
});
