/**
 * `ha.quorumLossPolicy: degrade` recovers only if the majority is known to be gone for the whole
 * timeout (ADR 56).
 */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { type MemberReport, type MysqlClusterStatus, parseClusterConfig } from '@radondb/api';
import { CONFIG_MAPS, MYSQL_CLUSTERS, PODS } from '@radondb/kube/resources';
import type { Json } from '../support/api-writes.ts';
import { converge, reconcileOnce } from '../support/reconcile-once.ts';
import { dataOf, World } from '../support/world.ts';

const TIMEOUT_MS = 60_000;

class LeaderlessWorld extends World {
  raft: Partial<MemberReport['raft']> = {};
  /** Their pods run, as far as Kubernetes knows. */
  silent: readonly string[] = [];
  /** They answer from empty volumes. */
  emptied: readonly string[] = [];

  override report(member: string): MemberReport | null {
    const report = super.report(member);
    if (report === null || this.silent.includes(member)) return null;
    const told = { ...report, raft: { ...report.raft, ...this.raft } };
    if (!this.emptied.includes(member)) return told;
    const disk = { hasData: false, lastPrimaryEpoch: null };
    return { ...told, disk, mysql: null, log: { ...told.log, epoch: 0, voters: [] } };
  }

  get status(): MysqlClusterStatus {
    return this.cluster['status'] as MysqlClusterStatus;
  }

  get whyNoWrites(): string {
    return this.status.conditions?.find(({ type }) => type === 'Available')?.message ?? '';
  }

  get recovery() {
    const text = dataOf(this.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
    return parseClusterConfig(JSON.parse(text)).recovery;
  }

  change(spec: Json): void {
    this.edit(MYSQL_CLUSTERS, 'demo', { spec });
  }

  /** Reconciles now, and again after the given time. */
  async wait(ms: number): Promise<void> {
    await reconcileOnce(this);
    this.nowMs += ms;
    await reconcileOnce(this);
  }

  async stopAll(): Promise<void> {
    for (let turn = 0; turn < 4; turn += 1) {
      await reconcileOnce(this);
      for (const part of ['stateful-set', 'kubelet-stop'] as const) this.tick(part);
    }
  }
}

/** demo-2 is left. */
async function withoutMajority(others: 'gone' | 'silent' | 'emptied' = 'gone') {
  const world = new LeaderlessWorld();
  world.change({ ha: { quorumLossPolicy: 'degrade', quorumLossTimeout: '1m' } });
  await converge(world);
  world.primary = null;
  world.raft = { leader: null };
  const lost = ['demo-0', 'demo-1'];
  if (others === 'gone') for (const name of lost) world.remove(PODS, name);
  else world[others] = lost;
  world.tick('stateful-set');
  return world;
}

suite('quorumLossPolicy: degrade', () => {
  for (const others of ['gone', 'emptied'] as const) {
    test(`recovers from the one that is left when the others have been ${others} for the timeout`, async () => {
      const world = await withoutMajority(others);
      await world.wait(TIMEOUT_MS - 1);
      assert.match(
        world.whyNoWrites,
        /within 1m .* data of demo-2, and acknowledged writes may be lost/,
      );
      assert.equal(world.status.operations?.length, undefined);
      await world.wait(1);
      await world.stopAll();
      assert.equal(world.recovery?.member, 'demo-2');
      world.emptied = [];
      await converge(world);
      assert.deepEqual(
        world.status.operations?.map(({ state }) => state),
        ['Done'],
      );
      assert.equal(world.status.quorumLoss, undefined);
      assert.equal(world.events.filter(({ reason }) => reason === 'MajorityGivenUp').length, 1);
    });
  }

  test('never gives up members that are only silent, and counts from when they are known to be gone', async () => {
    const world = await withoutMajority('silent');
    await world.wait(100 * TIMEOUT_MS);
    assert.match(world.whyNoWrites, /demo-0, demo-1 may still be running/);
    for (const name of world.silent) world.remove(PODS, name);
    await world.wait(TIMEOUT_MS - 1);
    assert.equal(world.status.operations, undefined);
  });

  for (const [when, spec] of Object.entries({
    'the policy is block': { ha: { quorumLossPolicy: 'block' } },
    'failover is off': { ha: { failover: { enabled: false } } },
    'the cluster is paused': { paused: true },
    'the cluster hibernates': { replicas: 0 },
  })) {
    test(`does not count down while ${when}`, async () => {
      const world = await withoutMajority();
      await world.wait(1);
      world.change(spec);
      await world.wait(TIMEOUT_MS);
      assert.deepEqual([world.status.quorumLoss, world.status.operations], [undefined, undefined]);
    });
  }

  test('does not count down while there is a raft leader, even if its pod object is gone', async () => {
    const world = await withoutMajority();
    world.raft = { leader: 1 };
    await world.wait(TIMEOUT_MS);
    assert.equal(world.status.operations, undefined);
  });

  test('does not count down while a majority has its log', async () => {
    const world = await withoutMajority('emptied');
    world.emptied = ['demo-0'];
    await world.wait(TIMEOUT_MS);
    assert.equal(world.status.operations, undefined);
  });

  test('restarts the countdown if the majority was back between two reconciles', async () => {
    const world = await withoutMajority();
    await world.wait(1);
    world.nowMs += TIMEOUT_MS;
    world.raft = { leader: null, term: 2 };
    await world.wait(TIMEOUT_MS - 1);
    assert.equal(world.status.operations, undefined);
  });

  test('does not count down while a scheduled pod may still be starting', async () => {
    const world = await withoutMajority();
    world.edit(PODS, 'demo-0', { spec: { nodeName: 'node-1' } });
    await world.wait(TIMEOUT_MS);
    assert.match(world.whyNoWrites, /demo-0 may still be running or starting/);
    assert.equal(world.status.operations, undefined);
  });

  for (const [when, happen] of Object.entries<(world: LeaderlessWorld) => unknown>({
    'the policy becomes block': (world) => world.change({ ha: { quorumLossPolicy: 'block' } }),
    'failover is switched off': (world) => world.change({ ha: { failover: { enabled: false } } }),
    'the cluster hibernates': (world) => world.change({ replicas: 0 }),
    'the majority answers again': (world) => world.tick('kubelet-start'),
    'stopping takes an hour': (world) => (world.nowMs += 3_600_000),
  })) {
    test(`is canceled when ${when} before anything was changed`, async () => {
      const world = await withoutMajority();
      await world.wait(TIMEOUT_MS);
      happen(world);
      await world.stopAll();
      assert.deepEqual(
        world.status.operations?.map(({ state }) => state),
        ['Failed'],
      );
      assert.equal(world.recovery, undefined);
    });
  }

  test('continues when a manual request is refused', async () => {
    const world = await withoutMajority();
    await world.wait(TIMEOUT_MS);
    const annotations = { 'radondb.com/recover': 'typo member=demo-7' };
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    await world.stopAll();
    assert.equal(world.recovery?.member, 'demo-2');
  });

  test('yields to a manual recovery from another member', async () => {
    const world = await withoutMajority();
    await world.wait(TIMEOUT_MS);
    const annotations = { 'radondb.com/recover': 'mine member=demo-1' };
    world.edit(MYSQL_CLUSTERS, 'demo', { metadata: { annotations } });
    await world.stopAll();
    assert.equal(world.recovery?.member, 'demo-1');
    assert.deepEqual(
      world.status.operations?.map(({ state }) => state),
      ['Running', 'Failed'],
    );
  });
});
