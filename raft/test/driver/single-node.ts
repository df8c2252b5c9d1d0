/** A cluster of one node in memory. */
import { Raft } from '@radondb/raft';
import { MemoryLog, MemoryNetwork } from '@radondb/raft/testing';
import { Journal, until } from './cluster.ts';

export function nodeOptions(overrides = {}) {
  return {
    id: 1,
    clusterId: 'c',
    log: new MemoryLog({ clusterId: 'c', nodeId: 1 }),
    transport: new MemoryNetwork().transport(1),
    stateMachine: new Journal(),
    bootstrap: { members: [{ id: 1, address: 'a:1' }] },
    ...overrides,
  };
}

export async function openNode(t, overrides = {}) {
  const raft = await Raft.open(nodeOptions(overrides));
  t.after(() => raft.close());
  return raft;
}

export async function leadingNode(t, overrides = {}) {
  const raft = await openNode(t, overrides);
  await raft.campaign();
  await until('a leader', () => raft.status().role === 'leader');
  return raft;
}
