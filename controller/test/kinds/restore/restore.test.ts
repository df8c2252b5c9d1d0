import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { resolveSource } from '@radondb/kube/clusters';
import { currentIdentity } from '../../../src/kinds/cluster/cluster-id.ts';
import { planBootstrap } from '../../../src/kinds/cluster/restore/bootstrap.ts';
import { checkUndoCopies, fencedForRestore } from '../../../src/kinds/cluster/restore/in-place.ts';
import { missingOrigin, restoreIdOf } from '../../../src/kinds/restore/origin.ts';
import { planRestore } from '../../../src/kinds/restore/plan.ts';

const VOTERS = ['demo-0', 'demo-1', 'demo-2'];
const metadata = { name: 'demo', namespace: 'shop' };
const source = { store: { volume: { claimName: 'nfs' } }, namespace: 'shop', name: 'demo' };
const aRestore = (status = {}, spec = {}) => ({
  metadata: { name: 'r', namespace: 'shop' },
  spec: { clusterRef: { name: 'demo' }, clusterId: 'c', ...spec },
  status,
});
const id = restoreIdOf(aRestore());

function aCluster({
  clusterId = 'c',
  primary = 'demo-0',
  own = null,
  fenced = [],
  away = [],
} = {}) {
  const reportOf = (member) => ({
    member,
    clusterId,
    state: member === primary ? 'primary' : 'following',
    log: { phase: 'open', epoch: 3, primary },
    fencedByHand: fenced.includes(member),
    restore: member === 'demo-1' && own !== null ? { id, ...own } : null,
  });
  const reports = new Map(VOTERS.map((it) => [it, away.includes(it) ? null : reportOf(it)]));
  return { object: { metadata, spec: {} }, clusterId, voters: VOTERS, reports, source };
}

describe('an in-place Restore', () => {
  const restoring = { phase: 'Restoring', member: 'demo-1' };
  const staged = { state: 'staged' };

  it('never runs on the temporary voter of a volume replacement', () => {
    const memberWith = (temporaryMember, cluster) => {
      const status = { storage: { replacement: { phase: 'Replacing', temporaryMember } } };
      const object = { ...cluster.object, status };
      return planRestore(aRestore(), { ...cluster, object }).fields.member;
    };
    const alone = (primary) => ({ ...aCluster({ primary }), voters: ['demo-0', 'demo-1'] });
    assert.equal(memberWith('demo-1', alone('demo-0')), 'demo-0');
    const cloning = alone('demo-1');
    cloning.reports.get('demo-0').state = 'cloning';
    assert.equal(memberWith('demo-1', cloning), undefined);
  });

  it('keeps its undo copy on a member that matches the primary', () => {
    const memberWith = (...differing) => {
      const cluster = aCluster();
      cluster.object.status = { verify: { differences: differing.map((member) => ({ member })) } };
      return planRestore(aRestore(), cluster).fields.member;
    };
    assert.deepEqual([memberWith('demo-1'), memberWith('demo-1', 'demo-2')], ['demo-2', 'demo-0']);
  });

  it('runs on a replica, and starts again when that has forgotten it', () => {
    assert.deepEqual(planRestore(aRestore(), aCluster()).fields, restoring);
    assert.equal(planRestore(aRestore(restoring), aCluster()).call.do, 'stage');
  });

  it('does not start or cut over on another timeline (B9)', () => {
    for (const [status, own] of [
      [{}, null],
      [restoring, staged],
    ]) {
      const { fields, verdict } = planRestore(
        aRestore(status),
        aCluster({ clusterId: 'c.1', own }),
      );
      assert.deepEqual([fields.phase, verdict.reason], ['Failed', 'TimelineChanged']);
    }
  });

  it('cuts over only when no other member can acknowledge a write as the primary', () => {
    const step = (cluster) =>
      planRestore(aRestore({ ...restoring, fencing: true }), aCluster({ own: staged, ...cluster }));
    const ready = { primary: 'demo-1', fenced: ['demo-0', 'demo-2'] };
    assert.equal(step({}).call.do, 'switchover');
    for (const unsafe of [{ primary: 'demo-0' }, { fenced: ['demo-0'] }, { away: ['demo-2'] }])
      assert.equal(step({ ...ready, ...unsafe }).fields.cutover, undefined);
    const { fields, call } = step(ready);
    assert.deepEqual(fields.cutover, {
      id,
      action: 'apply',
      member: 'demo-1',
      from: 'c',
      epoch: 3,
    });
    assert.equal(call.do, 'drain');
    const observation = { restores: [aRestore(fields)], reports: aCluster().reports };
    assert.deepEqual(fencedForRestore(observation, VOTERS), ready.fenced);
    const restarted = { ...observation, reports: aCluster({ clusterId: 'c.1' }).reports };
    assert.deepEqual(fencedForRestore(restarted, VOTERS), []);
  });

  it('starts exactly one new timeline, whenever the controller restarts (B3, B9)', () => {
    const cutover = { id, action: 'apply', member: 'demo-1', from: 'c', epoch: 3 };
    const seen = { cluster: { metadata }, objects: new Map(), reports: new Map() };
    const observation = { ...seen, restores: [aRestore({ ...restoring, cutover })] };
    const next = currentIdentity(observation, { clusterId: 'c' });
    assert.deepEqual([next.clusterId, next.recovery.restore], ['c.1', 'apply']);
    assert.deepEqual(currentIdentity(observation, next), { ...next, isHalted: false });
    const running = { ...observation, objects: new Map([['Pod/demo-2', {}]]) };
    assert.deepEqual(currentIdentity(running, { clusterId: 'c' }), {
      clusterId: 'c',
      isHalted: true,
    });
  });

  it('keeps the undo copy and its member until the outcome is chosen', () => {
    const restored = { phase: 'Restored', member: 'demo-1' };
    const step = (outcome, own = { state: 'applied', hasUndo: true }) =>
      planRestore(aRestore(restored, { outcome }), aCluster({ clusterId: 'c.1', own }));
    assert.deepEqual([step('Pending').call, step('Pending').verdict.state], [undefined, 'ready']);
    assert.equal(step('Confirm').call.do, 'discard');
    assert.equal(step('Confirm', null).fields.phase, 'Confirmed');
    assert.equal(step('Undo').fields.phase, 'Undoing');
    assert.equal(step('Undo', null).verdict.reason, 'UndoCopyLost');
    const problems = (replicas) => checkUndoCopies({ restores: [aRestore(restored)] }, replicas);
    assert.deepEqual(
      [0, 1, 2].map((replicas) => problems(replicas).length),
      [0, 1, 0],
    );
  });
});

