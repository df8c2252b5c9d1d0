/** Models the member's main loop stage by stage, with the core's real decisions. */
import { containsGtids, parseGtidSet } from '@radondb/api';
import { stepDuringCopy } from '../../../src/ha/core/clone.ts';
import { currentPrimaryTerm, lastOpened } from '../../../src/ha/core/cluster-log.ts';
import type { MemberStep } from '../../../src/ha/core/member-step.ts';
import { continueCopy } from './copy.ts';
import { becomeWhole, follow } from './follow.ts';
import { kill, start } from './mysqld-control.ts';
import { commitsNoOps, recordsNoOps } from './no-ops.ts';
import type { Job, Node } from './node.ts';
import { continuePause, pause } from './pause.ts';
import { promise } from './promise.ts';
import { lead, letClientsIn, promote, proposeOpen } from './promote.ts';
import { repair } from './repair.ts';
import { reseed } from './reseed.ts';
import { rewind } from './rewind.ts';
import { handOver, revert } from './switchover.ts';
import type { World } from './world.ts';

/** A new epoch aborts every job except a promise. A start of mysqld continues. */
export function abortJob(world: World, node: Node): void {
  const { job } = node;
  if (job === null || job.kind === 'promise') return;
  if (job.kind === 'hand-over') {
    if (!world.rules.revertOnlyBeforeThePromise) return;
    revert(world, node, job);
    return;
  }
  node.job = null;
  if (
    job.kind === 'promote' &&
    node.record.inService === job.epoch &&
    world.rules.promiseFencesThePrimary
  )
    kill(world, node, 'its epoch is over while it prepares');
}

/** False: there is nothing to do now. */
export function act(world: World, node: Node): boolean {
  if (!node.running || node.isRecovering(world.now)) return false;
  if (node.caughtUp && node.record.rebooted)
    node.update(world.rules.boundByLog(node.record, lastOpened(node.state)?.epoch ?? 0));
  // A pause blocks the member's other steps, including a switchover.
  if (continuePause(world, node)) return true;
  if (node.job?.kind !== 'reseed') continueCopy(world, node);
  if (node.job !== null) {
    proceed(world, node, node.job);
    return true;
  }
  observe(node);
  repair(world, node);
  commitsNoOps(world, node);
  const view = node.view(world.now, world.rules, world.msPerStep);
  const usual = world.rules.nextMemberStep(view);
  const step = node.memory.copy ? stepDuringCopy(usual, view, node.memory.copy) : usual;
  if (recordsNoOps(world, node) && step.do === 'follow') return false;
  perform(world, node, step);
  return step.do !== 'rest';
}

/** Models the observer: stopped replication is restarted, or replaced by a clone. */
function observe({ mysql, memory }: Node): void {
  if (!mysql.up || mysql.frozen || memory.following?.generation !== mysql.generation) return;
  if (mysql.receiverError) memory.reseed = 'the primary has purged what it needs';
  if (mysql.receiverError || mysql.applierError) memory.following = null;
}

function perform(world: World, node: Node, step: MemberStep): void {
  const { epoch } = node.state;
  switch (step.do) {
    case 'promise':
      node.job = { kind: 'promise', epoch: step.epoch, stage: 0 };
      proceed(world, node, node.job);
      return;
    case 'fence':
      pause(world, node);
      return;
    case 'kill':
      kill(world, node, step.why);
      return;
    case 'start':
      start(world, node);
      return;
    case 'refuse':
      node.memory.refused = step.epoch;
      return;
    case 'promote':
      node.job = {
        kind: 'promote',
        epoch,
        primaryTerm: step.primaryTerm,
        stage: 0,
        barrier: null,
        since: world.now,
      };
      return;
    case 'lead':
      lead(node, step.primaryTerm);
      return;
    case 'propose-open':
      proposeOpen(world, node, step.epoch);
      return;
    case 'let-clients-in':
      letClientsIn(world, node, step.epoch);
      return;
    case 'follow':
      node.job = { kind: 'follow', epoch, primaryTerm: step.primaryTerm, stage: 0 };
      return;
    case 'become-whole':
      node.job = {
        kind: 'become-whole',
        epoch,
        primaryTerm: step.primaryTerm,
        stage: 0,
        mark: null,
      };
      return;
    case 'open-for-reads':
      if (containsGtids(node.mysql.executed, parseGtidSet(step.primaryTerm.base)))
        node.memory.readable = { epoch, generation: node.mysql.generation };
      return;
    case 'rewind':
      node.job = { kind: 'rewind', epoch, primaryTerm: step.primaryTerm, stage: 0 };
      return;
    case 'reseed':
      node.job = { kind: 'reseed', epoch, primaryTerm: step.primaryTerm, stage: 0 };
      return;
    case 'rest':
      rest(world, node);
      return;
    case 'initialise':
      throw new Error('the model has no empty clusters');
  }
}

function rest(world: World, node: Node): void {
  if (world.rules.anExitEndsTheEpoch) return;
  // The mutation I9/X10: the primary's mysqld is simply started again and goes on.
  const { state, mysql, record, memory } = node;
  const mine = currentPrimaryTerm(state)?.primary === node.name && state.phase === 'open';
  if (!mine || mysql.up || record.inService !== state.epoch || memory.prepared === null) return;
  start(world, node);
  mysql.wait = world.rules.waitFor(state.config.voters.length);
  memory.prepared = { ...memory.prepared, generation: mysql.generation };
}

function proceed(world: World, node: Node, job: Job): void {
  if (job.kind !== 'promise' && node.mysql.up && node.mysql.frozen) return;
  switch (job.kind) {
    case 'promise':
      promise(world, node, job);
      return;
    case 'promote':
      promote(world, node, job);
      return;
    case 'follow':
      follow(world, node, job);
      return;
    case 'become-whole':
      becomeWhole(world, node, job);
      return;
    case 'rewind':
      rewind(world, node, job);
      return;
    case 'reseed':
      reseed(world, node, job);
      return;
    case 'hand-over':
      if (job.proceed) job.proceed();
      else handOver(world, node, job);
      return;
  }
}
