/** Models the start of a clone, and its swap. The copy itself is in copy.ts. */
import { checkReplaced } from './checks.ts';
import { beginCopy, isPrepared } from './copy.ts';
import { isNewest } from './follow.ts';
import type { JobOf } from './job-of.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

export function reseed(world: World, node: Node, job: JobOf<'reseed'>): void {
  const { mysql, memory } = node;
  const { rules } = world;
  const { copy } = memory;
  if (job.stage === 0) {
    if (begin(world, node, job)) job.stage = 1;
    else node.job = null;
    return;
  }
  // The swap is not atomic: the member file is written first, then the directories are renamed.
  if (job.stage === 1) {
    if (!isNewest(world, node)) return;
    if (rules.recordsAmnesiaBeforeSwap) markAmnesiac(node, job.epoch);
    job.stage = 2;
    return;
  }
  if (job.stage === 2) {
    mysql.replaceData(copy.transactions);
    if (rules.aCloneHasANewUuid) mysql.uuid = world.newUuid();
    mysql.hasData = true;
    memory.copy = null;
    world.say(() => `${node.name}: is a clone of ${copy.donor}, begun in epoch ${copy.epoch}`);
    checkReplaced(world, node);
    job.stage = 3;
    return;
  }
  if (!rules.recordsAmnesiaBeforeSwap) markAmnesiac(node, job.epoch);
  node.update({ hadData: true, inService: null });
  memory.reseed = null;
  memory.mayRewind = false;
  memory.hasCopyFailed = false;
  node.job = null;
}

/** Returns whether a swap follows. */
function begin(world: World, node: Node, job: JobOf<'reseed'>): boolean {
  const { mysql, memory } = node;
  const { copy } = memory;
  if (copy?.stage === 'failed') {
    memory.copy = null;
    memory.hasCopyFailed = true;
    return false;
  }
  if (copy === null && !isPrepared(world, node, job.primaryTerm)) return false;
  mysql.kill();
  memory.readable = null;
  if (copy === null) beginCopy(world, node, job.primaryTerm);
  return copy?.approvedIn === job.epoch;
}

function markAmnesiac(node: Node, epoch: number): void {
  node.update({
    amnesiaSinceEpoch: Math.max(epoch, node.record.amnesiaSinceEpoch ?? 0),
    clonedSince: true,
    lastPrimaryEpoch: null,
  });
}
