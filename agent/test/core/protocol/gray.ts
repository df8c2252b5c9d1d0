/** Faults that leave the primary alive and do not end by themselves, and what the agents see of them. */
import { formatGtidSet, type MemberHealth } from '@radondb/api';
import { commitWaitOf, watchCommits } from '../../../src/ha/core/commit-watch.ts';
import { fasterVoter, withSync } from '../../../src/ha/core/slow-disk.ts';
import type { Node } from '../model/node.ts';
import type { ProtocolWorld } from './world.ts';

export const STALL_MS = 60_000;
export const OBSERVE_MS = 500;
const PROBE_MS = 3_000;
const NO_BACKLOG = { transactions: 0, catchUpMs: 0, stalledMs: 0, applyRate: 0, receiveRate: 0 };

/** The time within which another member must commit, if enough of the others are healthy. */
export const RESUMES_WITHIN_MS = {
  'replication is cut': 20_000,
  'the binlog is stuck': 20_000,
  'the disk is slow': 45_000,
  'mysqld hangs': 10_000,
};

export interface GrayFault {
  readonly kind: keyof typeof RESUMES_WITHIN_MS;
  readonly node: Node;
  /** A stuck binlog ends with its mysqld. */
  readonly generation: number;
}

export function isBinlogStuck({ gray }: ProtocolWorld, node: Node): boolean {
  return (
    gray?.kind === 'the binlog is stuck' &&
    gray.node === node &&
    gray.generation === node.mysql.generation
  );
}

export function isCutOff({ gray }: ProtocolWorld, { mysql }: Node): boolean {
  return gray?.kind === 'replication is cut' && mysql.receiver?.source === gray.node.name;
}

/** Mirrors the observer, the disk probe and the task that leaves a slow disk. */
export function observes(world: ProtocolWorld, node: Node): void {
  if (!node.running || node.mysql.frozen) return;
  const { mysql, memory, state } = node;
  const agent = world.agent(node);
  const { now, gray } = world;
  const tookMs = gray?.kind === 'the disk is slow' && gray.node === node ? 600 : 2;
  if (now - (agent.latency?.samples.at(-1)?.atMs ?? -PROBE_MS) >= PROBE_MS)
    agent.latency = withSync(agent.latency, { atMs: now, tookMs, ioBytes: 0 });
  if (node.holdsNow(memory.serving) !== state.epoch) {
    agent.commits = null;
    return;
  }
  agent.commits = watchCommits(agent.commits, {
    atMs: now,
    executed: mysql.executed,
    committing: mysql.binlog.filter((tx) => !mysql.committed.has(tx)).map(({ id }) => id),
    lacksAcknowledgements: mysql.waiting && !isBinlogStuck(world, node),
    binlogBytes: 1 + mysql.binlog.length,
    disk: 'idle',
  });
  const to = fasterVoter({
    ...{ self: node.name, state, nowMs: now, unixMs: now },
    failover: { enabled: true, delayMs: 0, onSlowDisk: true },
    latency: agent.latency!,
    others: world.nodes.flatMap((it) => (it === node ? [] : (agent.health.current(it.name) ?? []))),
  });
  if (to !== null && node.job === null)
    node.job = { kind: 'hand-over', epoch: state.epoch, to, stage: 0, since: now };
}

export function grayHealthOf(world: ProtocolWorld, node: Node): Partial<MemberHealth> {
  const { commits, latency } = world.agent(node);
  if (latency === null) return {};
  const commitWait = commitWaitOf(commits);
  return {
    syncMs: latency.medianMs,
    executed: formatGtidSet(node.mysql.executed),
    retrieved: formatGtidSet(node.mysql.retrieved),
    backlog: { ...NO_BACKLOG, transactions: node.mysql.unapplied.length },
    ...(commitWait && { commitWait }),
    ...(isCutOff(world, node) && { cutOff: 'primary' }),
    ...(node.record.amnesiaSinceEpoch !== null && { impaired: true }),
  };
}
