/** Membership changes in virtual time. A decision may be stale by the time it is carried out. */
import { type MemberAddress, wantedVoters } from '../../../src/ha/core/cluster-log.ts';
import {
  type MembershipStep,
  nextMembershipStep,
  type ObservedMember,
  type RaftMember,
} from '../../../src/ha/core/membership.ts';
import type { Node } from '../model/node.ts';
import { adopt, begin, lockOut } from '../model/voters.ts';
import type { ProtocolWorld } from './world.ts';

const STUCK_MS = 1_000;
const NOT_SEEN: ObservedMember = {
  ...{
    answers: false,
    follows: false,
    receives: false,
    whole: false,
    lagMs: 0,
    acknowledges: false,
  },
  ...{ appliedVersion: 0, silentBefore: null, why: '' },
};

/** Proposes a new set of desired voters. */
export function wants(world: ProtocolWorld, by: Node, names: readonly string[]): void {
  const members = names.map(
    (name): MemberAddress => ({
      name,
      raftId: world.idOf(world.node(name)),
      ...{ host: 'model', raftPort: 1, apiPort: 2, mysqlPort: 3 },
    }),
  );
  const version = (by.state.settings?.version ?? 0) + 1;
  world.propose(by, { kind: 'settings', version, members });
  world.say(() => `${by.name}: asked for the voters ${names.join('')}`);
}

export function reconcileMembership(world: ProtocolWorld, node: Node): void {
  if (!node.running || !node.caughtUp || node.state.clusterId === null) return;
  const agent = world.agent(node);
  const { mysql } = node;
  if (!mysql.waiting) agent.waitingSince = null;
  else agent.waitingSince ??= world.now;
  const serves = isServing(node);
  const isLeader = world.raft_.isLeader(world.idOf(node));
  if ((!serves && !isLeader) || node.change !== null) return;
  const { voters } = node.state.config;
  const names = new Set([...wantedVoters(node.state), ...voters]);
  names.delete(node.name);
  const step = nextMembershipStep({
    self: node.name,
    state: node.state,
    serves,
    leads: isLeader,
    raft: raftMembers(world, node),
    members: new Map([...names].map((name) => [name, seen(world, node, world.node(name))])),
    waitsFor: mysql.wait ?? 0,
    actedOn: node.record.configVersion,
    admitted: new Set(world.nodes.map((n) => n.name).filter((n) => !mysql.lockedOut.has(n))),
    replaced: [],
    stuck: agent.waitingSince !== null && world.now - agent.waitingSince > STUCK_MS,
  });
  if (step.do === 'rest' || step.do === 'wait') return;
  if (step.do === 'change') world.onChange(node, step.change);
  world.later(1 + world.random.below(20), () => {
    if (world.agents.get(node) === agent && node.running) perform(world, node, step);
  });
}

function isServing(node: Node): boolean {
  const { state, memory } = node;
  return state.phase === 'open' && node.holdsNow(memory.serving) === state.epoch;
}

function raftMembers(world: ProtocolWorld, node: Node): readonly RaftMember[] {
  const membership = world.raft_.membership(world.idOf(node));
  if (membership === null) return [];
  return world.nodes
    .map((n) => ({ n, id: world.idOf(n) }))
    .filter(({ id }) => membership.incoming.has(id) || membership.learners.has(id))
    .map(({ n, id }) => ({
      id,
      name: n.name,
      voter: membership.incoming.has(id),
      connected: n === node || (world.connected(n) && world.linked(node, n)),
      refused: false,
    }));
}

function seen(world: ProtocolWorld, from: Node, of: Node): ObservedMember {
  if (!of.running || !world.linked(from, of)) return NOT_SEEN;
  const { state, memory, mysql, record } = of;
  const receives =
    of.holdsNow(memory.following) === from.state.epoch && mysql.receiver?.generation !== null;
  return {
    answers: true,
    // If mysqld hangs, its agent still reports the last state that it saw.
    follows: receives && mysql.applying && !mysql.applierError,
    receives,
    whole: record.amnesiaSinceEpoch === null,
    lagMs: mysql.unapplied.length * 100,
    acknowledges: mysql.receiver?.acknowledge ?? false,
    appliedVersion: state.config.version,
    silentBefore: record.silence?.epoch === state.epoch ? record.silence.version : null,
    why: '',
  };
}

type Done = Exclude<MembershipStep, { do: 'rest' | 'wait' }>;

function perform(world: ProtocolWorld, node: Node, step: Done): void {
  const { mysql, state } = node;
  world.touched = true;
  switch (step.do) {
    case 'raft-learner':
    case 'raft-voter':
    case 'raft-remove': {
      const ops = { 'raft-learner': 'add-learner', 'raft-voter': 'add-voter' } as const;
      const op = step.do === 'raft-remove' ? 'remove' : ops[step.do];
      const id = world.idOf(world.node(step.member));
      world.say(() => `${node.name}: raft: ${op} ${step.member}`);
      world.raft_.changeMembership(world.idOf(node), { op, id });
      return;
    }
    case 'adopt':
      if (!mysql.frozen) adopt(world, node);
      return;
    case 'admit':
      mysql.lockedOut = new Set([...mysql.lockedOut].filter((name) => name !== step.member));
      return;
    case 'dismiss': {
      const names = world.nodes.map(({ name }) => name);
      const allowed = names.filter((name) => name !== step.member && !mysql.lockedOut.has(name));
      lockOut(world, node, allowed);
      return;
    }
    case 'nudge':
      if (isServing(node) && mysql.up && !mysql.frozen) world.write(node, state.epoch, false);
      return;
    case 'hand-over':
      if (isServing(node) && node.job === null && mysql.up) {
        const { epoch } = state;
        node.job = { kind: 'hand-over', epoch, to: step.to, stage: 0, since: world.now };
      }
      return;
    case 'change':
      if (
        isServing(node) &&
        node.change === null &&
        step.change.version === state.config.version + 1
      )
        begin(world, node, step.change.voters);
  }
}
