import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { restart } from '../../../../src/kinds/cluster/operations/restart.ts';

const MEMBERS = ['demo-0', 'demo-1', 'demo-2'];
const FENCED_BY_HAND = { fenced: true, fencedByHand: true };

function poll({ pods = MEMBERS, ready = MEMBERS, fenced = [], replicas = 3 }) {
  const record = { operation: 'restart', id: 'one', state: 'Running', message: '' };
  return restart.poll(
    record,
    { operation: 'restart', id: 'one' },
    {
      cluster: { spec: { replicas } },
      members: MEMBERS,
      pods: pods.map((name) => ({ name, isTerminating: false })),
      view: { ready, members: new Map(fenced.map((name) => [name, FENCED_BY_HAND])) },
      rollout: { kind: 'done' },
      isValid: true,
      ddl: null,
      isPaused: false,
      now: '2026-01-01T00:00:00Z',
    },
  );
}

describe('a restart of all members, once no outdated pod is left', () => {
  it('waits for a pod that has not been created yet', () => {
    assert.equal(poll({ pods: MEMBERS.slice(1) }).state, 'Running');
  });

  it('waits for the last member to become ready, and names it', () => {
    const { state, message } = poll({ ready: MEMBERS.slice(1) });
    assert.deepEqual([state, message], ['Running', 'Waiting for demo-0 to become ready.']);
  });

  it('is done when every member is ready', () => {
    assert.equal(poll({}).state, 'Done');
  });

  it('does not wait for the members of a hibernated cluster', () => {
    assert.equal(poll({ pods: [], ready: [], replicas: 0 }).state, 'Done');
  });

  it('does not wait for a fenced member to become ready', () => {
    assert.equal(poll({ ready: MEMBERS.slice(1), fenced: ['demo-0'] }).state, 'Done');
  });
});
