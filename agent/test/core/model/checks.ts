/** The invariants, checked against the actual transactions rather than the members' reports. */
import {
  collectGtids,
  containsGtids,
  formatGtidSet,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api';
import { currentPrimaryTerm, type ElectEntry } from '../../../src/ha/core/cluster-log.ts';
import type { Tx } from './mysql.ts';
import type { Node } from './node.ts';
import type { World } from './world.ts';

export class Violation extends Error {
  override readonly name = 'Violation';
}

export function nameOf(tx: Tx): string {
  return `${Number(tx.uuid.slice(-12))}:${tx.number}`;
}

function names(transactions: Iterable<Tx>): string {
  return [...transactions].map(nameOf).join(' ');
}

/** I4: the base contains every acknowledged write. Called when the log accepts an `elect`. */
export function checkElected(world: World, entry: ElectEntry): void {
  const acknowledged = collectGtids(world.acknowledged);
  const base = parseGtidSet(entry.base);
  if (!containsGtids(base, acknowledged)) {
    throw new Violation(
      `elect ${entry.epoch} of ${entry.primary} lacks acknowledged ${formatGtidSet(subtractGtids(acknowledged, base))}`,
    );
  }
}

/** I1 to I3: the base of every later epoch must contain an acknowledged transaction. */
export function checkAcknowledged(world: World, writer: Node, tx: Tx): void {
  for (const elect of world.elections) {
    if (elect.epoch > tx.epoch && !containsGtids(parseGtidSet(elect.base), collectGtids([tx]))) {
      throw new Violation(
        `${writer.name} acknowledged ${nameOf(tx)} of epoch ${tx.epoch}, but epoch ${elect.epoch} was elected without it`,
      );
    }
  }
}

/** I4: nothing is written before executed ⊇ base. */
export function checkWritable(node: Node, base: string): void {
  if (!containsGtids(node.mysql.executed, parseGtidSet(base)))
    throw new Violation(`${node.name} becomes writable and lacks a part of base`);
}

/** I6, I9, X10: a primary opens only with every write that was acknowledged or read. */
export function checkOpened(world: World, node: Node): void {
  checkRows(node, node);
  const lost = [...world.acknowledged].filter((tx) => !node.mysql.committed.has(tx));
  if (lost.length > 0)
    throw new Violation(`${node.name} opens without acknowledged ${names(lost)}`);
  const vanished = [...world.seen].filter((tx) => !node.mysql.committed.has(tx));
  if (vanished.length > 0)
    throw new Violation(`${node.name} opens without ${names(vanished)}, which clients have read`);
}

/** I7: a resumed primary runs its queued reads at once. They may be stale only within the lease. */
export function checkResumed(world: World, node: Node, epoch: number): void {
  if (node.leaseUntil > world.now) return;
  const later = world.truth.failovers.find((it) => it.epoch > epoch && it.openedAtMs !== null);
  if (later !== undefined)
    throw new Violation(`${node.name} serves reads after epoch ${later.epoch} opened (I7)`);
}

/** I8: an intact member has every committed client write that it acknowledged. */
export function checkWhole(world: World, node: Node): void {
  const told = node.record.amnesiaSinceEpoch !== null && world.rules.reportsAmnesia;
  if (told || !node.mysql.hasData) return;
  const forgotten = [...node.acknowledgedEver].filter(
    (tx) => world.acknowledged.has(tx) && !node.mysql.holds(tx),
  );
  if (forgotten.length > 0)
    throw new Violation(`${node.name} counts as whole and has forgotten ${names(forgotten)}`);
}

/** I8, X13: after a swap, the amnesia covers the epoch of every acknowledgement that was lost. */
export function checkReplaced(world: World, node: Node): void {
  const since = node.record.amnesiaSinceEpoch ?? 0;
  const forgotten = [...node.acknowledgedEver].filter(
    (tx) => world.acknowledged.has(tx) && tx.epoch > since && !node.mysql.holds(tx),
  );
  if (forgotten.length > 0 && node.state.site === undefined)
    throw new Violation(`the amnesia of ${node.name} does not cover ${names(forgotten)}`);
}

/** A member gives up its data only for a copy that can replicate from the serving primary. */
export function checkCopy(world: World, node: Node, copy: readonly Tx[]): void {
  const { epoch } = node.state;
  const primary = world.nodes.find((it) => it.holdsNow(it.memory.serving) === epoch)?.mysql;
  if (primary === undefined) return;
  const void_ = copy.filter((tx) => !tx.isNoOp && !primary.holds(tx));
  if (void_.length > 0) throw new Violation(`${node.name} accepts a copy with ${names(void_)}`);
  const purged = primary.binlog.slice(0, primary.purgedBefore).filter((tx) => !copy.includes(tx));
  if (purged.length > 0)
    throw new Violation(`${node.name} accepts a copy without the purged ${names(purged)}`);
}

/** I11: called for every transaction that is written. */
export function checkUniqueGtid(world: World, tx: Tx): void {
  const name = `${tx.uuid}:${tx.number}`;
  const known = world.named.get(name);
  if (known !== undefined) throw new Violation(`${nameOf(tx)} means two transactions (I11)`);
  world.named.set(name, tx);
}

/**
 * At most one member can collect acknowledgements for client writes, and no replica has executed a
 * transaction that its primary lacks (X1).
 */
export function checkWorld(world: World): void {
  const able = world.nodes.filter((node) => canGather(world, node));
  if (able.length > 1)
    throw new Violation(
      `${able.map((n) => n.name).join(' and ')} can both gather acknowledgements`,
    );
  for (const node of world.nodes) checkFollower(world, node);
}

function canGather(world: World, node: Node): boolean {
  const { mysql } = node;
  if (!mysql.up || mysql.readOnly || mysql.offline || mysql.wait === null) return false;
  return acknowledging(world, node) >= mysql.wait;
}

/** The number of replicas that acknowledge this server's writes. */
export function acknowledging(world: World, node: Node): number {
  const { mysql } = node;
  let live = 0;
  for (const other of world.nodes) {
    const receiver = other.mysql.up ? other.mysql.receiver : null;
    if (
      receiver?.source === node.name &&
      receiver.acknowledge &&
      receiver.generation === mysql.generation
    )
      live += 1;
  }
  return live;
}

/** Detects void rows without a GTID, which a rewind that should have been refused leaves behind. */
function checkRows(node: Node, primary: Node): void {
  for (const tx of node.mysql.rowsWithoutGtid) {
    if (!node.mysql.holds(tx) && !primary.mysql.holds(tx))
      throw new Violation(
        `${node.name} has the rows of ${nameOf(tx)}, which is void, without its GTID`,
      );
  }
}

function checkFollower(world: World, node: Node): void {
  const { receiver } = node.mysql;
  const epoch = node.holdsNow(node.memory.following);
  if (receiver === null || epoch === null || epoch !== node.state.epoch || node.job !== null)
    return;
  const current = currentPrimaryTerm(node.state);
  const primary = world.node(receiver.source);
  if (current?.primary !== primary.name || primary.holdsNow(primary.memory.serving) !== epoch)
    return;
  checkRows(node, primary);
  for (const tx of node.mysql.committed) {
    if (!tx.isNoOp && !primary.mysql.holds(tx))
      throw new Violation(
        `${node.name} follows ${primary.name} in epoch ${epoch} and has executed ${nameOf(tx)}, which is void`,
      );
  }
}
