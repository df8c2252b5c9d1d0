import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import {
  COORDINATION_TIMES,
  coordinate,
  type LeaderDecision,
} from '../../src/ha/core/coordinate.ts';
import {
  aCluster,
  aHealth,
  aLeaderView,
  anOpenCluster,
  aPromise,
  aSight,
  elect,
  found,
  revoke,
} from './builders.ts';

function summarize(decision: LeaderDecision): string {
  return decision.do === 'wait'
    ? decision.reason
    : decision.do === 'revoke'
      ? `revoke: ${decision.cause}`
      : decision.do === 'elect'
        ? `elect ${decision.choice.member}`
        : decision.do;
}

type Sight = Parameters<typeof aSight>[0];

/** The view of leader B on the open cluster, with the given observation of primary A. */
function whenA(
  sight: Sight,
  change: Parameters<typeof aLeaderView>[0] = {},
): ReturnType<typeof aLeaderView> {
  const view = aLeaderView({ self: 'B', ...change });
  return { ...view, members: new Map([...view.members, ['A', aSight(sight)]]) };
}

suite('the leader of an open cluster', () => {
  test('does nothing while the primary serves', () => {
    assert.equal(summarize(coordinate(aLeaderView())), 'Open');
  });

  test('transfers raft leadership to a healthy primary', () => {
    const decision = coordinate(aLeaderView({ self: 'B' }));
    assert.deepEqual(decision, { do: 'transfer-leadership', to: 'A' });
  });

  test('does not transfer raft leadership to a primary with recent scheduling delays', () => {
    const decisions = [0, 400].map(
      (lateMs) => coordinate(whenA({ health: aHealth({ serving: 1 }), lateMs })).do,
    );
    assert.equal(decisions[0], 'transfer-leadership');
    assert.notEqual(decisions[1], 'transfer-leadership');
  });

  test('transfers it despite the delays if a change of voters cannot finish otherwise', () => {
    const decide = (voters: string, wanted: string) => {
      const view = whenA({ health: aHealth({ serving: 1 }), lateMs: 400 });
      const state = {
        ...view.state,
        config: { ...view.state.config, voters: [...voters] },
        settings: { ...view.state.settings, wanted: [...wanted] },
      };
      return coordinate({ ...view, state }).do;
    };
    assert.equal(decide('AB', 'ABC'), 'transfer-leadership');
    assert.equal(decide('ABC', 'AC'), 'transfer-leadership');
    assert.equal(decide('A', 'A'), 'transfer-leadership');
    assert.equal(decide('ABC', 'AB'), 'wait');
  });

  for (const [what, sight, cause] of [
    ['its mysqld has exited', { health: aHealth({ mysqld: 'exited' }) }, /mysqld of A exited/],
    ['its mysqld is down', { health: aHealth({ mysqld: 'down' }) }, /is down/],
    ['its connection broke', { disconnectedMs: 100 }, /connection to A was lost/],
    ['its address refuses connections', { disconnectedMs: 0, gone: true }, /to A was lost/],
    ['it is silent', { silentMs: 1_200 }, /stopped responding/],
    [
      'it is silent beyond the extended timeout',
      { silentMs: 1_700, lateMs: 5_000 },
      /stopped responding/,
    ],
    [
      'it does not accept clients',
      { notServingMs: COORDINATION_TIMES.openingMs + 1 },
      /not accepting clients/,
    ],
  ] as const) {
    test(`revokes when ${what}`, () => {
      assert.match(summarize(coordinate(whenA(sight))), cause);
    });
  }

  test('revokes the epoch only if commits and a clone wait for each other', () => {
    const decide = (a: object, b: object, c: Sight) => {
      const view = aLeaderView({ self: 'A' });
      const sights = [
        ['A', aSight({ health: aHealth({ serving: 1, ...a }) })],
        ['B', aSight({ health: aHealth({ member: 'B', mysqld: 'down', ...b }) })],
        ['C', aSight(c)],
      ] as const;
      return summarize(coordinate({ ...view, members: new Map(sights) }));
    };
    const gone = { disconnectedMs: 60_000, health: null };
    assert.match(decide({ hangs: true }, { clones: true }, gone), /commits on A wait for B/);
    assert.equal(decide({}, { clones: true }, gone), 'Open');
    for (const noDeadlock of [{ donor: 'C' }, { mysqld: 'starting' }, { mysqld: 'up' }])
      assert.equal(decide({ hangs: true }, { clones: true, ...noDeadlock }, gone), 'Open');
    assert.equal(decide({ hangs: true }, {}, gone), 'Open');
    const there = { health: aHealth({ member: 'C' }) };
    assert.equal(decide({ hangs: true }, { clones: true }, there), 'Open');
  });

  test('extends the failure timeout of a primary with recent scheduling delays', () => {
    const decide = (lateMs: number) => coordinate(whenA({ silentMs: 1_200, lateMs }));
    // These delays extend the timeout of 950 ms to 1,050 and 1,450 ms.
    assert.match(summarize(decide(200)), /stopped responding/);
    assert.notEqual(decide(400).do, 'revoke');
  });

  test('revokes when its mysqld hangs, though clients are still connected to it', () => {
    const health = aHealth({ mysqld: 'hung', serving: 1 });
    assert.match(summarize(coordinate(whenA({ health }))), /is not responding/);
  });

  test('revokes when health reports stop although raft still reaches the agent', () => {
    const health = aHealth({ serving: 1 });
    const long = COORDINATION_TIMES.reportMs + 1;
    assert.match(summarize(coordinate(whenA({ health, notServingMs: long }))), /stopped reporting/);
    const short = coordinate(whenA({ health, notServingMs: 1_500 }, { leaderForMs: 0 }));
    assert.equal(summarize(short), 'Open');
  });

  test('does not count the time without a raft leader against the primary', () => {
    for (const serving of [null, 1]) {
      const sight = { health: aHealth({ serving }), notServingMs: 30_000 };
      const decide = (leaderForMs: number) => summarize(coordinate(whenA(sight, { leaderForMs })));
      assert.equal(decide(50), 'Open');
      assert.match(
        decide(COORDINATION_TIMES.openingMs + 1),
        /not accepting clients|stopped reporting/,
      );
    }
  });

  test('revokes immediately if the primary was lost before this leader was elected', () => {
    for (const lost of [{ disconnectedMs: 300 }, { silentMs: 1_200 }])
      assert.equal(coordinate(whenA(lost, { leaderForMs: 0 })).do, 'revoke');
  });

  test('a leader that has never heard the primary gives it time', () => {
    const sight = { health: null, silentMs: Number.POSITIVE_INFINITY, notServingMs: 50 };
    assert.equal(summarize(coordinate(whenA(sight, { leaderForMs: 5 }))), 'Open');
    assert.match(summarize(coordinate(whenA(sight, { leaderForMs: 1_000 }))), /stopped responding/);
  });

  test('a report of an earlier epoch does not end this one', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'A'), {
      kind: 'open',
      epoch: 2,
      barrier: '',
      atMs: 0,
      steps: [],
    });
    const sight = { health: aHealth({ epoch: 1, mysqld: 'down' }), notServingMs: 100 };
    assert.equal(summarize(coordinate(whenA(sight, { state, phaseForMs: 10 }))), 'Open');
  });

  test('waits for spec.ha.failover.delay, even when mysqld has exited', () => {
    const failover = { enabled: true, delayMs: 3_000 };
    const dead = (notServingMs: number): LeaderDecision =>
      coordinate(whenA({ health: aHealth({ mysqld: 'exited' }), notServingMs }, { failover }));
    assert.equal(summarize(dead(1_000)), 'FailoverDelay');
    assert.match(summarize(dead(3_001)), /exited/);
  });

  test('immediateOnCrash skips the delay only for an exit that does not follow a failover', () => {
    const failover = { enabled: true, delayMs: 3_000, immediateOnCrash: true };
    const decide = (sight, change = {}) =>
      summarize(coordinate(whenA({ notServingMs: 10, ...sight }, { failover, ...change })));
    const exited = { health: aHealth({ mysqld: 'exited' }) };
    assert.match(decide(exited, { phaseForMs: 1_000 }), /^revoke/);
    for (const sight of [
      { health: aHealth({ mysqld: 'hung' }) },
      { silentMs: 2_000 },
      { disconnectedMs: 500 },
      { silentMs: 2_000, health: aHealth({ mysqld: 'exited', epoch: 0 }) },
    ])
      assert.equal(decide(sight), 'FailoverDelay');
    const after = (kind, phaseForMs) =>
      decide(exited, {
        state: { ...anOpenCluster(), failovers: [{ kind, steps: [] }] },
        phaseForMs,
      });
    assert.equal(after('failover', 59_000), 'FailoverDelay');
    assert.match(after('failover', 61_000), /^revoke/);
    assert.match(after('switchover', 1_000), /^revoke/);
  });

  test('with failover off, waits for an unreachable primary but revokes after a mysqld exit', () => {
    const failover = { enabled: false, delayMs: 0 };
    for (const lost of [{ disconnectedMs: 500 }, { silentMs: 2_000 }])
      assert.equal(summarize(coordinate(whenA(lost, { failover }))), 'FailoverDisabled');
    const exited = whenA({ health: aHealth({ mysqld: 'exited' }) }, { failover });
    assert.match(summarize(coordinate(exited)), /exited/);
  });
});

