/**
 * A primary crashes behind a long statement, while its agent may answer late. Checks that slow
 * candidates never take turns, and that the member that can open first does.
 */
import { formatGtidSet, type MemberHealth } from '@radondb/api';
import type { Node } from '../model/node.ts';
import type { ProtocolWorld } from './world.ts';

/** The time for which the leader waits for the faster member. */
const PATIENCE_MS = 30_000;
const ALLOWANCE_MS = 2_000;

export interface Backlog {
  readonly sinceMs: number;
  readonly epoch: number;
  readonly primary: Node;
  /** How long the former primary needs to start mysqld, and to answer for a promise. */
  readonly startMs: number;
  readonly lateMs: number;
  /** How long each replica needs for the statement, and how long it expects to need. */
  readonly replicas: ReadonlyMap<Node, { readonly takesMs: number; readonly expectsMs: number }>;
  /** A start of the former primary has died inside recovery, or its rewind has failed. */
  hasFailedAgain?: boolean;
  /** A replica finished its backlog while it was being overtaken, and so was killed as a primary. */
  wasOvertakenLate?: boolean;
}

export function drawBacklog(world: ProtocolWorld, primary: Node): Backlog {
  const { random } = world;
  const usualMs = random.pick([4_000, 20_000, 50_000]);
  const accuracy = random.pick([0.1, 1, 1, 3]);
  const replicas = world.nodes
    .filter((it) => it !== primary)
    .map((it) => {
      const takesMs = usualMs + random.below(usualMs / 2);
      return [it, { takesMs, expectsMs: takesMs * accuracy }] as const;
    });
  return {
    ...{ sinceMs: world.now, epoch: world.truth.epoch, primary, replicas: new Map(replicas) },
    startMs: random.pick([2_000, 2_000, 8_000]),
    lateMs: random.pick([0, 0, 7_000, 7_000, 35_000]),
  };
}

export function isInStatement({ backlog, now }: ProtocolWorld, node: Node): boolean {
  return backlog !== null && now - backlog.sinceMs < (backlog.replicas.get(node)?.takesMs ?? 0);
}

/** Mirrors the estimate of core/backlog.ts for one long transaction. */
export function backlogHealthOf(world: ProtocolWorld, node: Node): Partial<MemberHealth> {
  const { backlog, now } = world;
  if (backlog === null) return {};
  const { mysql } = node;
  // The last start is 2 s, even if a crash recovery takes longer.
  const always = { startMs: 2_000, priority: 0 };
  if (!mysql.up || node.isRecovering(now)) return always;
  const stalledMs = isInStatement(world, node) ? now - backlog.sinceMs : 0;
  const expectsMs = stalledMs > 0 ? (backlog.replicas.get(node)?.expectsMs ?? 0) : 0;
  return {
    ...always,
    // An elected member reports "applying the relay log" as long work (election/promote.ts).
    ...(node.job?.kind === 'promote' && stalledMs > 0 && { working: true }),
    executed: formatGtidSet(mysql.executed),
    retrieved: formatGtidSet(mysql.retrieved),
    backlog: {
      ...{ transactions: mysql.unapplied.length, applyRate: 0, receiveRate: 0 },
      ...{ stalledMs, catchUpMs: stalledMs },
      drainMs: Math.max(Math.abs(expectsMs - stalledMs), expectsMs / 4),
    },
  };
}

/** Returns a function that records the further failures in `backlog`. Call it after each step. */
export function watchRestarts(world: ProtocolWorld, backlog: Backlog): () => void {
  const { primary, replicas } = backlog;
  const { generation, unfinishedStarts } = primary.mysql;
  return () => {
    const { mysql, memory, job } = primary;
    const needsClone = memory.reseed !== null && !memory.mayRewind && job?.kind !== 'rewind';
    const diedInRecovery = mysql.unfinishedStarts > unfinishedStarts;
    backlog.hasFailedAgain ||= mysql.generation > generation + 1 || needsClone || diedInRecovery;
    const { revoke, lineage } = world.truth;
    const overtaken = revoke?.faster && lineage.find(({ epoch }) => epoch === backlog.epoch + 1);
    backlog.wasOvertakenLate ||= [...replicas.keys()].some(
      (it) => it.name === overtaken?.primary && !it.mysql.up && !isInStatement(world, it),
    );
  };
}

/** Call it when the cluster has opened again. Returns the broken property, or null. */
export function whyTooSlow(world: ProtocolWorld, backlog: Backlog): string | null {
  const { sinceMs, primary, startMs, lateMs, replicas } = backlog;
  const elections = world.truth.epoch - backlog.epoch;
  // A start that dies inside recovery costs an election, if that member had been elected.
  if (elections > (backlog.hasFailedAgain ? 3 : 2))
    return `slow candidates took turns in ${elections} elections`;
  const drainMs = Math.min(...[...replicas.values()].map(({ takesMs }) => takesMs));
  // The first election waits 5 s at most for a late answer, and the second waits for all of it.
  const canRestart = lateMs < PATIENCE_MS && !backlog.hasFailedAgain;
  const restartMs = canRestart ? startMs + Math.min(lateMs, 5_000) + lateMs : Infinity;
  // The winner may need the acknowledgements of the member that it has overtaken.
  const allowanceMs = ALLOWANCE_MS + (backlog.wasOvertakenLate ? startMs : 0);
  const limitMs = Math.min(drainMs + (lateMs > 0 ? drainMs / 2 : 0), restartMs) + allowanceMs;
  const outageMs = Math.round(world.now - sinceMs);
  return outageMs <= limitMs
    ? null
    : `the outage took ${outageMs} ms, although ${primary.name} or a replica could open within ${limitMs} ms`;
}
