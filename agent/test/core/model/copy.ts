/** Models the copy of a clone, which runs beside the member's steps and outlasts epochs. */
import { collectGtids, EMPTY_GTIDS } from '@radondb/api';
import { currentPrimaryTerm, type PrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import { isStandby, upstreamOf } from '../../../src/ha/core/site.ts';
import { checkCopy } from './checks.ts';
import type { Copy, Node } from './node.ts';
import { answers, checkSubstitutes, hasSubstitutes, VOLUNTARY } from './repair.ts';
import type { World } from './world.ts';

/** Any replica that follows may be the donor, however far behind. */
export function beginCopy(world: World, node: Node, { primary, epoch }: PrimaryTerm): void {
  const { memory, state, mysql } = node;
  const replicas = world.nodes.filter(
    (it) =>
      it.name !== primary &&
      state.config.voters.includes(it.name) &&
      answers(world, node, it) &&
      it.holdsNow(it.memory.following) === epoch &&
      it.mysql.series === mysql.series &&
      !it.mysql.isStopped,
  );
  const usesReplica = replicas.length > 0 && primary !== node.name && !memory.hasCopyFailed;
  const donor = usesReplica ? world.random.pick(replicas).name : primary;
  memory.copy = {
    why: memory.reseed ?? 'no data',
    stage: 'transferring',
    approvedIn: null,
    usesOldData: false,
    epoch,
    donor,
    speed: world.random.pick([0.5, 0.5, 0.05]),
    transactions: [],
  };
  world.say(() => `${node.name}: clones ${donor}`);
}

export function continueCopy(world: World, node: Node): void {
  const { memory, state } = node;
  const { copy } = memory;
  if (copy === null) return;
  const current = currentPrimaryTerm(state);
  const isForeign = copy.donor === node.name;
  const staysLead = isForeign && isStandby(state) && upstreamOf(state) !== null;
  const isObsolete =
    (isForeign && copy.stage === 'transferring') || (current?.primary === node.name && !staysLead);
  if (state.epoch !== copy.epoch && isObsolete) {
    memory.copy = null;
    return;
  }
  if (current !== null && isNeeded(world, node, current)) useOldData(world, node, copy);
  copy.approvedIn = null;
  if (copy.stage === 'transferring') transfer(world, node, copy);
  else if (copy.stage === 'finishing' && world.random.chance(copy.speed)) copy.stage = 'complete';
  if (copy.stage === 'complete' && current?.epoch === node.record.promise)
    approve(world, node, copy, current);
}

function isNeeded(world: World, node: Node, { primary }: PrimaryTerm): boolean {
  const { voters, w } = node.state.config;
  if (!voters.includes(node.name) || isStandby(node.state)) return false;
  const others = voters
    .filter((it) => it !== primary && it !== node.name)
    .map((it) => world.node(it));
  return others.filter((it) => answers(world, node, it) && it.mysql.up).length < w;
}

function useOldData(world: World, { memory, mysql, name }: Node, copy: Copy): void {
  const isUsable = mysql.hasData && (memory.reseed === null || VOLUNTARY.includes(memory.reseed));
  if (copy.usesOldData || !isUsable || !world.rules.usesOldDataDuringCopy) return;
  copy.usesOldData = true;
  memory.reseed = null;
  world.say(() => `${name}: uses its old data during the copy`);
}

function transfer(world: World, node: Node, copy: Copy): void {
  const donor = world.donorOf(node, copy.donor)?.mysql;
  if (donor === undefined || donor.frozen) {
    if (world.random.chance(0.1)) copy.stage = 'failed';
  } else if (!donor.up || donor.series !== node.mysql.series) copy.stage = 'failed';
  else if (world.random.chance(copy.speed)) {
    copy.transactions = donor.binlog.filter((tx) => donor.committed.has(tx));
    copy.stage = 'finishing';
  }
}

function approve(world: World, node: Node, copy: Copy, current: PrimaryTerm): void {
  const { state, memory, mysql } = node;
  const { rules } = world;
  if (!isPrepared(world, node, current)) return;
  const primary = current.primary === node.name ? null : world.node(current.primary).mysql;
  const executed = collectGtids(copy.transactions);
  const flaw = rules.whyDiscardCopy(executed, current, primary?.purged ?? EMPTY_GTIDS);
  if (flaw !== null) {
    copy.stage = 'failed';
    world.say(() => `${node.name}: ${flaw}`);
    return;
  }
  const { voters, w } = state.config;
  const isVoluntary = VOLUNTARY.includes(copy.why);
  const isUsable = copy.usesOldData
    ? memory.reseed === null && (isVoluntary || mysql.up)
    : isVoluntary;
  if (isUsable && voters.includes(node.name) && voters.length - 2 >= w && !isStandby(state)) {
    if (rules.checksSubstitutesBeforeSwap && !hasSubstitutes(world, node)) {
      useOldData(world, node, copy);
      return;
    }
    checkSubstitutes(world, node);
  }
  checkCopy(world, node, copy.transactions);
  copy.approvedIn = current.epoch;
}

/** Before `open`, data may be given up only if the elected member has executed its base. */
export function isPrepared(world: World, node: Node, { primary, epoch }: PrimaryTerm): boolean {
  if (node.state.phase === 'open' || primary === node.name) return true;
  if (!world.rules.clonesOnlyFromThePrepared) return true;
  const elected = world.donorOf(node, primary);
  if (!elected?.running) return false;
  return elected.state.epoch === epoch && elected.mysql.up && !elected.mysql.readOnly;
}
