/** Public calls as a JavaScript program can make them, without a compiler that checks types. */
import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, it } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Raft } from '@radondb/raft';
import { FileLog, TcpTransport } from '@radondb/raft/node';
import { Journal } from './cluster.ts';
import { leadingNode, nodeOptions } from './single-node.ts';

const typeError = (message) => ({ name: 'TypeError', message });

describe('an argument of the wrong type', () => {
  it('is rejected by propose, and nothing is committed', async (t) => {
    const stateMachine = new Journal();
    const raft = await leadingNode(t, { stateMachine });
    await assert.rejects(raft.propose('hello'), typeError(/data must be a Uint8Array.*a string/));
    for (const data of [undefined, null, 5, [1], {}, new ArrayBuffer(2), new Uint16Array([300])])
      await assert.rejects(raft.propose(data), typeError(/data must be a Uint8Array/));
    await raft.propose(runInNewContext('new Uint8Array([65])'));
    assert.deepEqual(stateMachine.entries, ['A']);
    assert.equal(raft.status().pendingProposals, 0);
  });

  it('is rejected in the options of every call', async (t) => {
    const raft = await leadingNode(t);
    const calls = [
      (options) => raft.propose(Buffer.from('x'), options),
      (options) => raft.read(options),
      (options) => raft.waitForLeader(options),
      (options) => raft.transferLeadership(1, options),
      (options) => raft.changeMembership([{ op: 'update', id: 1, context: 'c' }], options),
    ];
    for (const call of calls) {
      for (const options of [null, 500, 'stale'])
        await assert.rejects(call(options), typeError(/options must be an object/));
      for (const timeoutMs of ['5s', Number.NaN])
        await assert.rejects(call({ timeoutMs }), typeError(/timeoutMs must be a number/));
      await assert.rejects(call({ signal: new AbortController() }), typeError(/AbortSignal/));
      await call({ timeoutMs: Number.POSITIVE_INFINITY, signal: undefined });
    }
    await assert.rejects(raft.read({ consistency: 'strong' }), typeError(/consistency must be/));
  });

  it('is rejected by changeMembership, and the members stay the same', async (t) => {
    const raft = await leadingNode(t);
    const before = raft.status().members;
    const good = { op: 'add-learner', id: 2, address: 'b:1' };
    await assert.rejects(raft.changeMembership(good), typeError(/changes must be an array/));
    await assert.rejects(raft.changeMembership([null]), typeError(/changes\[0\] must be/));
    const bad = { op: 'add', id: '2', address: 7000, context: {}, witness: 'no', disk: {} };
    for (const [field, value] of Object.entries(bad)) {
      const changes = [{ ...good, [field]: value }];
      await assert.rejects(raft.changeMembership(changes), typeError(new RegExp(`0].${field}`)));
    }
    assert.deepEqual(raft.status().members, before);
  });

  it('is rejected by watch, vetoCampaign and transferLeadership; the node continues', async (t) => {
    const raft = await leadingNode(t);
    assert.throws(() => raft.watch('leadership'), typeError(/listener must be a function/));
    assert.throws(() => raft.vetoCampaign(null, { forMs: 5 }), typeError(/reason must be/));
    assert.throws(() => raft.vetoCampaign('old data'), typeError(/options must be/));
    await assert.rejects(raft.transferLeadership('1'), typeError(/to must be a number/));
    await raft.propose(Buffer.from('x'));
  });

  it('is listed in the ConfigError of open', async () => {
    const cases = [
      [undefined, /options must be an object/],
      [nodeOptions({ log: Promise.resolve() }), /log must be .*a Promise/],
      [nodeOptions({ transport: undefined }), /transport must be/],
      [nodeOptions({ stateMachine: { apply() {} } }), /stateMachine must be .*snapshot/],
      [nodeOptions({ bootstrap: [{ id: 1, address: 'a:1' }] }), /bootstrap.members must be/],
      [nodeOptions({ bootstrap: { members: [{ id: 1 }] } }), /members\[0\].address must be/],
      [nodeOptions({ config: { preVote: 'false' } }), /preVote must be a boolean/],
      [nodeOptions({ config: { keepEntries: '10' } }), /keepEntries must be a number/],
      [nodeOptions({ random: 0.5 }), /random must be a function/],
    ];
    for (const [options, message] of cases) {
      const opened = Raft.open(options).then((raft) => raft.close());
      await assert.rejects(opened, { name: 'ConfigError', message });
    }
  });

  it('is rejected by FileLog.open before it writes, and by TcpTransport.listen', async (t) => {
    const directory = await mkdtemp(path.join(tmpdir(), 'raft-'));
    t.after(() => rm(directory, { recursive: true }));
    const closed = (opening) => opening.then((opened) => opened.close());
    const open = (options) => closed(FileLog.open({ directory, ...options }));
    await assert.rejects(open({ clusterId: 'c', nodeId: '1' }), typeError(/nodeId must be/));
    await assert.rejects(open({ nodeId: 1 }), typeError(/clusterId must be/));
    assert.deepEqual(await readdir(directory), []);
    const listen = (options) => closed(TcpTransport.listen({ host: '127.0.0.1', ...options }));
    await assert.rejects(listen({}), typeError(/port must be/));
    await assert.rejects(listen({ port: 0, onRefused: true }), typeError(/onRefused must be/));
  });
});
