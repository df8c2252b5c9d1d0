import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import type { PromiseAnswer } from '@radondb/api';
import type { Clock } from '@radondb/runtime';
import { Cluster } from '../../src/ha/cluster/cluster.ts';
import { Coordinator, type CoordinatorDeps } from '../../src/ha/cluster/coordinator.ts';
import { EventLoopMonitor, SAMPLE_MS } from '../../src/ha/cluster/event-loop.ts';
import { HealthTable } from '../../src/ha/cluster/health-table.ts';
import type { ClusterEntry } from '../../src/ha/core/cluster-log.ts';
import type { Peers } from '../../src/ha/ports.ts';
import { aHealth, elect, found, gtids, open, revoke, uuid } from '../core/builders.ts';
import {
  aConfig,
  afterSomeTicks,
  CLOCK,
  eventually,
  FakeRaft,
  OPEN_UNDER_A,
  SILENT,
} from './fakes/a-member.ts';

function anAnswer(member: string, epoch: number, content = '1:1-9'): PromiseAnswer {
  return {
    member,
    epoch,
    content: gtids(content).toString(),
    executed: gtids(content).toString(),
    purged: '',
    serverUuid: uuid('ABC'.indexOf(member) + 1),
    amnesiac: false,
    whole: true,
    clonedSince: false,
    lastPrimaryEpoch: null,
    source: 'live',
    candidate: true,
    reason: null,
    priority: 0,
  };
}

interface Led {
  readonly loop: EventLoopMonitor;
  readonly coordinator: Coordinator;
  readonly leaving: Set<string>;
  readonly raft: FakeRaft;
  readonly cluster: Cluster;
  readonly health: HealthTable;
  /** Each member's answer to a promise request. */
  readonly answers: Map<string, (epoch: number) => Promise<PromiseAnswer>>;
  readonly asked: string[];
  proposed(kind: ClusterEntry['kind']): number;
}

/** B is the raft leader. All members are connected and have reported. */
function aLeader(
  t: TestContext,
  log: readonly ClusterEntry[] = OPEN_UNDER_A,
  clock: Clock = CLOCK,
): Led {
  const cluster = new Cluster({ clock: CLOCK, log: SILENT });
  const raft = new FakeRaft(cluster);
  cluster.attach(raft);
  raft.commit(...log);
  raft.role = 'leader';
  raft.peers = [1, 2, 3].map((id) => ({ id, connected: true, lastActiveAgoMs: 10 }));
  const health = new HealthTable(CLOCK);
  const answers = new Map<string, (epoch: number) => Promise<PromiseAnswer>>();
  for (const member of ['A', 'B', 'C']) {
    health.hear(aHealth({ member, serving: member === 'A' ? 1 : null }));
    answers.set(member, async (epoch) => anAnswer(member, epoch));
  }
  const asked: string[] = [];
  const answer = async (member: string, epoch: number): Promise<PromiseAnswer> => {
    asked.push(`${member} ${epoch}`);
    const give = answers.get(member);
    if (give === undefined) throw new Error('does not answer');
    return await give(epoch);
  };
  const leaving = new Set<string>();
  // Real CPU starvation of the test would postpone the transfer of leadership.
  const loop = new EventLoopMonitor(clock, SILENT, () => ({ ranMs: 0, waitedMs: 0 }));
  loop.sample();
  const timer = setInterval(() => loop.sample(), SAMPLE_MS);
  const deps: CoordinatorDeps = {
    loop,
    config: aConfig('B'),
    peers: {
      promise: async (member: string, { epoch }: { epoch: number }) => await answer(member, epoch),
      status: async (member: string) => ({ leaving: leaving.has(member) }),
    } as unknown as Peers,
    recovered: null,
    promiseHere: async (epoch) => await answer('B', epoch),
    clock,
    log: SILENT,
    ...{ cluster, raft, health },
  };
  cluster.markCaughtUp();
  const coordinator = new Coordinator(deps);
  const end = new AbortController();
  const running = coordinator.run(end.signal);
  t.after(async () => {
    clearInterval(timer);
    end.abort();
    await running;
  });
  const proposed = (kind: ClusterEntry['kind']): number =>
    raft.proposed.filter((e) => e.kind === kind).length;
  return { loop, coordinator, leaving, raft, cluster, health, answers, asked, proposed };
}

