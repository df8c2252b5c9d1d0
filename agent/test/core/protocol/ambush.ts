/**
 * An ambush is the worst case for a voter change (X6, X8, I12). During the change only one replica
 * receives the primary's writes. Both fail as soon as it commits, and the remaining voters must
 * still have every acknowledged write.
 */
import type { VoterChange } from '../../../src/ha/core/voter-change.ts';
import type { Node } from '../model/node.ts';
import { clientWrites } from '../model/run.ts';
import { wants } from './membership.ts';
import type { ProtocolWorld } from './world.ts';

const POLL_INTERVAL_MS = 100;
const WRITE_EVERY_MS = 4;

/** Requests the first `voters` members as voters, and ambushes each resulting change. */
export function changesInAmbush(world: ProtocolWorld, voters: number): void {
  const { random } = world;
  let doomed: readonly Node[] = [];
  world.onChange = (primary, change) => {
    doomed = [primary, ...leavesOneHolder(world, primary, change)];
  };
  world.onVoters = () => {
    const dying = doomed;
    doomed = [];
    world.later(random.below(10), () => {
      for (const node of dying) {
        if (node.agentUp) world.killAgent(node);
        world.later(2_000 + random.below(2_000), () => world.startAgent(node));
      }
    });
  };
  const names = world.nodes.slice(0, voters).map((node) => node.name);
  const asks = (): void => {
    const by = world.nodes.find((node) => node.running && node.state.phase === 'open');
    if (by === undefined) world.later(POLL_INTERVAL_MS, asks);
    else wants(world, by, names);
  };
  asks();
}

/** Freezes all replicas but one: the leaver if there is one, because no election will ask it. */
function leavesOneHolder(
  world: ProtocolWorld,
  primary: Node,
  change: VoterChange,
): readonly Node[] {
  const { random } = world;
  const replicas = world.nodes.filter((node) => node !== primary);
  const voters = replicas.filter(({ name }) => primary.state.config.voters.includes(name));
  const leaver = voters.find(({ name }) => name === change.leaver);
  const holder = leaver ?? random.pick(voters);
  if (holder === undefined) return [];
  const lastsMs = 200 + random.below(700);
  for (const node of replicas)
    if (node !== holder && node.mysql.up && !node.mysql.frozen)
      world.freeze(node, 'mysqld', lastsMs);
  // With its agent frozen, the leaver cannot be silenced and keeps acknowledging.
  if (leaver !== undefined && !leaver.agentFrozen && random.chance(0.5))
    world.freeze(leaver, 'agent', lastsMs);
  const endsAt = world.now + lastsMs;
  const writes = (): void => {
    if (world.now > endsAt) return;
    world.touched = true;
    clientWrites(world);
    world.later(random.below(WRITE_EVERY_MS), writes);
  };
  writes();
  return [holder];
}
