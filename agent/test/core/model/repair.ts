/** Appliers that stop at a transaction, and the rebuilds that repair them (I13). */
import { unionGtids } from '@radondb/api';
import { currentPrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import { lostIn } from '../../../src/ha/core/content.ts';
import type { OtherReplica } from '../../../src/ha/core/repair.ts';
import { nameOf, Violation } from './checks.ts';
import { syncBeforeCounting } from './gate.ts';
import type { JobOf } from './job-of.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

const STOPPED = 'its applier has stopped';
const REQUESTED = 'a rebuild was requested';
/** The reasons for a clone that leave the old data able to acknowledge. */
export const VOLUNTARY = [STOPPED, REQUESTED];

/** Models the decision to rebuild a replica whose applier has stopped, or at the user's request. */
export function repair(world: World, node: Node): void {
  const { mysql, memory, state } = node;
  const { rules } = world;
  if (memory.reseed !== null || memory.copy !== null) return;
  const isStopped = rules.rebuildsStoppedAppliers && mysql.isStopped;
  // Clients write only while there are faults, so this keeps the requests for that time.
  const mayRequest = world.requestedRebuilds < Math.min(rules.rebuilds, world.acknowledged.size);
  if (!isStopped && !(mayRequest && world.random.chance(0.1))) return;
  if (state.phase !== 'open' || node.holdsNow(memory.following) !== state.epoch) return;
  const primary = world.node(currentPrimaryTerm(state)!.primary);
  if (!answers(world, node, primary) || !primary.mysql.up) return;
  if (primary.mysql.series !== mysql.series) return;
  const isVoter = state.config.voters.includes(node.name);
  const reachable = peersOf(world, node).filter((peer) => answers(world, node, peer));
  if (rules.rebuiltBefore({ name: node.name, isVoter }, reachable.map(reportOf)) !== null) return;
  if (isVoter) {
    if (!hasSubstitutes(world, node)) return;
    const busy = reachable.find((peer) => peer.memory.reseed === STOPPED);
    if (busy) throw new Violation(`${node.name} and ${busy.name} are rebuilt at once`);
    checkSubstitutes(world, node);
  }
  if (!isStopped) world.requestedRebuilds += 1;
  memory.reseed = isStopped ? STOPPED : REQUESTED;
  world.say(() => `${node.name}: ${memory.reseed}, it is rebuilt`);
}

/** The other voters, except for the primary. */
function peersOf(world: World, { state, name }: Node): readonly Node[] {
  const excluded = [name, currentPrimaryTerm(state)?.primary];
  return state.config.voters.filter((it) => !excluded.includes(it)).map((it) => world.node(it));
}

export function hasSubstitutes(world: World, node: Node): boolean {
  const { mysql, state } = node;
  const primary = world.node(currentPrimaryTerm(state)!.primary);
  if (state.phase !== 'open' || !answers(world, node, primary) || !primary.mysql.up) return false;
  const reachable = peersOf(world, node).filter((peer) => answers(world, node, peer));
  for (const peer of reachable) syncBeforeCounting(world, peer);
  const held = unionGtids(mysql.executed, mysql.retrieved);
  const able = reachable.filter((it) => world.rules.whyNoSubstitute(reportOf(it), held) === null);
  return able.length >= state.config.w;
}

export function answers(world: World, asker: Node, peer: Node): boolean {
  return peer.running && world.linked(asker, peer);
}

function reportOf(peer: Node): OtherReplica {
  const { mysql, memory, record } = peer;
  return {
    name: peer.name,
    doing: '',
    receives: mysql.up && !mysql.frozen && peer.holdsNow(memory.following) !== null,
    acknowledges: mysql.receiver?.acknowledge === true,
    amnesiac: record.amnesiaSinceEpoch !== null,
    held: unionGtids(mysql.executed, mysql.retrieved),
    rebuilds: memory.reseed !== null || memory.copy !== null,
    awaitsRebuild: mysql.up && mysql.isStopped,
  };
}

/** Judged by the transactions themselves, not by what the members report. */
export function checkSubstitutes(world: World, node: Node): void {
  const peers = peersOf(world, node);
  for (const tx of world.acknowledged) {
    const copies = peers.filter((peer: Node) => peer.mysql.holds(tx)).length;
    if (node.mysql.holds(tx) && copies < node.state.config.w)
      throw new Violation(`${node.name} is rebuilt while ${nameOf(tx)} depends on it`);
  }
}

/**
 * With the applier stopped, changing the source drops the relay log. Returns false while that must
 * wait for the elected member to execute the base, or for a leader to confirm the epoch.
 */
export function dropForNewSource(world: World, node: Node, job: JobOf<'follow'>): boolean {
  const { mysql } = node;
  if (!mysql.isStopped) return true;
  const primary = world.node(job.primaryTerm.primary);
  const isPrepared =
    answers(world, node, primary) &&
    primary.state.epoch === job.epoch &&
    primary.mysql.up &&
    !primary.mysql.readOnly;
  if (node.state.phase !== 'open' && !isPrepared) return false;
  if (mysql.source === primary.name) return true;
  mysql.receiver = null;
  if (world.confirms(node) !== 'yes') return false;
  const since = lostIn(mysql.retrieved, job.primaryTerm);
  node.update({ amnesiaSinceEpoch: Math.max(since, node.record.amnesiaSinceEpoch ?? 0) });
  mysql.resetReplica();
  return true;
}