suite('the raft leader', () => {
  const once = [...OPEN_UNDER_A, revoke(2), elect(2, 'A', '1:1-9')];
  for (const [whom, log] of [
    ['a member that no other voter can replace', once],
    ['a member that is elected again', [...once, revoke(3), elect(3, 'A', '1:1-9')]],
    ['the only voter', [found('A'), ...once.slice(1)]],
  ])
    test(`waits for a long crash recovery of ${whom}`, async (t) => {
      let aheadMs = 0;
      t.mock.method(CLOCK, 'monotonicMs', () => performance.now() + aheadMs);
      const { raft, cluster, health, proposed } = aLeader(t, log);
      const { epoch } = cluster.state;
      const reports = async (mysqld, forMs) => {
        for (const endMs = aheadMs + forMs; aheadMs < endMs; aheadMs += 150)
          health.hear(aHealth({ member: 'A', epoch, mysqld }));
        await afterSomeTicks(raft);
      };
      await reports('starting', 200_000);
      await reports('up', 10_000);
      assert.equal(proposed('revoke'), 0);
      await reports('up', 200_000);
      assert.notEqual(proposed('revoke'), 0, 'the promotion itself still has a deadline');
    });

  test('revokes during a leadership transfer to a primary that has died', async (t) => {
    const { raft, proposed } = aLeader(t);
    let asked = 0;
    raft.transferLeadership = async () => {
      asked += 1;
      await new Promise(() => undefined);
    };
    await eventually('leadership is handed over', () => asked > 0);
    raft.peers = raft.peers.map((p) => (p.id === 1 ? { ...p, connected: false, gone: true } : p));
    await eventually('revoked', () => proposed('revoke') > 0);
  });

  test('elects even if answers take longer than they are usually valid', async (t) => {
    // The clock runs 100 times as fast. Answers are valid for 3 s, and these take 10 s.
    const fast = { ...CLOCK, monotonicMs: () => performance.now() * 100 };
    const { answers, asked, proposed } = aLeader(t, [...OPEN_UNDER_A, revoke(2)], fast);
    asked.length = 0;
    answers.delete('C');
    for (const [member, firstMs] of [
      ['A', 0],
      ['B', 70],
    ] as const) {
      let restMs: number = firstMs;
      answers.set(member, async (epoch) => {
        await new Promise((resolve) => setTimeout(resolve, restMs));
        restMs = 100;
        return anAnswer(member, epoch);
      });
    }
    await eventually('elected', () => proposed('elect') > 0);
    const answered = asked.filter((question) => !question.startsWith('C'));
    assert.ok(
      answered.length <= 6,
      `at once, not when chance brings two together: ${answered.length}`,
    );
  });

  test('revokes when mysqld of the primary exits, and elects the member with all transactions', async (t) => {
    const { health, raft, cluster, answers } = aLeader(t);
    answers.delete('A');
    answers.set('B', async (epoch) => anAnswer('B', epoch, '1:1-8'));
    health.hear(aHealth({ sequence: 2, mysqld: 'exited' }));
    await eventually('elected', () => cluster.state.phase === 'elected');
    const entry = raft.proposed.find((e) => e.kind === 'elect');
    assert.deepEqual(entry?.kind === 'elect' ? [entry.primary, entry.base] : [], [
      'C',
      gtids('1:1-9').toString(),
    ]);
  });

  test('does nothing after it has lost leadership', async (t) => {
    const { health, raft, proposed } = aLeader(t);
    raft.role = 'follower';
    health.hear(aHealth({ sequence: 2, mysqld: 'exited' }));
    await afterSomeTicks(raft);
    assert.equal(proposed('revoke'), 0);
  });

  test('retries missing answers, and ignores those for another epoch or member (I3)', async (t) => {
    const { answers, cluster, asked } = aLeader(t, [...OPEN_UNDER_A, revoke(2)]);
    answers.delete('A');
    answers.set('B', async () => anAnswer('B', 1));
    answers.set('C', async () => anAnswer('B', 2));
    await eventually('asked twice', () => asked.filter((a) => a === 'A 2').length > 1);
    assert.equal(cluster.state.phase, 'revoked');
    answers.set('B', async (epoch) => anAnswer('B', epoch));
    answers.set('C', async (epoch) => anAnswer('C', epoch));
    await eventually('elected', () => cluster.state.phase === 'elected');
  });

  test('ignores the answer of a replaced pod that is still running (X14)', async (t) => {
    const { answers, cluster, asked, raft } = aLeader(t, [...OPEN_UNDER_A, revoke(2)]);
    answers.delete('A');
    raft.members = [1, 2, 3].map((id) => ({ id, voter: true, ...(id === 3 && { since: 57 }) }));
    await eventually('asked twice', () => asked.filter((a) => a === 'C 2').length > 1);
    assert.equal(cluster.state.phase, 'revoked');
    answers.set('C', async (epoch) => ({ ...anAnswer('C', epoch), memberSince: 57 }));
    await eventually('elected', () => cluster.state.phase === 'elected');
  });

  test('rejects an answer whose executed set exceeds its content', async (t) => {
    const { answers, cluster, asked } = aLeader(t, [...OPEN_UNDER_A, revoke(2)]);
    answers.delete('A');
    answers.set('C', async (epoch) => ({
      ...anAnswer('C', epoch),
      executed: gtids('1:1-99').toString(),
    }));
    await eventually('asked', () => asked.filter((a) => a === 'C 2').length > 1);
    assert.equal(cluster.state.phase, 'revoked');
  });

  test('requests new promises for an epoch that another leader has started', async (t) => {
    const { raft, asked, answers, cluster } = aLeader(t, [...OPEN_UNDER_A, revoke(2)]);
    for (const member of ['A', 'C']) answers.delete(member);
    await eventually('asked for 2', () => asked.includes('C 2'));
    raft.commit(revoke(3));
    await eventually('asked for 3', () => asked.includes('C 3'));
    answers.set('C', async (epoch) => anAnswer('C', epoch));
    await eventually('elected', () => cluster.state.phase === 'elected');
    assert.equal(cluster.state.epoch, 3);
  });

  test('decides again after a proposal with an unknown outcome', async (t) => {
    const { health, raft, proposed, cluster, answers } = aLeader(t);
    for (const member of ['A', 'B', 'C']) answers.delete(member);
    raft.reachable = false;
    health.hear(aHealth({ sequence: 2, mysqld: 'exited' }));
    await eventually('tried', () => proposed('revoke') > 1);
    raft.reachable = true;
    await eventually('revoked', () => cluster.state.epoch === 2);
    const before = proposed('revoke');
    await afterSomeTicks(raft);
    assert.equal(proposed('revoke'), before, 'epoch 2 is revoked: there is nothing to repeat');
  });

  test('starts no election while the whole cluster stops, but does if a majority stays', async (t) => {
    let aheadMs = 0;
    const clock = { ...CLOCK, monotonicMs: () => performance.now() + aheadMs };
    const { coordinator, leaving, health, raft, proposed } = aLeader(t, OPEN_UNDER_A, clock);
    leaving.add('C');
    coordinator.retire();
    health.hear(aHealth({ sequence: 2, mysqld: 'exited' }));
    for (; aheadMs < 3_000; aheadMs += 50) coordinator.tick();
    await afterSomeTicks(raft);
    assert.equal(proposed('revoke'), 0);
    leaving.clear();
    await eventually('revoked', () => proposed('revoke') > 0);
  });

  test('bootstraps a new cluster', async (t) => {
    const { cluster } = aLeader(t, []);
    await eventually('founded', () => cluster.state.clusterId === 'c');
    assert.deepEqual(cluster.state.config.voters, ['A', 'B', 'C']);
  });

  test('leaves a healthy cluster alone', async (t) => {
    const { proposed, raft } = aLeader(t, [
      found('A', 'B', 'C'),
      revoke(1),
      elect(1, 'A'),
      open(1),
    ]);
    await afterSomeTicks(raft);
    assert.deepEqual([proposed('revoke'), proposed('elect')], [0, 0]);
  });
});