describe('a Restore that returns without its status (B9)', () => {
  const step = (cluster, spec = {}, generation = 1) => {
    const annotations = { 'radondb.com/origin': `${id}/old` };
    const metadata = { name: 'r', uid: 'new', generation, annotations };
    const { fields, verdict, call } = planRestore(
      { ...aRestore({}, spec), metadata },
      aCluster(cluster),
    );
    return [verdict.reason, fields.member, call?.do].join(' ').trim();
  };
  const restored = { clusterId: 'c.1', own: { state: 'applied', hasUndo: true } };

  it('neither restores nor cuts over on its own timeline', () => {
    assert.equal(step({}), 'NotRepeated');
    for (const state of ['running', 'staged', 'failed'])
      assert.equal(step({ own: { state } }), 'NotRepeated demo-1 discard');
  });

  it('waits for the member with its undo copy, also without the annotation', () => {
    const starting = { ...restored, away: ['demo-1'] };
    assert.equal(step(starting), 'WaitingForCluster');
    assert.equal(planRestore(aRestore(), aCluster(starting)).verdict.reason, 'WaitingForCluster');
    assert.equal(step(restored), 'Restored demo-1');
  });

  it('is undone only on a new request', () => {
    assert.equal(step(restored, { outcome: 'Undo' }), 'NotRepeated');
    assert.equal(step(restored, { outcome: 'Undo' }, 2), 'Restored demo-1');
  });
});

describe('the origin of a Restore', () => {
  const opened = { status: { epoch: 3 } };
  const originOf = (metadata, cluster = opened, status = { observedGeneration: -1 }) =>
    missingOrigin({ ...aRestore(status), metadata: { name: 'r', uid: 'u', ...metadata } }, cluster);
  const finalizers = ['radondb.com/restore'];
  const from = (origin) => ({ finalizers, annotations: { 'radondb.com/origin': origin } });

  it('is the object itself if it is new, is an edited export, or began under 0.4.0', () => {
    assert.equal(originOf({}), `${id}/u`);
    assert.equal(originOf(from('another/old')), `${id}/u`);
    assert.equal(originOf({ finalizers }, opened, { member: 'demo-1' }), `${id}/u`);
    assert.equal(originOf({}, opened, { phase: 'Failed' }), `${id}/u`);
  });

  it('is never replaced', () => assert.equal(originOf(from(`${id}/old`)), null));

  it('is unknown for an export of 0.4.0, and for a manifest that comes with its cluster', () => {
    const labels = { 'velero.io/restore-name': 'r' };
    const origins = [
      originOf({ labels }),
      originOf({ finalizers }),
      originOf({}, null),
      originOf({}, {}),
    ];
    assert.deepEqual(new Set(origins), new Set([`${id}/unknown`]));
  });
});