suite('the leader of a new cluster', () => {
  test('bootstraps it, waits for all voters, and starts the first epoch', () => {
    assert.equal(summarize(coordinate(aLeaderView({ state: aCluster() }))), 'found');
    const state = aCluster(found('A', 'B', 'C'));
    assert.match(summarize(coordinate(aLeaderView({ state }))), /first start/);
    const starting = whenA({ health: aHealth({ mysqld: 'starting' }) }, { state, phaseForMs: 100 });
    assert.equal(summarize(coordinate(starting)), 'Initialising');
  });

  test('settles for a quorum after the bootstrap timeout', () => {
    const state = aCluster(found('A', 'B', 'C'));
    const late = whenA({ health: null }, { state, phaseForMs: COORDINATION_TIMES.foundingMs + 1 });
    assert.match(summarize(coordinate(late)), /first start/);
  });
});

suite('the leader of a revoked epoch', () => {
  const state = anOpenCluster(revoke(2));
  const promises = [aPromise('B', '1:1-9'), aPromise('C', '1:1-9')];

  test('waits a little for a voter that is alive, never for the old primary', () => {
    const view = whenA(
      {},
      {
        state,
        promises: [aPromise('A', '1:1-9', { lastPrimaryEpoch: 1 }), promises[0]!],
        choosableForMs: 1,
      },
    );
    assert.equal(summarize(coordinate(view)), 'MoreAnswers');
    assert.match(
      summarize(coordinate({ ...view, choosableForMs: COORDINATION_TIMES.patienceMs })),
      /elect/,
    );
    assert.match(summarize(coordinate(whenA({}, { state, promises, choosableForMs: 0 }))), /elect/);
  });

  test('elects a switchover target immediately, and waits for it before electing another', () => {
    const planned = anOpenCluster(revoke(2, { planned: { from: 'A', to: 'C' } }));
    const view = whenA({}, { state: planned, promises, choosableForMs: 0 });
    assert.equal(summarize(coordinate(view)), 'elect C');
    const without = promises.filter((p) => p.member !== 'C');
    const old = aPromise('A', '1:1-9', { lastPrimaryEpoch: 1 });
    const waiting = { ...view, promises: [...without, old] };
    assert.equal(summarize(coordinate({ ...waiting, choosableForMs: 500 })), 'MoreAnswers');
    assert.match(summarize(coordinate({ ...waiting, choosableForMs: 1_000 })), /^elect [AB]$/);
  });

  test('with failover off nobody but the last primary is elected', () => {
    const failover = { enabled: false, delayMs: 0 };
    assert.equal(summarize(coordinate(whenA({}, { state, promises, failover }))), 'NoCandidate');
  });

  test('reports the missing voters (I10)', () => {
    const decision = coordinate(whenA({}, { state, promises: promises.slice(0, 1) }));
    assert.equal(summarize(decision), 'NoFenceQuorum');
    assert.match(decision.do === 'wait' ? decision.message : '', /missing: A, C/);
  });
});

