/**
 * An upgrade of MySQL (U3 to U6). Any member may get either image at any moment, which is more than
 * the controller allows itself: safety must not depend on its order.
 */
import { containsGtids, equalGtids } from '@radondb/api';
import type { Promised } from '../../../src/ha/core/choose.ts';
import { type ClusterState, currentPrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import { Violation } from './checks.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

const [OLD, NEW] = ['8.4', '9.7'];

export function beginUpgrade(world: World): void {
  for (const { mysql } of world.nodes) Object.assign(mysql, { series: OLD, dataSeries: OLD });
}

export function changesImage(world: World): void {
  restart(world, world.random.pick(world.nodes), world.random.chance(0.8) ? NEW : OLD);
}

/** What the controller must do for service to return: U4 and U5. */
export function restartsForSeries(world: World): void {
  const { truth, rules } = world;
  const elected = currentPrimaryTerm(truth)?.primary;
  const primary = elected === undefined ? undefined : world.node(elected).mysql.series;
  for (const node of world.nodes.filter((it) => it.running && it.mysql.series !== undefined)) {
    const { mysql, memory } = node;
    const needsClone = !mysql.hasData || (memory.reseed !== null && !memory.mayRewind);
    const needed = rules.neededSeries({
      program: mysql.series,
      data: mysql.dataSeries,
      donor: needsClone ? primary : undefined,
      unapplied: mysql.up && mysql.isStopped && truth.phase !== 'open' ? truth.series : undefined,
      unelectedMs: ['none', 'revoked'].includes(node.state.phase)
        ? (world.now - node.phaseSince) * world.msPerStep
        : 0,
    });
    const isOvertaken = truth.phase === 'open' && primary === NEW && mysql.up && mysql.isStopped;
    if (needed !== undefined) restart(world, node, needed);
    else if (isOvertaken && rules.restartsOlderMembers) restart(world, node, NEW);
  }
}

function restart(world: World, node: Node, series: string): void {
  if (node.mysql.series === series) return;
  if (node.agentUp) world.killAgent(node);
  node.mysql.series = series;
  world.say(() => `${node.name}: gets MySQL ${series}`);
  world.startAgent(node);
}

/** U3, U4: an equally good running member of the cluster's series must be preferred. */
export function checkSeries(
  world: World,
  { state, promises }: { state: ClusterState; promises: readonly Promised[] },
  elected: string,
): void {
  const chosen = promises.find(({ member }) => member === elected)!;
  const expected = world.openedSeries.has(NEW) ? NEW : OLD;
  if (chosen.series === undefined || chosen.series === expected) return;
  if (state.epoch !== world.truth.epoch || state.revoke?.planned?.to === elected) return;
  const rival = promises.find(
    (it) =>
      it.series === expected &&
      it.live &&
      it.candidate &&
      it.priority >= 0 &&
      state.config.voters.includes(it.member) &&
      equalGtids(it.content, chosen.content) &&
      containsGtids(chosen.purged, it.purged) &&
      state.lineage.every(({ primary, barrier }) => barrier !== null || primary !== it.member),
  );
  if (rival === undefined) return;
  throw new Violation(
    `${elected} (${chosen.series}) is elected before ${rival.member} (${expected})`,
  );
}