suite('the coordinator of a healthy cluster', () => {
  /** B in virtual time, after some quiet seconds. The primary is the raft leader. */
  function anIdleAgent(t: TestContext, primary: 'A' | 'B') {
    let nowMs = 0;
    t.mock.method(CLOCK, 'monotonicMs', () => nowMs);
    const led = aLeader(t, [found('A', 'B', 'C'), revoke(1), elect(1, primary), open(1)]);
    const { raft, health, loop, cluster } = led;
    const propose = t.mock.method(cluster, 'propose', () => new Promise(() => {}));
    raft.role = primary === 'B' ? 'leader' : 'follower';
    raft.peers = raft.peers.map((it) => ({ ...it, lastActiveAgoMs: null }));
    const reports = [...'ABC'].map((member) =>
      aHealth({ member, serving: member === primary ? 1 : null }),
    );
    const pass = (ms: number, reporting = 'ABC', stepMs = SAMPLE_MS): void => {
      for (const endMs = nowMs + ms; nowMs < endMs; loop.sample()) {
        nowMs += stepMs;
        for (const it of reports)
          if (nowMs % 400 === 0 && reporting.includes(it.member)) health.hear(it);
      }
    };
    const becomeLeader = (): void => {
      raft.role = 'leader';
      raft.changed();
    };
    pass(4_000);
    return { ...led, pass, becomeLeader, hasRevoked: () => propose.mock.callCount() > 0 };
  }

  for (const primary of ['A', 'B'] as const)
    test(`decides only when a voter could have fallen silent (primary ${primary})`, (t) => {
      const { raft, pass } = anIdleAgent(t, primary);
      raft.statusCalls = 0;
      pass(10_000);
      assert.ok(raft.statusCalls >= 10 && raft.statusCalls <= 40, String(raft.statusCalls));
    });

  test('revokes without waiting for a tick when its own mysqld exits', (t) => {
    const { health, hasRevoked } = anIdleAgent(t, 'B');
    health.hear(aHealth({ member: 'B', sequence: 2, mysqld: 'exited' }));
    assert.ok(hasRevoked());
  });

  type Agent = ReturnType<typeof anIdleAgent>;
  const deadlines: Record<string, [afterMs: number, begin: (agent: Agent) => void]> = {
    'a silent primary': [360, ({ pass }) => pass(600, 'BC')],
    'a broken connection': [
      80,
      ({ raft }) => {
        raft.peers = raft.peers.map((it) => ({ ...it, connected: it.id !== 1 }));
      },
    ],
    'the reconnection after an outage of the network': [2_000, ({ pass }) => pass(1_180, 'B')],
    'the reconnection after a suspension': [2_000, ({ pass }) => pass(1_200, 'BC', 1_200)],
  };
  for (const [what, [afterMs, begin]] of Object.entries(deadlines))
    test(`keeps the deadline of ${what}`, (t) => {
      const agent = anIdleAgent(t, 'A');
      begin(agent);
      agent.becomeLeader();
      agent.pass(afterMs - SAMPLE_MS, 'BC');
      assert.ok(!agent.hasRevoked());
      agent.pass(SAMPLE_MS, 'BC');
      assert.ok(agent.hasRevoked());
    });

  test('keeps the deadline of a primary that cannot renew its lease', (t) => {
    const { health, pass, hasRevoked } = anIdleAgent(t, 'B');
    health.hear(aHealth({ member: 'B', sequence: 2, serving: 1, paused: true }));
    pass(5_000, 'AC');
    assert.ok(!hasRevoked());
    pass(SAMPLE_MS, 'AC');
    assert.ok(hasRevoked());
  });
});
