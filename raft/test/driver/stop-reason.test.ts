import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MemoryLog } from '@radondb/raft/testing';
import { Journal } from './cluster.ts';
import { leadingNode } from './single-node.ts';

const DATA = Buffer.from('x');
const machine = (methods) => ({ stateMachine: Object.assign(new Journal(), methods) });

describe('a node that stops', () => {
  it('names the entry at which apply threw, in every error and in its status', async (t) => {
    const cause = new Error('unknown command');
    const apply = () => {
      throw cause;
    };
    const raft = await leadingNode(t, machine({ apply }));
    assert.equal(raft.status().failure, undefined);
    const message = 'Raft node 1 stopped: apply() threw at index 3: unknown command';
    await assert.rejects(raft.propose(DATA), { name: 'FatalError', message, cause });
    await assert.rejects(raft.read(), { message });
    assert.equal((await raft.failed).message, message);
    assert.equal(raft.status().failure, message);
  });

  it('names the error of its log', async (t) => {
    const log = new MemoryLog({ clusterId: 'c', nodeId: 1 });
    const raft = await leadingNode(t, { log });
    log.write = () => Promise.reject(new Error('ENOSPC'));
    const message = 'Raft node 1 stopped: the log could not be written: ENOSPC';
    await assert.rejects(raft.propose(DATA), { message });
  });

  it('does not replace its log with a snapshot that is not bytes', async (t) => {
    const config = { snapshotEveryEntries: 3 };
    const raft = await leadingNode(t, { ...machine({ snapshot: () => '[]' }), config });
    const proposeMany = async () => {
      for (let i = 0; i < 10; i++) await raft.propose(DATA);
    };
    await assert.rejects(proposeMany, /snapshot\(\) failed at index \d+: .*must be a Uint8Array/);
    assert.equal(raft.status().snapshotIndex, 1);
  });

  it('reports a listener that throws at every event', async (t) => {
    const raft = await leadingNode(t);
    raft.watch(() => {
      throw new Error('broken listener');
    });
    await raft.propose(DATA).catch(() => {});
    assert.match((await raft.failed).message, /stopped: broken listener/);
  });
});
