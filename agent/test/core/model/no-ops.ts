/** Models how the agent handles FLUSH on a replica. */
import { collectGtids, containsGtids, isEmptyGtids } from '@radondb/api';
import { currentPrimaryTerm, lastOpened, noOpsOf } from '../../../src/ha/core/cluster-log.ts';
import { beyond } from '../../../src/ha/core/content.ts';
import { checkUniqueGtid, nameOf } from './checks.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

export function flushes(world: World, node: Node): boolean {
  const { mysql, memory } = node;
  if (!mysql.up || mysql.frozen || node.holdsNow(memory.readable) === null) return false;
  const tx = {
    id: 0,
    uuid: mysql.uuid,
    number: mysql.nextNumber(),
    epoch: 0,
    client: false,
    isNoOp: true,
  };
  checkUniqueGtid(world, tx);
  world.noOps.push(tx);
  mysql.binlog.push(tx);
  mysql.committed.add(tx);
  world.say(() => `${node.name} flushes as ${nameOf(tx)}`);
  return true;
}

/** Returns whether the member waits for its entry. */
export function recordsNoOps(world: World, node: Node): boolean {
  if (world.noOps.length === 0 || node.record.inService !== null) return false;
  const history = currentPrimaryTerm(node.state) ?? lastOpened(node.state);
  if (history === null) return false;
  const gtids = beyond(collectGtids(node.mysql.binlog.filter((tx) => tx.isNoOp)), history);
  if (isEmptyGtids(gtids)) return false;
  const isProposed = world.proposals.some((it) => it.gtids === String(gtids));
  if (!isProposed) world.propose(node, { kind: 'no-ops', gtids: String(gtids) });
  return true;
}

export function commitsNoOps(world: World, node: Node): void {
  const { mysql, state } = node;
  if (world.noOps.length === 0 || mysql.frozen || mysql.readOnly) return;
  if (node.holdsNow(node.memory.serving) !== state.epoch) return;
  const due = world.noOps.filter(
    (tx) => !mysql.binlog.includes(tx) && containsGtids(noOpsOf(state), collectGtids([tx])),
  );
  if (due.length === 0) return;
  mysql.binlog.push(...due);
  world.say(() => `${node.name} commits empty transactions for ${due.map(nameOf)}`);
  // Replicas that have a GTID do not acknowledge it. This stands for the agent's nudge.
  world.write(node, state.epoch, false);
}

/** An election may stop until the entry for a no-op has reached the leader. */
export function awaitsNoOps(world: World, { state }: Node): boolean {
  return (
    world.noOps.length > 0 && !isEmptyGtids(beyond(collectGtids(world.noOps), lastOpened(state)))
  );
}
