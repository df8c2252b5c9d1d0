/** The coordinator in virtual time: gathers health reports and promises for core/coordinate.ts. */
import { formatGtidSet, type MemberHealth } from '@radondb/api';
import type { Choice } from '../../../src/ha/core/choose.ts';
import { type ClusterEntry, currentPrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import {
  COORDINATION_TIMES,
  coordinate,
  type LeaderView,
  type MemberObservation,
} from '../../../src/ha/core/coordinate.ts';
import { isPromotionProgressing } from '../../../src/ha/core/time-to-open.ts';
import { Violation } from '../model/checks.ts';
import { promiseOf } from '../model/leader.ts';
import { awaitsNoOps } from '../model/no-ops.ts';
import type { Node } from '../model/node.ts';
import { SOUND } from '../model/rules.ts';
import { checkSeries } from '../model/upgrade.ts';
import { backlogHealthOf } from './backlog.ts';
import { grayHealthOf } from './gray.ts';
import type { ProtocolWorld } from './world.ts';

const ANSWER_FRESH_MS = 3_000;
const ASK_MS = 2_000;
const PROPOSE_MS = 2_000;
const HUNG_MS = 1_000;
let sequence = 0;

/** Mirrors the agent's health report. */
export function healthOf(world: ProtocolWorld, node: Node): MemberHealth {
  const { mysql, memory, state, record } = node;
  const mine = currentPrimaryTerm(state)?.primary === node.name;
  const hung = world.hangsFor(node) > HUNG_MS;
  const ended = mine && record.inService === state.epoch ? 'exited' : 'down';
  const able = mysql.hasData && memory.reseed === null && memory.refused !== state.epoch;
  sequence += 1;
  return {
    member: node.name,
    epoch: state.epoch,
    serving: hung ? null : node.holdsNow(memory.serving),
    ...(mysql.paused && { paused: true }),
    mysqld: !mysql.up ? ended : hung ? 'hung' : 'up',
    ...(node.isRecovering(world.now) && { mysqld: 'starting', working: true }),
    ...(node.job?.kind === 'promote' && node.job.barrier && !mysql.frozen && { working: true }),
    candidate: able,
    why: able ? '' : (memory.reseed ?? 'refuses'),
    sequence,
    bootId: record.bootId,
    ...{ purged: '', executed: '', retrieved: '' },
    synced: false,
  };
}

/** Sends a health report to all members if it has changed, or if `always` is set. */
export function reports(world: ProtocolWorld, node: Node, always: boolean): void {
  if (!node.running) return;
  const agent = world.agent(node);
  const health = healthOf(world, node);
  const said = `${health.epoch} ${health.serving} ${health.paused} ${health.mysqld} ${health.candidate}`;
  if (!always && said === agent.said) return;
  agent.said = said;
  Object.assign(health, grayHealthOf(world, node), backlogHealthOf(world, node));
  agent.health.hear(health);
  for (const other of world.nodes)
    if (other !== node) world.tell(node, other, () => world.agent(other).health.hear(health));
}

export function leads(world: ProtocolWorld, node: Node): void {
  if (!node.running) return;
  const agent = world.agent(node);
  for (const other of world.nodes) agent.health.disconnectedMs(other.name, world.connected(other));
  const silences = node.state.config.voters.map(
    (v) => sightOf(world, node, world.node(v)).silentMs,
  );
  agent.isolation.note(world.now, silences, COORDINATION_TIMES.silenceMs);
  if (!world.raft_.isLeader(world.idOf(node)) || !node.caughtUp) {
    agent.leaderSince = null;
    agent.choosableSince = null;
    agent.asked.clear();
    return;
  }
  agent.leaderSince ??= world.now;
  if (node.state.phase === 'revoked') collects(world, node);
  else agent.choosableSince = null;
  if (!agent.isActing(world.now)) decides(world, node);
}

function collects(world: ProtocolWorld, leader: Node): void {
  const { asked } = world.agent(leader);
  const { epoch, config } = leader.state;
  for (const name of config.voters) {
    const known = leader.answers.get(name);
    const isOld =
      known === undefined ||
      (world.rules.answersAreFresh && world.now - known.at > ANSWER_FRESH_MS / 2);
    if (!isOld || (asked.get(name) ?? 0) > world.now) continue;
    asked.set(name, world.now + ASK_MS);
    const member = world.node(name);
    const until = world.now + ASK_MS;
    if (member === leader) answers(world, { leader, member, epoch, until });
    else world.tell(leader, member, () => answers(world, { leader, member, epoch, until }));
  }
}

interface Question {
  readonly leader: Node;
  readonly member: Node;
  readonly epoch: number;
  readonly until: number;
}

/** Retries until the member can promise or the request expires. */
function answers(world: ProtocolWorld, question: Question): void {
  const { leader, member, epoch, until } = question;
  const { backlog } = world;
  const isLate = backlog?.primary === member && world.now - member.phaseSince < backlog.lateMs;
  const promised = isLate ? null : promiseOf(world, member, epoch);
  if (promised === null) {
    if (world.now < until && member.state.epoch <= epoch)
      world.later(5, () => answers(world, question));
    return;
  }
  world.touched = true;
  const heard = (): void => {
    if (leader.state.epoch !== epoch || !leader.running) return;
    leader.answers.set(member.name, { promised, at: world.now, epoch });
    world.agent(leader).asked.delete(member.name);
    leads(world, leader);
  };
  if (member === leader) heard();
  else world.tell(member, leader, heard);
}

function viewOf(world: ProtocolWorld, node: Node): LeaderView {
  const agent = world.agent(node);
  const { state } = node;
  const promises = [...node.answers.values()]
    .filter((a) => a.epoch === state.epoch)
    .filter((a) => !world.rules.answersAreFresh || world.now - a.at < ANSWER_FRESH_MS)
    .map((a) => a.promised);
  const choosable =
    promises.length > 0 && world.rules.choosePrimary(state, promises).kind === 'elect';
  agent.choosableSince = choosable ? (agent.choosableSince ?? world.now) : null;
  const elected = agent.health.of(currentPrimaryTerm(state)?.primary ?? '');
  if (elected && isPromotionProgressing(elected.health)) agent.progressedAt = elected.heardAtMs;
  return {
    self: node.name,
    state,
    leaderForMs: world.now - (agent.leaderSince ?? world.now),
    reconnectedForMs: agent.isolation.reconnectedForMs(world.now),
    phaseForMs: world.now - node.phaseSince,
    noCloneForMs: Number.POSITIVE_INFINITY,
    noProgressForMs: world.now - agent.progressedAt,
    choosableForMs: agent.choosableSince === null ? null : world.now - agent.choosableSince,
    members: new Map(world.nodes.map((n) => [n.name, sightOf(world, node, n)])),
    promises,
    unopenedEpochs: agent.unopened,
    founding: { clusterId: 'model', voters: world.founders },
    failover: { enabled: true, delayMs: 0 },
    election: world.rules.election?.(state.epoch, node.name),
  };
}

function sightOf(world: ProtocolWorld, node: Node, of: Node): MemberObservation {
  const { health } = world.agent(node);
  const told = health.of(of.name);
  const own = of === node;
  const raftSilence = own ? 0 : world.raft_.silence(world.idOf(node), world.idOf(of));
  return {
    health: told?.health ?? null,
    silentMs: Math.min(
      raftSilence ?? Number.POSITIVE_INFINITY,
      told === null ? Number.POSITIVE_INFINITY : world.now - told.heardAtMs,
    ),
    disconnectedMs: own ? null : health.disconnectedMs(of.name, world.connected(of)),
    ...health.durationsOf(of.name),
    notServingMs: health.notServingMs(of.name, node.state.epoch),
  };
}

function decides(world: ProtocolWorld, node: Node): void {
  const view = viewOf(world, node);
  const { state, rules } = { state: node.state, rules: world.rules };
  const agent = world.agent(node);
  if (state.phase === 'revoked' && rules.choosePrimary !== SOUND.choosePrimary) {
    const choice = rules.choosePrimary(state, view.promises);
    if (choice.kind === 'elect') elects(world, node, choice);
    return;
  }
  const decision = coordinate(view);
  world.obstacle = decision.do === 'wait' ? `${decision.reason}: ${decision.message}` : decision.do;
  switch (decision.do) {
    case 'wait':
      if (decision.reason === 'Incomparable' && !awaitsNoOps(world, node))
        throw new Violation(`stop: ${decision.message}`);
      return;
    case 'found':
      proposes(world, node, { kind: 'found', clusterId: 'model', voters: world.founders });
      return;
    case 'revoke': {
      const epoch = state.epoch + 1;
      const { cause, reason, faster } = decision;
      const times = { noticedAtMs: world.now, atMs: world.now };
      proposes(world, node, {
        kind: 'revoke',
        epoch,
        cause,
        reason,
        faster,
        planned: null,
        ...times,
      });
      return;
    }
    case 'elect':
      elects(world, node, decision.choice);
      return;
    case 'transfer-leadership':
      if (world.now - agent.transferredAt < 2_000) return;
      agent.transferredAt = world.now;
      world.raft_.transferLeadership(world.idOf(node), world.idOf(world.node(decision.to)));
  }
}

function elects(
  world: ProtocolWorld,
  node: Node,
  { member, uuid, base }: Extract<Choice, { kind: 'elect' }>,
): void {
  const { epoch } = node.state;
  checkSeries(world, viewOf(world, node), member);
  const elected = { primary: member, uuid, base: formatGtidSet(base) };
  proposes(world, node, { kind: 'elect', epoch, ...elected, atMs: world.now });
}

function proposes(world: ProtocolWorld, node: Node, entry: ClusterEntry): void {
  world.agent(node).acts(world.now, PROPOSE_MS);
  world.propose(node, entry);
}
