/** Models a replica that drops void transactions, follows the primary and becomes intact. */
import {
  collectGtids,
  containsGtids,
  EMPTY_GTIDS,
  formatGtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { lostIn } from '../../../src/ha/core/content.ts';
import { isStandby, mayRewind, upstreamOf } from '../../../src/ha/core/site.ts';
import { checkWhole } from './checks.ts';
import { syncBeforeCounting } from './gate.ts';
import type { JobOf } from './job-of.ts';
import { start, startApplier } from './mysqld-control.ts';
import type { Node, Trim } from './node.ts';
import { dropForNewSource } from './repair.ts';
import type { World } from './world.ts';

function mustReseed(world: World, node: Node, why: string): void {
  node.job = null;
  node.memory.reseed = why;
  world.say(() => `${node.name}: errant, holds ${why}`);
}

export function follow(world: World, node: Node, job: JobOf<'follow'>): void {
  const { mysql, memory } = node;
  const { rules } = world;
  if (job.stage > 0 && !mysql.up) {
    node.job = null;
    return;
  }
  switch (job.stage) {
    case 0:
      if (!mysql.up) {
        const plan = rules.planFollow(
          { kept: mysql.scannedBinlog, relayed: mysql.retrieved },
          job.primaryTerm,
        );
        if (plan.kind === 'reseed') {
          mustReseed(world, node, formatGtidSet(plan.void_));
          memory.mayRewind = mayRewind(node.state, node.record.inService);
          return;
        }
        if (!start(world, node)) {
          node.job = null;
          return;
        }
      }
      job.stage = 1;
      return;
    case 1: {
      const plan = rules.planFollow(
        { kept: mysql.executed, relayed: mysql.retrieved },
        job.primaryTerm,
      );
      if (plan.kind === 'reseed') {
        mustReseed(world, node, formatGtidSet(plan.void_));
        return;
      }
      job.stage = plan.kind === 'trim' ? 2 : 3;
      return;
    }
    case 2:
      if (isNewest(world, node) && replan(world, node, job)) job.stage = 3;
      return;
    default:
      point(world, node, job);
      return;
  }
}

/** X13: stops the receiver and confirms that the epoch is the newest. False if not confirmed. */
export function isNewest(world: World, node: Node): boolean {
  if (!world.rules.confirmsEpochBeforeDiscard) return true;
  node.mysql.receiver = null;
  const confirmed = world.confirms(node);
  if (confirmed === 'no') node.job = null;
  return confirmed === 'yes';
}

/** Plans again, because more transactions may have arrived before the receiver stopped. */
function replan(world: World, node: Node, job: JobOf<'follow'>): boolean {
  const { executed, retrieved } = node.mysql;
  const plan = world.rules.planFollow({ kept: executed, relayed: retrieved }, job.primaryTerm);
  if (plan.kind === 'reseed') mustReseed(world, node, formatGtidSet(plan.void_));
  if (plan.kind === 'trim') return trim(world, node, { job, plan });
  return plan.kind === 'point';
}

/** Returns false if the applier has already executed a void transaction. */
function trim(
  world: World,
  node: Node,
  { job, plan }: { readonly job: JobOf<'follow'>; readonly plan: Trim },
): boolean {
  const { mysql } = node;
  const { rules } = world;
  // The applier runs until it is told to stop.
  for (let i = world.random.below(4); i > 0 && mysql.applying; i -= 1) mysql.applyOne();
  mysql.applying = false;
  while (rules.trimAppliesTheBaseFirst) {
    const next = mysql.unapplied[0];
    if (next === undefined || containsGtids(plan.void_, collectGtids([next]))) break;
    if (world.random.chance(0.05)) break;
    mysql.applyOne();
  }
  const after = rules.planFollow({ kept: mysql.executed, relayed: EMPTY_GTIDS }, job.primaryTerm);
  if (after.kind === 'reseed' && rules.trimRechecksExecuted) {
    mustReseed(world, node, formatGtidSet(after.void_));
    return false;
  }
  const forgotten = subtractGtids(plan.mustHold, mysql.executed);
  if (!isEmptyGtids(forgotten) && rules.trimAppliesTheBaseFirst) {
    const since = lostIn(forgotten, job.primaryTerm);
    node.update({ amnesiaSinceEpoch: Math.max(since, node.record.amnesiaSinceEpoch ?? 0) });
  }
  mysql.resetReplica();
  checkWhole(world, node);
  world.say(() => `${node.name}: drops ${formatGtidSet(plan.void_)} with its relay log`);
  return true;
}

function point(world: World, node: Node, job: JobOf<'follow'>): void {
  node.job = null;
  const { mysql, memory } = node;
  if (node.record.promise !== job.epoch || !dropForNewSource(world, node, job)) return;
  mysql.source = job.primaryTerm.primary;
  mysql.readOnly = true;
  mysql.wait = null;
  const acknowledge = node.mayAcknowledge(world.rules);
  mysql.receiver = { source: job.primaryTerm.primary, acknowledge, generation: null, cursor: 0 };
  if (job.primaryTerm.primary === node.name) {
    const writer = upstreamOf(node.state);
    mysql.receiver = writer && { ...mysql.receiver, writer };
    if (writer !== null && mysql.committed.size === 0) memory.reseed = 'it is empty';
  }
  mysql.receiverError = false;
  startApplier(world, mysql);
  const configVersion = Math.max(node.record.configVersion, node.state.config.version);
  node.update({ inService: null, configVersion });
  memory.following = { epoch: job.epoch, generation: mysql.generation };
  world.say(() => `${node.name}: follows ${job.primaryTerm.primary}, epoch ${job.epoch}`);
}

export function becomeWhole(world: World, node: Node, job: JobOf<'become-whole'>): void {
  const { mysql, record } = node;
  const lost = record.amnesiaSinceEpoch;
  const done = (): void => {
    node.job = null;
    if (record.promise !== job.epoch) return;
    node.update({ amnesiaSinceEpoch: null });
    world.say(() => `${node.name}: whole again`);
  };
  if (lost === null || !mysql.up || world.random.chance(0.02)) {
    node.job = null;
    return;
  }
  if (isStandby(node.state) && job.primaryTerm.writer !== undefined) {
    done();
    return;
  }
  // A stopped applier never reaches the base: a marker transaction that is received must do.
  const needsMark = mysql.isStopped && node.state.phase === 'open';
  if ((job.epoch > lost && !needsMark) || !world.rules.wholeOnlyAfterAMark) {
    const whole =
      job.epoch > lost
        ? world.rules.isWholeAgain(lost, mysql.executed, job.primaryTerm)
        : containsGtids(mysql.executed, parseGtidSet(job.primaryTerm.base));
    if (whole) done();
    return;
  }
  const primary = world.node(job.primaryTerm.primary);
  if (job.mark === null) {
    const there = primary.running && world.linked(node, primary) && !primary.mysql.frozen;
    if (there && primary.holdsNow(primary.memory.serving) === job.epoch)
      job.mark = world.write(primary, job.epoch, false);
  } else if (mysql.holds(job.mark)) {
    syncBeforeCounting(world, node);
    done();
  }
}
