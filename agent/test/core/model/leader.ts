/** Models the raft leader. Any member with a quorum may act as one, even from a stale view. */
import { formatGtidSet, unionGtids } from '@radondb/api';
import type { Promised } from '../../../src/ha/core/choose.ts';
import { type ClusterEntry, currentPrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import { isStandby } from '../../../src/ha/core/site.ts';
import { checkWhole, Violation } from './checks.ts';
import { syncBeforeCounting } from './gate.ts';
import { awaitsNoOps } from './no-ops.ts';
import type { Node } from './node.ts';
import { promise } from './promise.ts';
import { checkSeries } from './upgrade.ts';
import type { World } from './world.ts';

/** Answers older than this many steps are asked for again (X2). */
const FRESH_STEPS = 30;

export function canLead(world: World, node: Node): boolean {
  return world.raft.has(node) && node.caughtUp && world.hasQuorum(node);
}

export function proposeRevoke(world: World, leader: Node, cause: string): void {
  const epoch = leader.state.epoch + 1;
  world.propose(leader, {
    kind: 'revoke',
    epoch,
    cause,
    planned: null,
    noticedAtMs: 0,
    atMs: 0,
  });
}

/** Requests one voter's promise and its current content. */
export function collect(world: World, leader: Node, member: Node): void {
  const { epoch, phase } = leader.state;
  if (phase !== 'revoked' || !world.linked(leader, member)) return;
  const promised = promiseOf(world, member, epoch);
  if (promised !== null) leader.answers.set(member.name, { promised, at: world.now, epoch });
}

/** Returns null if the member cannot promise yet, or the epoch has ended. */
export function promiseOf(world: World, member: Node, epoch: number): Promised | null {
  if (!member.running || !member.caughtUp || member.isRecovering(world.now)) return null;
  if (member.state.epoch !== epoch || member.state.phase !== 'revoked') return null;
  const reverting = member.job?.kind === 'hand-over' && !world.rules.revertOnlyBeforeThePromise;
  if (member.job !== null && !reverting) return null;
  if (member.record.promise > epoch) return null;
  if (member.record.promise < epoch) {
    const job = { kind: 'promise' as const, epoch, stage: 0 };
    promise(world, member, job);
    promise(world, member, job);
  }
  if (member.mysql.up && member.mysql.frozen) member.mysql.kill();
  const promised = answer(world, member);
  checkWhole(world, member);
  return promised;
}

function answer(world: World, member: Node): Promised {
  const { mysql, record, memory } = member;
  const { rules } = world;
  syncBeforeCounting(world, member);
  const executed = mysql.up ? mysql.executed : mysql.scannedBinlog;
  const emptied = !mysql.hasData && rules.wipeClearsLastPrimaryEpoch;
  return {
    member: member.name,
    content: unionGtids(executed, mysql.retrieved),
    executed,
    purged: mysql.purged,
    uuid: mysql.hasData ? mysql.uuid : '',
    whole: (record.amnesiaSinceEpoch === null || !rules.reportsAmnesia) && mysql.hasData,
    lastPrimaryEpoch: emptied ? null : record.lastPrimaryEpoch,
    candidate:
      (isStandby(member.state) || (mysql.hasData && memory.reseed === null)) &&
      memory.refused !== member.state.epoch &&
      !mysql.cannotReadData &&
      !(mysql.up && mysql.isStopped),
    live: mysql.up,
    series: mysql.series,
    priority: memory.copy === null ? 0 : -1,
    // Arbitrary, and often longer than a restart: safety must not depend on the estimate.
    catchUpMs: ((world.now + member.name.charCodeAt(0)) % 3) * 12_000,
  };
}

/** @throws Violation if no member has every write, which must never happen in the model */
export function chooseAndPropose(world: World, leader: Node): string {
  const { state } = leader;
  if (state.phase !== 'revoked') return 'NotRevoked';
  const promises = [...leader.answers.values()]
    .filter((a) => a.epoch === state.epoch)
    .filter((a) => !world.rules.answersAreFresh || world.now - a.at < FRESH_STEPS)
    .map((a) => a.promised);
  if (promises.length === 0) return 'NoFenceQuorum';
  const prefer = state.revoke?.planned?.to ?? null;
  const election = world.rules.election?.(state.epoch, leader.name);
  const choice = world.rules.choosePrimary(state, promises, { prefer, only: null, election });
  if (choice.kind === 'stop' && !awaitsNoOps(world, leader))
    throw new Violation(`stop in epoch ${state.epoch}: ${choice.message}`);
  if (choice.kind !== 'elect') return choice.reason;
  checkSeries(world, { state, promises }, choice.member);
  const entry: ClusterEntry = {
    kind: 'elect',
    epoch: state.epoch,
    primary: choice.member,
    uuid: choice.uuid,
    base: formatGtidSet(choice.base),
    atMs: 0,
  };
  world.propose(leader, entry);
  return 'Elect';
}

/** Whether a fair leader would end this epoch: its primary is gone, refuses, or does not serve. */
export function primaryIsLost(world: World, leader: Node): boolean {
  const { state } = leader;
  if (state.phase === 'none') return !isStandby(state);
  const current = currentPrimaryTerm(state);
  if (current === null) return false;
  const primary = world.node(current.primary);
  if (!primary.running || !world.linked(leader, primary)) return true;
  if (primary.memory.refused === state.epoch) return true;
  if (state.phase === 'elected') return world.now - leader.phaseSince > 150;
  const { serving, prepared } = primary.memory;
  return (
    primary.holdsNow(isStandby(state) ? prepared : serving) !== state.epoch &&
    primary.job?.kind !== 'reseed' &&
    primary.memory.copy === null &&
    primary.job?.kind !== 'hand-over' &&
    world.now - leader.phaseSince > 30
  );
}
