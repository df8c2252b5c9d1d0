import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CAPABILITIES, membersLacking } from '@radondb/api/agent-protocol';
import { Cluster } from '../src/ha/cluster/cluster.ts';
import { ENTRY_CAPABILITIES, encodeEntry, encodeState } from '../src/ha/core/entry-codec.ts';

const NEWER = { capabilities: [...CAPABILITIES, 'future'] };

function aCluster(reports) {
  const log = { debug() {}, info() {} };
  const cluster = new Cluster({ clock: { monotonicMs: () => 0 }, log });
  const proposed = [];
  const members = ['a', 'b', 'learner'].map((context, id) => ({ id, context }));
  const raft = {
    status: () => ({ members }),
    propose: async (data) => ({ result: proposed.push(data) }),
  };
  cluster.attach(raft, { of: (name) => (name in reports ? { health: reports[name] } : null) });
  const data = encodeEntry({ kind: 'found', clusterId: 'c', voters: ['a', 'b', 'c'] });
  cluster.stateMachine.apply({ index: 1, term: 1, data });
  return { cluster, proposed };
}

test('older agents and members without a report lack a new capability', () => {
  const reports = { newer: NEWER, current: { capabilities: CAPABILITIES }, released: {} };
  const names = [...Object.keys(reports), 'silent'];
  const lacking = (capability) => membersLacking(capability, names, (name) => reports[name]);
  assert.deepEqual(lacking('future'), ['current', 'released', 'silent']);
  assert.deepEqual(lacking('cluster-log-v1'), []);
});

test('the entries of a failover are proposed although no member has reported', async () => {
  const { cluster, proposed } = aCluster({});
  for (const kind of ['revoke', 'elect', 'open']) await cluster.propose({ kind }, {});
  assert.equal(proposed.length, 3);
});

test('a new kind of entry is proposed only when every voter and learner can read it', async (t) => {
  ENTRY_CAPABILITIES.future = 'future';
  t.after(() => delete ENTRY_CAPABILITIES.future);
  const reports = { a: NEWER, b: NEWER, learner: {} };
  const { cluster, proposed } = aCluster(reports);
  await assert.rejects(cluster.propose({ kind: 'future' }, {}), {
    code: 'REFUSED',
    message: /older agent: c, learner\./,
  });
  assert.equal(proposed.length, 0);
  Object.assign(reports, { c: NEWER, learner: NEWER });
  await cluster.propose({ kind: 'future' }, {});
  assert.equal(proposed.length, 1);
});

test('only the six original kinds of entry count as readable by every agent', () => {
  const base = Object.entries(ENTRY_CAPABILITIES)
    .filter(([, capability]) => membersLacking(capability, ['released'], () => ({})).length === 0)
    .map(([kind]) => kind);
  assert.deepEqual(base, ['found', 'revoke', 'elect', 'open', 'members', 'settings']);
});

test('a voter that was removed is awaited only until it has left', () => {
  const { cluster } = aCluster({ a: NEWER, b: NEWER, learner: NEWER });
  const apply = (entry) => {
    const result = cluster.stateMachine.apply({ index: 2, term: 1, data: encodeEntry(entry) });
    assert.equal(result.reason, null);
  };
  const addresses = (...names) => names.map((name, raftId) => ({ name, raftId, host: name }));
  const readers = [{ name: 'reader', raftId: 9, host: 'reader', delaySeconds: 0 }];
  apply({ kind: 'settings', version: 1, members: addresses('a', 'b', 'c', 'joiner'), readers });
  assert.deepEqual(cluster.lacking('future'), ['c', 'joiner', 'reader']);
  apply({ kind: 'settings', version: 2, members: addresses('a', 'b') });
  assert.deepEqual(cluster.lacking('future'), ['c']);

  const config = { version: 2, voters: ['a', 'b'], w: 1 };
  cluster.stateMachine.restore(encodeState({ ...cluster.state, config }));
  assert.deepEqual(cluster.lacking('future'), []);
});