describe('spec.bootstrap.restore', () => {
  const spec = {
    mysql: { version: '9.7' },
    storage: { size: '20Gi' },
    bootstrap: { restore: { from: { cluster: metadata } } },
  };
  const kept = { clusterId: 'c', members: VOTERS.map((name) => ({ name })), isRestoring: true };
  const plan = ({ first = {}, last = {}, status = {}, nowMs = 0, changes = {} }) => {
    const empty = {
      clusterId: 'c',
      state: 'down',
      disk: { hasData: false },
      log: { phase: 'none' },
    };
    const reports = new Map(
      [first, {}, last].map((it, i) => [VOTERS[i], { member: VOTERS[i], ...empty, ...it }]),
    );
    const observation = {
      cluster: { metadata, status },
      objects: new Map(),
      reports,
      nowMs,
      bootstrapSource: source,
    };
    return planBootstrap(observation, { metadata, spec: { ...spec, ...changes } }, kept);
  };

  it('restores only while no voter has data (B9)', () => {
    assert.equal(plan({}).actions[0].member, 'demo-0');
    assert.deepEqual(plan({ last: { disk: { hasData: true } } }).actions, []);
    const open = { state: 'primary', log: { phase: 'open', epoch: 7 } };
    assert.equal(plan({ last: open }).status.phase, 'Skipped');
  });

  it('does not hide why a cluster on retained volumes has no primary', () => {
    const status = { restore: plan({ last: { disk: null } }).status };
    assert.equal(status.restore.phase, 'Restoring');
    assert.equal(plan({ status, last: { disk: { hasData: true } } }).status, undefined);
  });

  it('retries after a pause, unless the failure is permanent', () => {
    const failing = (mayPass) => ({
      restore: { id: plan({}).actions[0].order.id, state: 'failed', failure: { mayPass } },
    });
    const status = { restore: plan({ first: failing(true) }).status };
    const retries = (mayPass, nowMs) =>
      plan({ first: failing(mayPass), status, nowMs }).actions.length;
    assert.deepEqual([retries(true, 1), retries(true, 30_000), retries(false, 30_000)], [0, 1, 0]);
  });

  it('may start empty only if it is optional and names no timeline', () => {
    const may = (restore) =>
      plan({ changes: { bootstrap: { restore } } }).actions[0].order.bootstrap.mayStartEmpty;
    const from = { cluster: { name: 'demo' }, timeline: 'old' };
    const all = [{ optional: true }, { optional: true, from }, spec.bootstrap.restore];
    assert.deepEqual(all.map(may), [true, undefined, undefined]);
  });

  it('starts empty only for the store that was found empty, and says so', () => {
    const changes = { bootstrap: { restore: { optional: true } }, backup: { store: source.store } };
    const { id } = plan({ changes }).actions[0].order;
    const first = { restore: { id, state: 'staged', isEmpty: true } };
    const cutting = plan({ changes, first }).status;
    assert.equal(cutting.phase, 'CuttingOver');
    const open = { state: 'primary', log: { phase: 'open', epoch: 2 } };
    const { phase, reason } = plan({ changes, last: open, status: { restore: cutting } }).status;
    assert.deepEqual([phase, reason], ['Skipped', 'StoreEmpty']);
    const copied = { ...changes, backup: { ...changes.backup, copy: { store: {} } } };
    const waiting = plan({ changes: copied, first }).status;
    assert.deepEqual([waiting.reason, waiting.cutover], ['CheckingSecondStore', undefined]);
    const corrected = { ...changes, backup: { store: { volume: { claimName: 'right' } } } };
    assert.equal(plan({ changes: corrected, first }).actions[0].do, 'stage-restore');
  });

  it('reads no object of another namespace', () => {
    const from = { cluster: { namespace: 'other', name: 'demo' } };
    const resolved = resolveSource(from, { metadata, spec: {} }, () => assert.fail('looked up'));
    assert.match(resolved.message, /set from.store/);
  });
});
