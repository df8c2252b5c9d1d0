/** Models the primary's voter changes stage by stage, and the matching raft membership changes. */
import type { Silence } from '../../../src/ha/core/voter-change.ts';
import { acknowledging } from './checks.ts';
import type { ChangeJob, Node } from './node.ts';
import type { World } from './world.ts';

const MAX_VOTERS = 5;

/** Locks the replication accounts of all other members, and closes their connections. */
export function lockOut(world: World, node: Node, allowed: readonly string[]): void {
  const names = world.nodes.map((n) => n.name).filter((name) => !allowed.includes(name));
  node.mysql.lockedOut = new Set(names);
  for (const name of names) cutOff(world, node, name);
}

function cutOff(world: World, node: Node, name: string): void {
  const { receiver } = world.node(name).mysql;
  if (receiver?.source === node.name) receiver.generation = null;
  world.acks = world.acks.filter((ack) => ack.from !== name || ack.to !== node.name);
}

/** It serves the epoch that it knows of, and its server answers. */
function serves(node: Node): boolean {
  const { epoch, phase } = node.state;
  const serving = node.holdsNow(node.memory.serving) === epoch;
  return node.running && phase === 'open' && serving && !node.mysql.frozen;
}

/** Starts adding or removing a voter, or cancels an unfinished change. */
export function beginsChange(world: World): void {
  for (const node of world.nodes) {
    if (!serves(node) || node.change !== null || !world.hasQuorum(node)) continue;
    const { voters } = node.state.config;
    const joiners = world.nodes.filter((n) => mayJoin(world, node, n));
    const leavers = voters.filter((v) => v !== node.name);
    const fate = world.random.next();
    if (fate < 0.15) begin(world, node, voters);
    else if (fate < 0.6 && joiners.length > 0 && voters.length < MAX_VOTERS)
      begin(world, node, [...voters, world.random.pick(joiners).name]);
    else if (leavers.length > 0) {
      const gone = world.random.pick(leavers);
      begin(
        world,
        node,
        voters.filter((v) => v !== gone),
      );
    }
  }
}

function mayJoin(world: World, primary: Node, node: Node): boolean {
  const { epoch, config } = primary.state;
  return (
    node.running &&
    node.listens &&
    world.linked(primary, node) &&
    !config.voters.includes(node.name) &&
    node.holdsNow(node.memory.following) === epoch &&
    node.record.amnesiaSinceEpoch === null &&
    !primary.mysql.lockedOut.has(node.name)
  );
}

export function begin(world: World, node: Node, voters: readonly string[]): void {
  const plan = world.rules.planVoterChange(node.state.config, voters);
  if (plan.joiner !== null) world.raft.add(world.node(plan.joiner));
  const { epoch } = node.state;
  node.change = { epoch, generation: node.mysql.generation, plan, stage: 0, barrier: null };
  world.say(() => `${node.name}: changes the voters to ${voters.join('')}`);
}

/** Applies a committed change on the primary, and runs the next stage of a pending one. */
export function proceedsWithChange(world: World, node: Node): void {
  const { change } = node;
  adopt(world, node);
  nudge(world, node);
  if (change === null) return;
  if (!isChangeCurrent(node, change)) node.change = null;
  else proceed(world, node, change);
}

function isChangeCurrent(node: Node, { epoch, generation, plan }: ChangeJob): boolean {
  const { state, mysql, record } = node;
  return (
    state.epoch === epoch &&
    state.phase === 'open' &&
    record.promise === epoch &&
    mysql.up &&
    !mysql.readOnly &&
    mysql.generation === generation &&
    state.config.version === plan.version - 1
  );
}

function proceed(world: World, node: Node, job: ChangeJob): void {
  const { mysql } = node;
  const { rules, random } = world;
  const { plan } = job;
  if (mysql.frozen) return;
  switch (job.stage) {
    case 0:
      if (rules.changeRaisesW) mysql.wait = Math.max(mysql.wait ?? 0, plan.waitBefore);
      job.stage = 1;
      return;
    case 1:
      if (plan.silence !== null && rules.changeSilencesTheLeaver)
        silence(world, node, world.node(plan.silence), { epoch: job.epoch, version: plan.version });
      job.stage = rules.changeWritesABarrier && plan.barrier ? 2 : 4;
      return;
    case 2:
      job.barrier = world.write(node, job.epoch, false);
      job.stage = 3;
      return;
    case 3:
      if (job.barrier !== null && mysql.committed.has(job.barrier)) job.stage = 4;
      else if (random.chance(0.02)) giveUp(world, node);
      return;
    case 4:
      propose(world, node, job);
      job.stage = 5;
      return;
    default:
      // The outcome of the proposal is unknown, and it may commit much later.
      if (random.chance(0.1)) propose(world, node, job);
      else if (random.chance(rules.cancelingNeedsAnEntry ? 0.05 : 0.5)) giveUp(world, node);
  }
}

