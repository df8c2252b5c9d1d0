import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import * as fc from 'fast-check';
import {
  acknowledgementsFor,
  applyEntry,
  type ClusterEntry,
  currentPrimaryTerm,
  EMPTY_CLUSTER,
  FAILOVERS_KEPT,
  lastOpened,
  quorumOf,
  wantedVoters,
} from '../../src/ha/core/cluster-log.ts';
import { aCluster, anOpenCluster, anyEntry, elect, found, open, revoke } from './builders.ts';

function refusal(state: Parameters<typeof applyEntry>[0], entry: ClusterEntry): string {
  const result = applyEntry(state, entry);
  assert.equal(result.applied, false);
  assert.equal(result.state, state, 'a refused entry changes nothing');
  return result.applied ? '' : result.reason;
}

suite('the cluster log', () => {
  test('goes from bootstrapped through revoked and elected to open', () => {
    const state = anOpenCluster();
    assert.equal(state.phase, 'open');
    assert.equal(currentPrimaryTerm(state)?.primary, 'A');
    assert.deepEqual(state.config, { version: 1, voters: ['A', 'B', 'C'], w: 1 });
  });

  test('only the next epoch can be revoked', () => {
    const state = anOpenCluster();
    assert.match(refusal(state, revoke(1)), /does not follow/);
    assert.match(refusal(state, revoke(3)), /does not follow/);
    assert.match(refusal(EMPTY_CLUSTER, revoke(1)), /not bootstrapped/);
  });

  test('the first elect of an epoch wins (X11)', () => {
    const elected = anOpenCluster(revoke(2), elect(2, 'B'));
    assert.match(refusal(elected, elect(2, 'C')), /not revoked/);
    assert.equal(currentPrimaryTerm(elected)?.primary, 'B');
  });

  test('rejects an elect for another epoch, without a revoke, or of a non-voter', () => {
    assert.match(refusal(anOpenCluster(revoke(2)), elect(1, 'B')), /epoch 2/);
    assert.match(refusal(anOpenCluster(), elect(1, 'B')), /not revoked/);
    assert.match(refusal(anOpenCluster(revoke(2)), elect(2, 'X')), /not a voter/);
  });

  test('only the elected epoch opens, and once', () => {
    assert.match(refusal(anOpenCluster(revoke(2)), open(2)), /not elected/);
    assert.match(refusal(anOpenCluster(revoke(2), elect(2, 'B')), open(1)), /epoch 2/);
    assert.match(refusal(anOpenCluster(), open(1)), /not elected/);
  });

  test('the lineage holds the last opened epoch and all elected after it', () => {
    const state = anOpenCluster(revoke(2), elect(2, 'B'), revoke(3), revoke(4), elect(4, 'C'));
    assert.deepEqual(
      state.lineage.map((p) => p.epoch),
      [1, 2, 4],
    );
    assert.equal(lastOpened(state)?.epoch, 1);
    assert.deepEqual(
      aCluster(
        ...[found('A', 'B', 'C'), revoke(1), elect(1, 'A'), revoke(2), elect(2, 'B'), open(2)],
      ).lineage.map((p) => p.epoch),
      [2],
    );
  });

  test('a members entry needs its own open epoch, the next version and a valid W (I2)', () => {
    const members = (change: object): ClusterEntry => ({
      kind: 'members',
      epoch: 1,
      version: 2,
      voters: ['A', 'B', 'C', 'D'],
      w: 1,
      ...change,
    });
    assert.equal(applyEntry(anOpenCluster(), members({})).applied, true);
    assert.match(refusal(anOpenCluster(revoke(2)), members({ epoch: 2 })), /while epoch 2/);
    assert.match(refusal(anOpenCluster(), members({ epoch: 0 })), /epoch 0/);
    assert.match(refusal(anOpenCluster(), members({ version: 3 })), /does not follow/);
    assert.match(refusal(anOpenCluster(), members({ w: 0 })), /too few/);
    assert.match(refusal(anOpenCluster(), members({ w: 4 })), /needs more replicas/);
    const none = members({ voters: ['B', 'C'], w: 1 });
    assert.match(refusal(anOpenCluster(), none), /A is primary and cannot leave/);
    const two = members({ voters: ['A', 'B', 'C', 'D', 'E'], w: 2 });
    assert.match(refusal(anOpenCluster(), two), /more than one voter/);
  });

  test('records the desired voters, keeps the addresses of leavers, and validates settings', () => {
    const address = (name: string, raftId: number) => ({
      ...{ name, raftId, host: name, raftPort: 1, apiPort: 2, mysqlPort: 3 },
    });
    const settings = (version: number, ...members: ReturnType<typeof address>[]): ClusterEntry => ({
      kind: 'settings',
      ...{ version, members },
    });
    const [a, d] = [address('A', 1), address('D', 4)];
    const asked = anOpenCluster(settings(1, a, d));
    assert.deepEqual(wantedVoters(asked), ['A', 'D']);
    assert.deepEqual(wantedVoters(anOpenCluster()), ['A', 'B', 'C']);
    const grown = aCluster(
      ...[found('A'), revoke(1), elect(1, 'A'), open(1), settings(1, a, d)],
      { kind: 'members', epoch: 1, version: 2, voters: ['A', 'D'], w: 1 },
      settings(2, a),
    );
    assert.deepEqual(
      grown.settings?.directory.map((m) => m.name),
      ['A', 'D'],
    );
    assert.match(refusal(asked, settings(1, a)), /does not follow/);
    assert.match(refusal(asked, settings(2)), /at least one/);
    assert.match(refusal(asked, settings(2, a, address('E', 1))), /same raft id/);
  });

  test('a cluster is bootstrapped only once', () => {
    assert.match(refusal(anOpenCluster(), found('X')), /already bootstrapped/);
    assert.match(refusal(EMPTY_CLUSTER, found()), /at least one/);
  });

  test('records the details of each failover, and keeps only the newest records', () => {
    const state = anOpenCluster(
      revoke(2, { cause: 'mysqld exited', atMs: 7 }),
      elect(2, 'B'),
      open(2),
    );
    const last = state.failovers.at(-1);
    assert.deepEqual(
      [last?.kind, last?.from, last?.to, last?.cause, last?.revokedAtMs],
      ['failover', 'A', 'B', 'mysqld exited', 7],
    );
    const many = Array.from({ length: FAILOVERS_KEPT + 10 }, (_, i) => revoke(i + 2));
    assert.equal(anOpenCluster(...many).failovers.length, FAILOVERS_KEPT);
  });

  test('a switchover record has the steps of both primaries, if the old one reported any', () => {
    const planned = { from: 'A', to: 'B' };
    const opened = { ...open(2), steps: [{ name: 'barrier', atMs: 9 }] };
    const steps = (change: object) =>
      anOpenCluster(revoke(2, { planned, ...change }), elect(2, 'B'), opened).failovers.at(-1)
        ?.steps;
    const shut = { name: 'shut', atMs: 3 };
    assert.deepEqual(steps({ steps: [shut] }), [shut, ...opened.steps]);
    assert.deepEqual(steps({}), opened.steps);
  });

  test('any Q voters include a copy of each acknowledged write: W + 1 + Q > N (I2)', () => {
    for (let n = 1; n <= 9; n += 1) {
      const w = acknowledgementsFor(n);
      assert.ok(w + 1 + quorumOf(n) > n, `N=${n} W=${w}`);
      assert.ok(n < 2 || w >= 1);
      assert.ok(w < n);
    }
    assert.deepEqual([1, 2, 3, 4, 5, 7].map(acknowledgementsFor), [0, 1, 1, 1, 2, 3]);
  });

  test('for any entries, epochs and versions never decrease and an epoch has one primary', async () => {
    await fc.assert(
      fc.property(fc.array(anyEntry(), { maxLength: 40 }), (entries) => {
        let state = EMPTY_CLUSTER;
        const elected = new Map<number, string>();
        for (const entry of entries) {
          const { state: next, applied } = applyEntry(state, entry);
          if (!applied) assert.equal(next, state);
          assert.ok(next.epoch === state.epoch || next.epoch === state.epoch + 1);
          assert.ok(next.config.version >= state.config.version);
          const current = currentPrimaryTerm(next);
          if (current !== null) {
            assert.equal(elected.get(current.epoch) ?? current.primary, current.primary);
            elected.set(current.epoch, current.primary);
            assert.ok(next.phase === 'elected' || next.phase === 'open');
          } else assert.ok(next.phase === 'none' || next.phase === 'revoked');
          assert.ok(next.lineage.filter((p) => p.barrier !== null).length <= 1);
          assert.deepEqual(
            next.lineage.map((p) => p.epoch),
            next.lineage.map((p) => p.epoch).sort((a, b) => a - b),
          );
          state = next;
        }
      }),
      { numRuns: 500 },
    );
  });
});
