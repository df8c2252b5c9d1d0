import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { HealthTable } from '../../src/ha/cluster/health-table.ts';
import { routeOf } from '../../src/ha/cluster/routing.ts';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import {
  aHealth,
  aLeaderView,
  anOpenCluster,
  aPromise,
  aSight,
  elect,
  gtids,
  open,
  revoke,
} from './builders.ts';

/** Each member is given as its health, with the leader's observation of it under `sight`. */
function decide({ A = {}, B = {}, C = {}, ...change }) {
  const { epoch } = change.state ?? anOpenCluster();
  const members = Object.entries({ A: { serving: epoch, ...A }, B, C }).map(
    ([member, { sight, ...health }]) => [
      member,
      aSight({ health: aHealth({ member, epoch, ...health }), ...sight }),
    ],
  );
  const decision = coordinate(aLeaderView({ members: new Map(members), ...change }));
  return decision.do === 'wait' ? decision.reason : decision.do;
}

const OFF = { enabled: false, delayMs: 0 };
const UNFIT = [
  { mysqld: 'down' },
  { mysqld: 'hung' },
  { disk: 'waiting' },
  { impaired: true },
  { cutOff: 'all' },
  { sight: { disconnectedMs: 10 } },
  { sight: { silentMs: 1_000 } },
  { sight: { fitMs: 500 } },
];

suite('a hung primary', () => {
  const A = { mysqld: 'hung', serving: null };

  test('is replaced only if the others can commit without it', () => {
    assert.equal(decide({ A }), 'revoke');
    for (const C of UNFIT) assert.equal(decide({ A, C }), 'PrimaryStalled', JSON.stringify(C));
    assert.equal(decide({ A, B: { candidate: false }, C: { candidate: false } }), 'PrimaryStalled');
    assert.equal(decide({ A, failover: OFF }), 'PrimaryStalled');
    for (const config of [
      { voters: ['A'], w: 0 },
      { voters: ['A', 'B'], w: 1 },
    ])
      assert.equal(decide({ A, state: { ...anOpenCluster(), config } }), 'PrimaryStalled');
  });

  test('is restarted after 90 s, unless its disk is still stalled', () => {
    const given = (change) =>
      decide({
        A: { ...A, sight: { notServingMs: 90_000 }, ...change },
        failover: OFF,
        phaseForMs: 1e6,
      });
    assert.equal(given({}), 'revoke');
    assert.equal(given({ disk: 'failed' }), 'PrimaryStalled');
    assert.equal(given({ sight: { notServingMs: 1e6, unchangedMs: 1_000 } }), 'PrimaryStalled');
  });

  test('is not replaced by voters whose disks are as slow', () => {
    const slow = { syncMs: 1_450 };
    assert.equal(decide({ A: { ...A, ...slow }, B: slow, C: slow }), 'PrimaryStalled');
    assert.equal(decide({ A, B: slow, C: slow }), 'revoke');
  });

  test('needs only one other voter if it leads a standby', () => {
    const state = { ...anOpenCluster(), site: { role: 'standby' } };
    assert.equal(decide({ A, C: { mysqld: 'down' }, state }), 'revoke');
  });

  test('stays in the route until its epoch ends', () => {
    const health = new HealthTable({ monotonicMs: () => 0 });
    health.hear(aHealth({ ...A, keepsSessions: true }));
    const isOpen = (state) => routeOf({ state, peers: [], health, nowMs: 0, caughtUp: true }).open;
    assert.deepEqual([isOpen(anOpenCluster()), isOpen(anOpenCluster(revoke(2)))], [true, false]);
  });
});