/** The leaver durably stops acknowledging. If it is unreachable, the primary locks it out. */
function silence(world: World, node: Node, leaver: Node, word: Silence): void {
  const { rules } = world;
  if (leaver.running && world.linked(node, leaver) && !leaver.mysql.frozen) {
    leaver.update({ silence: word });
    const { receiver } = leaver.mysql;
    if (receiver !== null) Object.assign(receiver, { acknowledge: false, generation: null });
    world.say(() => `${leaver.name}: stops acknowledging until version ${word.version}`);
    return;
  }
  if (!rules.changeLocksOutTheUnreachable) return;
  node.mysql.lockedOut = new Set([...node.mysql.lockedOut, leaver.name]);
  cutOff(world, node, leaver.name);
  world.say(() => `${node.name}: locks ${leaver.name} out`);
}

function propose(world: World, node: Node, { epoch, plan }: ChangeJob): void {
  const { version, voters, w } = plan;
  node.memory.proposedVersion = version;
  world.propose(node, { kind: 'members', epoch, version, voters, w });
}

function giveUp(world: World, node: Node): void {
  node.change = null;
  world.say(() => `${node.name}: gives the change up`);
  if (world.rules.cancelingNeedsAnEntry) return;
  node.mysql.wait = world.rules.waitFor(node.state.config.voters.length);
  world.commit(node);
}

/** Only a newer entry changes W (I12). W rises only once enough replicas acknowledge. */
export function adopt(world: World, node: Node): void {
  const { mysql, state, record } = node;
  const isNewer = state.config.version > record.configVersion;
  if (!serves(node) || record.promise !== state.epoch || mysql.wait === null) return;
  if (!isNewer && world.rules.waitFollowsVersions) return;
  const wait = world.rules.waitFor(state.config.voters.length);
  if (wait > mysql.wait && acknowledging(world, node) < wait) return;
  if (wait === mysql.wait && !isNewer) return;
  mysql.wait = wait;
  // The newer entry readmits its voters, even if an earlier change locked them out.
  mysql.lockedOut = new Set([...mysql.lockedOut].filter((v) => !state.config.voters.includes(v)));
  node.update({ configVersion: Math.max(record.configVersion, state.config.version) });
  world.say(() => `${node.name}: waits for ${wait} now (version ${state.config.version})`);
  world.commit(node);
}

/** A reconnected replica does not acknowledge what it has. A new write's position covers that. */
function nudge(world: World, node: Node): void {
  const { mysql, state } = node;
  if (!serves(node) || !mysql.waiting || mysql.wait === null) return;
  if (acknowledging(world, node) >= mysql.wait) world.write(node, state.epoch, false);
}

/** Aligns raft with the voters. A former voter may or may not keep receiving the log. */
export function raftFollows(world: World): void {
  const node = world.random.pick(world.nodes);
  const votes = world.truth.config.voters.includes(node.name);
  if (votes) world.raft.add(node);
  const joins = world.nodes.some((n) => n.change?.plan.joiner === node.name);
  if (votes || joins) return;
  world.raft.delete(node);
  node.listens = world.random.chance(0.5);
  if (node.listens) letIn(world, node);
}

/** Unlocks a member's account once it has the current config and does not acknowledge. */
export function letIn(world: World, node: Node): void {
  for (const primary of world.nodes) {
    const knows =
      serves(primary) &&
      node.running &&
      world.linked(primary, node) &&
      node.state.config.version >= primary.state.config.version &&
      (node.mysql.receiver === null || !node.mysql.receiver.acknowledge);
    if (!knows) continue;
    const left = [...primary.mysql.lockedOut].filter((name) => name !== node.name);
    primary.mysql.lockedOut = new Set(left);
  }
}

/** After the faults: every member receives the log, and unfinished changes are resolved. */
export function settleVoters(world: World): void {
  for (const node of world.nodes) {
    node.listens = true;
    if (world.truth.config.voters.includes(node.name)) world.raft.add(node);
    else {
      world.raft.delete(node);
      letIn(world, node);
    }
  }
  for (const node of world.nodes) {
    proceedsWithChange(world, node);
    if (!serves(node) || node.change !== null || !world.hasQuorum(node)) continue;
    const { config } = node.state;
    const silent = config.voters.some(
      (v) =>
        world.node(v).record.silence?.version === config.version + 1 || node.mysql.lockedOut.has(v),
    );
    const raised = node.mysql.wait !== world.rules.waitFor(config.voters.length);
    if (silent || (raised && config.version <= node.record.configVersion))
      begin(world, node, config.voters);
  }
}