suite('the leader of an elected epoch', () => {
  const state = anOpenCluster(revoke(2), elect(2, 'A'));

  test('waits for the promotion, and revokes if the member refuses, is lost or times out', () => {
    const preparing = { health: aHealth({ epoch: 2 }) };
    assert.equal(summarize(coordinate(whenA(preparing, { state, phaseForMs: 100 }))), 'Preparing');
    const refusing = { health: aHealth({ epoch: 2, candidate: false, why: 'applier stopped' }) };
    assert.match(
      summarize(coordinate(whenA(refusing, { state }))),
      /cannot be promoted.*applier stopped/,
    );
    assert.match(summarize(coordinate(whenA({ disconnectedMs: 90 }, { state }))), /was lost/);
    const slow = whenA(preparing, { state, phaseForMs: COORDINATION_TIMES.prepareMs + 1 });
    assert.match(summarize(coordinate(slow)), /was not promoted/);
    assert.equal(summarize(coordinate({ ...slow, leaderForMs: 50 })), 'Preparing', 'nobody led');
    assert.equal(summarize(coordinate({ ...slow, noCloneForMs: 50 })), 'Preparing', 'a clone');
  });

  test('ignores a refusal from an earlier epoch', () => {
    const old = { health: aHealth({ epoch: 1, candidate: false }) };
    assert.equal(summarize(coordinate(whenA(old, { state, phaseForMs: 100 }))), 'Preparing');
  });

  test('ignores a refusal that was reported before the election', () => {
    const health = aHealth({ epoch: 2, candidate: false, why: 'lacks data' });
    const said = (reportAgeMs: number) =>
      summarize(coordinate(whenA({ health, reportAgeMs }, { state, phaseForMs: 100 })));
    assert.equal(said(150), 'Preparing');
    assert.match(said(50), /cannot be promoted/);
  });

  test('backs off and extends the deadline after epochs that did not open', () => {
    const refusing = { health: aHealth({ epoch: 2, candidate: false }) };
    const soon = whenA(refusing, { state, phaseForMs: 100, unopenedEpochs: 4 });
    assert.equal(summarize(coordinate(soon)), 'BackOff');
    assert.match(summarize(coordinate({ ...soon, phaseForMs: 2_000 })), /cannot be promoted/);
    const slow = whenA(
      { health: aHealth({ epoch: 2 }) },
      { state, unopenedEpochs: 1, phaseForMs: COORDINATION_TIMES.prepareMs + 1 },
    );
    assert.equal(summarize(coordinate(slow)), 'Preparing');
  });
});
