/** Three real members and the coordinator, with the agent's own deadlines, in virtual time. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import {
  collectGtids,
  countGtids,
  gtidsOfUuid,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import { pause, timeoutSignal } from '@radondb/runtime';
import { virtualTime } from '../../../../test/support/virtual-time.ts';
import { HA_TIMES } from '../../../src/config/agent-config.ts';
import { Coordinator } from '../../../src/ha/cluster/coordinator.ts';
import { HealthTable } from '../../../src/ha/cluster/health-table.ts';
import { decodeEntry } from '../../../src/ha/core/entry-codec.ts';
import { LivenessProbe } from '../../../src/ha/member/health/liveness.ts';
import { describeMember } from '../../../src/ha/member/report/describe.ts';
import { elect } from '../../core/builders.ts';
import { aMember, CLOCK, type Harness, OPEN_UNDER_A, SILENT } from './a-member.ts';
import { UnreachableError } from './fake-server.ts';

/** A is the primary, and B the raft leader. */
export async function threeMembers(t: TestContext) {
  const pass = virtualTime(t);
  const end = new AbortController();
  t.after(() => end.abort());
  const members = new Map<string, Harness>();
  for (const name of 'ABC') {
    const log = [...OPEN_UNDER_A.slice(0, 2)];
    members.set(name, await aMember(t, { name, log, leaseMs: 5_000 }));
  }
  const [A, B, C] = members.values();
  /** Members that no other one can reach. */
  const away = new Set<Harness>();
  const present = () => [A, B, C].filter((it) => !away.has(it));
  const health = new HealthTable(CLOCK);
  const reach = (name: string) => {
    if (away.has(members.get(name))) throw new Error(`${name} does not answer`);
    return members.get(name);
  };
  for (const own of members.values()) {
    const { context, raft } = own;
    Object.assign(context, { health });
    Object.assign(context.config.times, HA_TIMES);
    Object.assign(context.peers, {
      promise: async (name, request, { signal }) =>
        await reach(name).member.promise(request, signal),
      status: async (name) => reportOf(reach(name)),
    });
    const propose = raft.propose.bind(raft);
    raft.propose = async (data) => {
      const result = await propose(data);
      for (const other of members.values()) if (other !== own) other.raft.commit(decodeEntry(data));
      return result;
    };
    waitLikeMysqld(own, end.signal);
  }
  const coordinator = new Coordinator({
    ...B.context,
    raft: B.raft,
    log: SILENT,
    recovered: null,
    loop: { lateMs: 0, listeners: new Set() },
    promiseHere: (epoch, signal) => B.member.promise({ epoch }, signal),
  });
  const network = { delivers: true };
  setInterval(() => {
    B.raft.peers = [A, B, C].map((it, i) => ({ id: i + 1, connected: !away.has(it) }));
    for (const own of present()) {
      const source = `127.0.0.1:${own.context.config.raftId}`;
      const replicas = present().filter(({ server }) => server.receiver?.source === source);
      own.server.replicas = replicas.length;
      if (network.delivers && replicas.length > 0) own.server.waiting = 0;
      for (const { server } of network.delivers ? replicas : [])
        if (server.applying) server.executed = unionGtids(server.executed, own.server.executed);
      const isIdle = own.server.state === 'up' && isEmptyGtids(own.server.retrieved);
      const backlog = { transactions: 0, catchUpMs: 0, stalledMs: 0 };
      health.hear({ ...own.health(), ...(isIdle && { backlog }) });
    }
  }, 200);
  const primary = () => present().find((it) => it.health().serving !== null);
  await pass(2_000);
  for (const { raft } of members.values()) raft.commit(elect(1, 'A', '1:1-9'));
  await pass(5_000);
  assert.equal(primary(), A);
  B.raft.role = 'leader';
  for (const { journal } of members.values()) journal.length = 0;
  const count = (verb: string) => [A, B, C].map(({ server }) => server.calls(verb));
  const probe = ({ context, member }: Harness) =>
    void new LivenessProbe(context, () => member.wake()).run(end.signal);
  return { A, B, C, probe, away, network, coordinator, pass, primary, count };
}

function reportOf({ context, member, raft, server }: Harness) {
  context.observed.record(server.state === 'up' ? server.observation() : null);
  return describeMember(context, member, { raft: raft.status() });
}

/** Makes the barrier wait for an acknowledgement, and a wait for GTIDs last until its deadline. */
function waitLikeMysqld({ server }: Harness, end: AbortSignal) {
  const until = async (isDone, signal) => {
    while (!isDone() && !signal.aborted && !end.aborted && server.state === 'up')
      await pause(100, end);
    return server.state === 'up' && isDone();
  };
  server.sql.barrier = async (_epoch, deadlineMs, signal) => {
    server.waiting = 1;
    if (!(await until(() => server.waiting === 0, timeoutSignal(deadlineMs, signal))))
      throw new UnreachableError('the barrier was not acknowledged');
    const number = countGtids(gtidsOfUuid(server.executed, server.uuid)) + 1;
    const written = collectGtids([{ uuid: server.uuid, number }]);
    server.executed = unionGtids(server.executed, written);
    return written;
  };
  server.sql.waitExecuted = async (set, { deadlineMs, signal }) =>
    await until(
      () => isEmptyGtids(subtractGtids(set, server.executed)),
      timeoutSignal(deadlineMs, signal),
    );
}
