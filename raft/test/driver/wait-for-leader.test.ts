import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClosedError, FatalError, TimeoutError } from '@radondb/raft';
import { MemoryLog } from '@radondb/raft/testing';
import { openNode } from './single-node.ts';

const NO_QUORUM = { bootstrap: { members: [1, 2, 3].map((id) => ({ id, address: `n${id}:1` })) } };

describe('waitForLeader', () => {
  it('resolves with the leader after the election, and at once from then on', async (t) => {
    const raft = await openNode(t);
    assert.equal(raft.status().leader, null);
    assert.equal(await raft.waitForLeader({ timeoutMs: Number.POSITIVE_INFINITY }), 1);
    assert.equal((await raft.propose(Buffer.from('x'))).result, 1);
    assert.equal(await raft.waitForLeader({ timeoutMs: 0 }), 1);
  });

  it('ends with its timeout, its signal or the node when no leader can be elected', async (t) => {
    const raft = await openNode(t, NO_QUORUM);
    await assert.rejects(raft.waitForLeader({ timeoutMs: 5 }), TimeoutError);
    const controller = new AbortController();
    const aborted = raft.waitForLeader({ signal: controller.signal });
    controller.abort(new Error('enough'));
    await assert.rejects(aborted, /enough/);
    const closed = assert.rejects(raft.waitForLeader(), ClosedError);
    await raft.close();
    await closed;
    await assert.rejects(raft.waitForLeader(), ClosedError);
  });

  it('rejects with the failure of a node that stops', async (t) => {
    const log = new MemoryLog({ clusterId: 'c', nodeId: 1 });
    const raft = await openNode(t, { log });
    log.write = () => Promise.reject(new Error('EIO'));
    const rejected = assert.rejects(raft.waitForLeader(), FatalError);
    await raft.campaign();
    await rejected;
  });
});
