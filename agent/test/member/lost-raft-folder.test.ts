/** Uses real raft nodes over TCP. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Raft } from '@radondb/raft';
import { FileLog, TcpTransport } from '@radondb/raft/node';
import { Membership } from '../../src/ha/member/membership/membership.ts';
import { aMember, eventually } from './fakes/a-member.ts';

const CLUSTER_ID = 'a8c5b9a0-51a1-4b7e-9e0c-0f7f6f1f2d11';
const NAMES = ['A', 'B', 'C'];

test('a member that lost its raft directory is removed, rejoins as a learner, and votes', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'raft-folder-'));
  const transports = await Promise.all(NAMES.map(() => listen(0)));
  const ports = transports.map(({ address }) => Number(address.split(':')[1]));
  const open = async (id: number, transport: TcpTransport, bootstrap: boolean): Promise<Raft> => {
    const log = await FileLog.open({
      directory: join(root, String(id)),
      clusterId: CLUSTER_ID,
      nodeId: id,
    });
    const members = ports.map((port, i) => ({
      id: i + 1,
      address: `127.0.0.1:${port}`,
      context: NAMES[i] ?? '',
    }));
    return await Raft.open({
      id,
      clusterId: CLUSTER_ID,
      log,
      transport,
      stateMachine: MACHINE,
      ...(bootstrap ? { bootstrap: { members } } : {}),
    });
  };
  const nodes = await Promise.all(transports.map((it, i) => open(i + 1, it, true)));
  const [a, , c] = nodes as [Raft, Raft, Raft];
  const all = [...nodes];
  t.after(async () => {
    await Promise.all(all.map((node) => node.close()));
    await rm(root, { recursive: true, force: true });
  });
  await eventually('a leader', () => nodes.some((n) => n.status().role === 'leader'));
  const leader = nodes.find((n) => n.status().role === 'leader') ?? a;
  if (leader !== a) await leader.transferLeadership(1, { timeoutMs: 5_000 });
  await eventually('A leads', () => a.status().role === 'leader');
  await runMembership(t, a, ports);

  await c.close();
  await rm(join(root, '3'), { recursive: true });
  const back = await open(3, await listen(ports[2] ?? 0), false);
  all.push(back);
  await eventually('C has a leader again', () => back.status().leader === 1);
  await eventually('and votes', () => a.status().members.filter((m) => m.voter).length === 3);
  const { index } = await a.propose(Buffer.from('x'));
  await eventually('it has the log', () => back.status().appliedIndex >= index);
  assert.equal(a.status().members.length, 3);
});

const MACHINE = { apply: () => null, snapshot: () => Buffer.from('s'), restore: () => {} };

async function listen(port: number): Promise<TcpTransport> {
  return await TcpTransport.listen({ host: '127.0.0.1', port });
}

async function runMembership(t: TestContext, raft: Raft, ports: readonly number[]): Promise<void> {
  const { context } = await aMember(t, { name: 'A' });
  const peers = context.config.peers.map((peer, i) => ({ ...peer, raftPort: ports[i] ?? 0 }));
  const own = { ...context, config: { ...context.config, peers } };
  const none = { switchover: async () => await Promise.reject(new Error('not asked for')) };
  const end = new AbortController();
  const running = new Membership(own, raft, none).run(end.signal);
  t.after(async () => {
    end.abort(new Error('the test is over'));
    await running;
  });
}
