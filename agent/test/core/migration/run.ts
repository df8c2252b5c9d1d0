/** One seeded migration: a period of faults and requests, followed by a fault-free period. */
import { isMigrating } from '../../../src/ha/core/site.ts';
import { Violation } from '../model/checks.ts';
import { proposeRevoke } from '../model/leader.ts';
import { describe, endFaults, eventsOf, fairRound, isHealthy, pickEvent } from '../model/run.ts';
import { type MigrationRules, MigrationWorld, SOUND_MIGRATION } from './world.ts';

export interface MigrationOptions {
  readonly seed: number;
  readonly voters?: number;
  readonly rules?: Partial<MigrationRules>;
  /** Data directories may be lost. Such a run need not recover. */
  readonly destroys?: boolean;
  readonly traced?: boolean;
}

const STEPS = 1_500;
const RECOVERY_ROUNDS = 600;

export function runMigration(options: MigrationOptions) {
  const { seed, voters = 3, traced = false } = options;
  const rules = { ...SOUND_MIGRATION, ...options.rules };
  const world = new MigrationWorld({ seed, voters, readers: 0, rules, traced });
  let violation: string | null = null;
  let isEarly = false;
  try {
    disturb(world, options);
    isEarly = !isMigrating(world.truth);
    finish(world);
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = error.message;
  }
  return { violation, trace: world.trace, cutOverAmidFaults: isEarly };
}

function disturb(world: MigrationWorld, options: MigrationOptions): void {
  const { random } = world;
  const faultFactor = random.pick([0.1, 0.4, 1]);
  const events = eventsOf(options).map(
    ([weight, happen]) => [weight < 1 ? weight * faultFactor : weight, happen] as const,
  );
  const total = events.reduce((sum, [weight]) => sum + weight, 0);
  proposeRevoke(world, world.nodes[0]!, 'first start');
  world.append(world.proposals.pop()!);
  for (let step = 0; step < STEPS; step += 1) {
    world.now += 1;
    const isFair = world.nodes.every((node) => node.running && node.group === 0);
    if (random.chance(0.15)) happen(world);
    else if (isFair && random.chance(0.02)) fairRound(world, step);
    else pickEvent(events, random.next() * total)(world);
    world.dropSourceRelayLogs();
    world.check();
  }
}

function happen(world: MigrationWorld): void {
  const { random } = world;
  const node = random.pick(world.nodes);
  const fate = random.next();
  if (fate < 0.15) world.sourceWrites();
  else if (fate < 0.25) world.verify(node);
  else if (fate < 0.45 && world.hasBegun(node)) world.sourceBeats();
  else if (fate < 0.55 && world.hasBegun(node)) world.administratorWrites();
  else if (fate < 0.87) world.cutOver(node);
  else if (fate < 0.89) world.sourceFailsOver();
  else if (fate < 0.93) world.isReachable = random.chance(0.8);
  else if (!world.isProposed) world.isReadOnly = random.chance(0.5);
}

/** It must end as an ordinary cluster that has every write of the source. */
function finish(world: MigrationWorld): void {
  endFaults(world);
  world.isReachable = true;
  world.isReadOnly = true;
  for (let round = 0; round < RECOVERY_ROUNDS; round += 1) {
    for (const node of world.nodes) {
      world.verify(node);
      const hadBegun = world.hasBegun(node);
      if (node.state.site?.verified !== undefined) world.cutOver(node);
      // The source never has the same GTID set in both moves of a cutover.
      if (!hadBegun && world.hasBegun(node)) world.sourceBeats();
    }
    fairRound(world, round);
    world.dropSourceRelayLogs();
    if (world.truth.site === undefined && isHealthy(world)) return;
  }
  if (world.destroyed === 0) throw new Violation(`no cutover without faults: ${describe(world)}`);
}
