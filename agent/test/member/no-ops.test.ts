import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CAPABILITIES } from '@radondb/api/agent-protocol';
import { firstGtids } from '@radondb/api/gtid';
import { noOpsOf } from '../../src/ha/core/cluster-log.ts';
import { changeSite } from '../../src/ha/core/site.ts';
import { tolerate } from '../../src/ha/member/repair/errant.ts';
import { noOpsDue } from '../../src/ha/member/replication/no-ops.ts';
import { memberView } from '../../src/ha/member/step-input.ts';
import { isNoOp } from '../../src/ha/mysqld/files/no-op-finder.ts';
import { elect, gtids, open, revoke, uuid } from '../core/builders.ts';
import { aMember, OPEN_UNDER_A } from './fakes/a-member.ts';

async function promisesWith(t, own, capabilities = CAPABILITIES) {
  const harness = await aMember(t);
  const { cluster, raft, server } = harness;
  cluster.attach(raft, { of: () => ({ health: { capabilities } }) });
  await harness.reaches('following');
  Object.assign(server, { executed: gtids(`1:1-9 ${own}`), noOps: gtids('2:1') });
  raft.commit(revoke(2));
  await harness.ask(2);
  return harness;
}

test('a FLUSH just before an election is recorded with the promise, and causes no clone', async (t) => {
  const { cluster, raft, reaches, server } = await promisesWith(t, '2:1');
  assert.deepEqual(noOpsOf(cluster.state), gtids('2:1'));
  raft.commit(elect(2, 'C', '1:1-9'), open(2, '3:1'));
  await reaches('following');
  assert.deepEqual([server.calls('clone'), noOpsOf(cluster.state)], [0, gtids('2:1')]);
});

test('nothing is recorded beside a real write, or with an older agent', async (t) => {
  assert.deepEqual((await promisesWith(t, '2:1-2')).raft.proposed, []);
  assert.deepEqual((await promisesWith(t, '2:1', [])).raft.proposed, []);
});

test('the primary commits the no-ops of others, once a reachable standby has recorded them', async (t) => {
  const { raft, reaches, context, server } = await aMember(t, {
    log: [...OPEN_UNDER_A, revoke(2)],
  });
  raft.commit({ kind: 'no-ops', gtids: String(gtids('1:9 2:7 3:1-2')) }, elect(2, 'B', '1:1-9'));
  await reaches('primary');
  context.observed.observation = server.observation();
  assert.deepEqual(noOpsDue(context), gtids('3:1-2'));
  const monotonicMs = context.clock.monotonicMs();
  context.otherSite.heard = { status: { noOps: String(gtids('3:1')) }, monotonicMs };
  assert.deepEqual(noOpsDue(context), gtids('3:1'));
  context.otherSite.heard.monotonicMs -= 60_000;
  assert.deepEqual(noOpsDue(context), gtids('3:1-2'));
});

test('only the first keyword makes a statement a no-op', () => {
  for (const prefix of ['', ' \n', '/* flush */', '-- flush\n', '# flush\n', '/*!40101 ']) {
    for (const sql of ['flush tables', 'ANALYZE TABLE t']) assert.ok(isNoOp(prefix + sql));
    for (const sql of ['', 'BEGIN', 'DROP TABLE flush', '`flush`', 'flushes', "XA COMMIT 'a'"])
      assert.ok(!isNoOp(prefix + sql));
  }
});

test('a silent member prevents the entry only until all members have been able to read it', async (t) => {
  const { cluster, raft } = await aMember(t);
  assert.equal(cluster.unableToRead('no-ops').length, 3);
  raft.commit(revoke(2), elect(2, 'C', '1:1-9'), { ...open(2, '3:1'), readsNoOps: true });
  raft.commit(revoke(3), elect(3, 'C', '1:1-9 3:1'), open(3, '3:2'));
  assert.deepEqual(cluster.unableToRead('no-ops'), []);
  cluster.attach(raft, { of: (name) => (name === 'A' ? { health: {} } : null) });
  assert.deepEqual(cluster.unableToRead('no-ops'), ['A']);
});

test('a no-op in the final history of a site does not make it diverged', () => {
  const writer = { term: 1, uuid: '', base: String(gtids('1:1-9 2:1')) };
  const site = { role: 'standby', term: 1, writer, offered: null, diverged: null };
  const follow = {
    kind: 'follow',
    writer: { term: 2, uuid: uuid(4), base: String(gtids('1:1-9')) },
  };
  assert.equal(changeSite(site, follow, {}).diverged, String(gtids('2:1')));
  assert.equal(changeSite(site, follow, { noOps: gtids('2:1') }).diverged, null);
});

test('a batch has the first GTIDs, however large the set is', () => {
  const expected = ['1:1', '1:3', '1:4', '2:1'].map((it) => String(gtids(it)));
  assert.deepEqual(firstGtids(gtids('1:1 1:3-4 2:1-9000000000 3:1'), 4), expected);
});

test('a replica with writes of its own serves no reads while its rebuild is deferred', async (t) => {
  const { reaches, server, context, cluster } = await aMember(t);
  await reaches('following');
  server.executed = gtids('1:1-9 2:1');
  const held = { executed: server.executed, serverUuid: uuid(2) };
  await tolerate(context, cluster.state.lineage.at(-1), held);
  context.repair.deferredInEpoch = cluster.state.epoch;
  assert.match(memberView(context).unsound ?? '', /has errant transactions/);
});
