/** The relay log gate of `durability: strict` (agent/src/ha/relay-gate). */
import type { Receiver } from './mysql.ts';
import type { Node } from './node.ts';
import type { Ack, World } from './world.ts';

/** The acknowledgements that wait for a sync are lost with their receiver. */
const held = new WeakMap<Receiver, Ack[]>();

export function acknowledge(world: World, ack: Ack, isHeld: boolean): void {
  const receiver = world.node(ack.from).mysql.receiver!;
  if (isHeld) held.set(receiver, [...(held.get(receiver) ?? []), ack]);
  else world.sendAck(ack);
}

/** Sometimes syncs the relay log and releases what waits. A frozen agent releases nothing. */
export function passGate(world: World, { mysql, running }: Node): boolean {
  const waiting = held.get(mysql.receiver!);
  if (waiting === undefined || !running || !world.random.chance(0.3)) return false;
  held.delete(mysql.receiver!);
  if (world.rules.gateWaitsForTheSync) mysql.synced = mysql.relay.length;
  for (const ack of waiting) world.sendAck(ack);
  return true;
}

/** The agent reads what mysqld has received, from the server or from its files. */
export function syncBeforeCounting({ rules }: World, { mysql }: Node): void {
  if (rules.isStrict) mysql.synced = mysql.relay.length;
}