suite('a primary that completes no commit', () => {
  const waits = (change = {}) => ({
    commitWait: { forMs: 10_000, isOverdue: true, lacksAcknowledgements: false, ...change },
  });
  const A = waits();

  test('is replaced only by voters that are healthy and have nothing to do', () => {
    assert.equal(decide({ A }), 'revoke');
    for (const C of [...UNFIT, { working: true }, { sight: { unchangedMs: 3_000 } }])
      assert.equal(decide({ A, C }), 'Open', JSON.stringify(C));
    const applying = { backlog: { transactions: 1 } };
    assert.equal(
      decide({ A: waits({ lacksAcknowledgements: true }), B: applying, C: applying }),
      'Open',
    );
    assert.equal(decide({ A, B: applying, C: applying }), 'revoke');
  });

  test('gets five minutes for a commit that has reached the storage engine', () => {
    const B = { retrieved: String(gtids('1:1')) };
    assert.deepEqual(
      [decide({ A, B }), decide({ A: waits({ forMs: 300_000 }), B })],
      ['Open', 'revoke'],
    );
  });

  test('gets time for a large transaction, unless replication is cut', () => {
    const large = waits({ isOverdue: false, lacksAcknowledgements: true });
    const cut = { cutOff: 'primary' };
    assert.equal(decide({ A: large, B: cut }), 'Open');
    assert.equal(decide({ A: large, B: cut, C: cut }), 'revoke');
  });

  test('is subject to spec.ha.failover', () => {
    const failover = { enabled: true, delayMs: 30_000 };
    assert.equal(decide({ A, failover: OFF }), 'PrimaryStalled');
    assert.equal(decide({ A, failover }), 'PrimaryStalled');
    assert.equal(decide({ A: waits({ forMs: 30_000 }), failover }), 'revoke');
  });

  test('stays for five minutes if the last move did not help', () => {
    const state = anOpenCluster(
      revoke(2, { reason: 'CommitsStalled' }),
      revoke(3),
      elect(3, 'A'),
      open(3),
    );
    assert.equal(decide({ A, state, phaseForMs: 30_000 }), 'PrimaryStalled');
    assert.equal(decide({ A, state, phaseForMs: 80_000 }), 'revoke');
    assert.equal(decide({ A: waits({ forMs: 300_000 }), state, phaseForMs: 320_000 }), 'revoke');
  });
});

test('a primary that is mostly paused is replaced if only its own network is unreliable', () => {
  const A = { mostlyPausedMs: 15_000 };
  assert.equal(decide({ A }), 'revoke');
  assert.equal(decide({ A, C: { wasIsolated: true } }), 'Open');
  assert.equal(decide({ A: { ...A, sight: { lateMs: 600 } } }), 'Open');
});

test('a clone is no deadlock while another voter is restarting', () => {
  const given = (C) => decide({ A: { hangs: true }, B: { clones: true, mysqld: 'down' }, C });
  assert.equal(given({ mysqld: 'starting' }), 'Open');
  assert.equal(given({ mysqld: 'down', sight: { unchangedMs: 1_000 } }), 'Open');
  assert.equal(given({ sight: { disconnectedMs: 30_000 } }), 'Open');
  assert.equal(given({ sight: { disconnectedMs: 61_000 } }), 'revoke');
  assert.equal(given({ mysqld: 'starting', candidate: false }), 'revoke');
});

test('a crashed primary is elected only after a wait for the running voters', () => {
  const given = (choosableForMs, C = {}) =>
    decide({
      ...{ C, choosableForMs, state: anOpenCluster(revoke(2)) },
      promises: [aPromise('A', '1:1-10', { live: false }), aPromise('B', '1:1-9')],
    });
  assert.deepEqual([given(1_500), given(5_000)], ['MoreAnswers', 'elect']);
  assert.equal(given(20, { mysqld: 'down' }), 'elect');
});

test('an election prefers a voter whose disk is not slow', () => {
  const members = new Map([['B', aSight({ health: aHealth({ member: 'B', syncMs: 1_500 }) })]]);
  const promises = [aPromise('B', '1:1-9'), aPromise('C', '1:1-9')];
  const { choice } = coordinate(
    aLeaderView({ state: anOpenCluster(revoke(2)), members, promises }),
  );
  assert.equal(choice.member, 'C');
});

test('an elected member that hangs is replaced if the others can do without it', () => {
  const elected = { state: anOpenCluster(revoke(2), elect(2, 'A')), phaseForMs: 16_000 };
  for (const A of [{ disk: 'failed' }, { disk: 'waiting' }, { mysqld: 'hung' }]) {
    assert.equal(decide({ ...elected, A }), 'revoke');
    assert.equal(decide({ ...elected, A, C: { mysqld: 'starting' } }), 'Preparing');
  }
  assert.equal(
    decide({ ...elected, A: { disk: 'waiting', sight: { unchangedMs: 9_000 } } }),
    'Preparing',
  );
  assert.equal(decide({ ...elected, A: { disk: 'waiting' }, C: { syncMs: 900 } }), 'Preparing');
});

test('the health table counts only uninterrupted reports', () => {
  let nowMs = 0;
  const table = new HealthTable({ monotonicMs: () => nowMs });
  const after = (ms, change = {}) => {
    nowMs += ms;
    table.hear(aHealth(change));
    return Object.values(table.durationsOf('A'));
  };
  assert.deepEqual(
    [
      after(0),
      after(400),
      after(400, { retrieved: 'more' }),
      after(400, { disk: 'waiting' }),
      after(400),
      after(400),
      after(3_000),
    ],
    [
      [0, 0],
      [400, 400],
      [800, 0],
      [0, 0],
      [0, 0],
      [400, 400],
      [0, 0],
    ],
  );
});
