/** The faults and their weights. Each ends after a random time, or at the end of the run. */
import { wantedVoters } from '../../../src/ha/core/cluster-log.ts';
import { flushes } from '../model/no-ops.ts';
import type { Node } from '../model/node.ts';
import { clientWrites, switchesOver } from '../model/run.ts';
import { wants } from './membership.ts';
import type { ProtocolWorld } from './world.ts';

export type FaultName = keyof typeof FAULTS;

export interface Fault {
  readonly weight: number;
  /** Returns false if the event had no target or does not count as a fault. */
  readonly happen: (world: ProtocolWorld, node: Node) => boolean;
}

const between = (world: ProtocolWorld, least: number, most: number): number =>
  least + world.random.below(most - least);

export const FAULTS = {
  'agent dies': { weight: 3, happen: agentDies },
  'primary dies': { weight: 10, happen: primaryDies },
  'primary and a holder fail': { weight: 3, happen: primaryAndHolderFail },
  'exit, stop, reboot': { weight: 0.7, happen: exitsStopsReboots },
  'primary hangs': { weight: 3, happen: primaryHangs },
  'elected fails': { weight: 1, happen: electedFails },
  'leader dies': { weight: 2, happen: leaderDies },
  'primary is cut off': { weight: 2, happen: primaryIsCutOff },
  'mysqld exits': { weight: 3, happen: mysqldExits },
  'power loss': { weight: 3, happen: losesPower },
  'power loss of all': { weight: 0.4, happen: allLosePower },
  'power loss of two': { weight: 0.6, happen: twoLosePower },
  hang: { weight: 4, happen: hangs },
  partition: { weight: 2, happen: partitions },
  'one-way partition': { weight: 3, happen: partitionsOneWay },
  'cut links': { weight: 3, happen: cutsLinks },
  'links heal': { weight: 3, happen: heals },
  weather: { weight: 2, happen: weather },
  'slow disks': { weight: 1, happen: slowDisks },
  compact: { weight: 2, happen: compacts },
  'lagging agent': { weight: 2, happen: lags },
  'slow applier': { weight: 2, happen: appliesSlowly },
  'applier error': { weight: 2, happen: applierStops },
  'binlogs purged': { weight: 1.5, happen: purges },
  'clean stop': { weight: 1, happen: stopsCleanly },
  switchover: { weight: 4, happen: switchesNow },
  'burst of writes': { weight: 3, happen: writesBurst },
  'leadership moves': { weight: 1, happen: movesLeadership },
  'FLUSH on a replica': { weight: 0, happen: flushes },
  'other voters': { weight: 0, happen: wantsOthers },
  'data destroyed': { weight: 0, happen: destroysData },
} satisfies Readonly<Record<string, Fault>>;

function restartsSoon(world: ProtocolWorld, node: Node): void {
  const most = world.random.pick([100, 100, 400, 1_500, 6_000]);
  world.later(between(world, 10, most), () => world.startAgent(node));
}

function agentDies(world: ProtocolWorld, node: Node): boolean {
  if (!node.agentUp) return false;
  world.killAgent(node);
  restartsSoon(world, node);
  return true;
}

/** The member that was elected last. */
function primaryOf(world: ProtocolWorld): Node | null {
  const last = world.truth.lineage.at(-1);
  return last === undefined ? null : world.node(last.primary);
}

/** Usually strikes during writes that the replicas have only partly received. */
function primaryDies(world: ProtocolWorld, _: Node): boolean {
  const primary = primaryOf(world);
  if (primary === null) return false;
  if (world.random.chance(0.7)) clientWrites(world);
  world.later(world.random.below(6), () => {
    const end = world.random.pick([agentDies, agentDies, mysqldExits, mysqldExits, losesPower]);
    world.touched = true;
    end(world, primary);
  });
  return true;
}

/** Only one replica receives the primary's last writes, and both miss the election. */
function primaryAndHolderFail(world: ProtocolWorld, _: Node): boolean {
  const primary = primaryOf(world);
  if (primary === null || !primary.mysql.up) return false;
  const holder = world.random.pick(world.nodes);
  const others = world.nodes.filter((n) => n !== primary && n !== holder);
  cut(world, [primary], others);
  if (world.random.chance(0.5)) appliesSlowly(world, holder);
  for (let i = world.random.below(3); i >= 0; i -= 1) clientWrites(world);
  world.later(5 + world.random.below(25), () => {
    world.touched = true;
    world.raft_.heal();
    world.random.pick([agentDies, mysqldExits, losesPower, hangs])(world, primary);
    if (holder !== primary) world.random.pick([agentDies, hangs, hangs])(world, holder);
  });
  return true;
}

/** The agent stops after mysqld has crashed, so it must not record the relay log as synced. */
function exitsStopsReboots(world: ProtocolWorld, node: Node): boolean {
  if (!node.running || !node.mysql.up) return false;
  clientWrites(world);
  world.later(6 + world.random.below(12), () => {
    if (!node.running) return;
    mysqldExits(world, node);
    stopsCleanly(world, node);
    world.losePower(node);
  });
  return true;
}

/** If only the agent hangs, mysqld keeps serving its clients and replicas. */
function primaryHangs(world: ProtocolWorld, _: Node): boolean {
  const primary = primaryOf(world);
  if (primary === null || !primary.agentUp || primary.agentFrozen) return false;
  const what = world.random.pick(['agent', 'agent', 'mysqld', 'all'] as const);
  world.freeze(primary, what, between(world, 600, 6_000));
  writesBurst(world);
  return true;
}

/** Strikes between `elect` and `open`. The member may return before or after the next election. */
function electedFails(world: ProtocolWorld, _: Node): boolean {
  const elected = primaryOf(world);
  if (elected === null || world.truth.phase !== 'elected') return false;
  const end = world.random.pick([losesPower, losesPower, agentDies, mysqldExits, hangs]);
  end(world, elected);
  return true;
}

/** In half of the cases, the primary's mysqld also exits while there is no leader. */
function leaderDies(world: ProtocolWorld, _: Node): boolean {
  const leader = world.nodes.find((n) => n.agentUp && world.raft_.isLeader(world.idOf(n)));
  if (leader === undefined) return false;
  const end = world.random.pick([agentDies, losesPower, hangs]);
  end(world, leader);
  const primary = primaryOf(world);
  if (primary === null || world.random.chance(0.5)) return false;
  world.later(world.random.below(400), () => {
    world.touched = true;
    mysqldExits(world, primary);
  });
  return true;
}

/** Cuts the primary's links in one or both directions. */
function primaryIsCutOff(world: ProtocolWorld, _: Node): boolean {
  const primary = primaryOf(world);
  if (primary === null) return false;
  const leads = (n: Node): boolean => world.raft_.isLeader(world.idOf(n));
  const onlyLeader = world.random.chance(0.4);
  const others = world.nodes.filter(
    (n) => n !== primary && (onlyLeader ? leads(n) : world.random.chance(0.8)),
  );
  if (world.random.chance(0.7)) cut(world, [primary], others);
  if (world.random.chance(0.5)) cut(world, others, [primary]);
  healsSoon(world);
  return true;
}

function mysqldExits(world: ProtocolWorld, node: Node): boolean {
  if (!node.mysql.up) return false;
  node.mysql.kill();
  world.say(() => `${node.name}: mysqld dies`);
  return true;
}

function losesPower(world: ProtocolWorld, node: Node): boolean {
  world.losePower(node);
  restartsSoon(world, node);
  return true;
}

function allLosePower(world: ProtocolWorld): boolean {
  for (const node of world.nodes) losesPower(world, node);
  return true;
}

function twoLosePower(world: ProtocolWorld, node: Node): boolean {
  losesPower(world, node);
  losesPower(world, world.random.pick(world.nodes));
  return true;
}

function hangs(world: ProtocolWorld, node: Node): boolean {
  if (!node.agentUp || node.agentFrozen || node.mysql.frozen) return false;
  const what = world.random.pick(['agent', 'mysqld', 'all'] as const);
  world.freeze(node, what, between(world, 50, world.random.chance(0.3) ? 8_000 : 2_500));
  return true;
}

function cut(world: ProtocolWorld, from: readonly Node[], to: readonly Node[]): void {
  for (const a of from) for (const b of to) world.raft_.cut(world.idOf(a), world.idOf(b));
  world.say(
    () =>
      `nothing goes from ${from.map((n) => n.name).join('')} to ${to.map((n) => n.name).join('')}`,
  );
}

function healsSoon(world: ProtocolWorld): void {
  world.later(between(world, 100, 5_000), () => {
    world.raft_.heal();
    world.say(() => 'links heal');
  });
}

function sides(world: ProtocolWorld): readonly [Node[], Node[]] {
  const one = world.nodes.filter(() => world.random.chance(0.5));
  return [one, world.nodes.filter((n) => !one.includes(n))];
}

function partitions(world: ProtocolWorld): boolean {
  const [one, other] = sides(world);
  cut(world, one, other);
  cut(world, other, one);
  healsSoon(world);
  return true;
}

function partitionsOneWay(world: ProtocolWorld): boolean {
  const [one, other] = sides(world);
  cut(world, one, other);
  healsSoon(world);
  return true;
}

function cutsLinks(world: ProtocolWorld): boolean {
  for (let i = world.random.below(4); i >= 0; i -= 1)
    cut(world, [world.random.pick(world.nodes)], [world.random.pick(world.nodes)]);
  healsSoon(world);
  return true;
}

function weather(world: ProtocolWorld): boolean {
  const loss = world.random.chance(0.5) ? 0 : world.random.next() * 0.2;
  const maxDelayMs = world.random.pick([2, 10, 60]);
  world.raft_.weather = { loss, duplication: world.random.next() * 0.1, maxDelayMs };
  return true;
}

function slowDisks(world: ProtocolWorld): boolean {
  world.raft_.maxDiskDelayMs = world.random.pick([2, 10, 80]);
  return true;
}

function heals(world: ProtocolWorld): boolean {
  world.raft_.heal();
  return false;
}

function compacts(world: ProtocolWorld, node: Node): boolean {
  world.raft_.compact(world.idOf(node));
  return false;
}

function switchesNow(world: ProtocolWorld): boolean {
  const before = world.nodes.filter((n) => n.job?.kind === 'hand-over').length;
  switchesOver(world);
  return world.nodes.filter((n) => n.job?.kind === 'hand-over').length > before;
}

// The member applies its raft log late, and so acts on stale entries.
function lags(world: ProtocolWorld, node: Node): boolean {
  world.raft_.slow(world.idOf(node), { applyMs: between(world, 50, 1_500) });
  world.later(between(world, 300, 4_000), () => world.raft_.slow(world.idOf(node), { applyMs: 0 }));
  return true;
}

function appliesSlowly(world: ProtocolWorld, node: Node): boolean {
  world.slowAppliers.add(node);
  world.later(between(world, 300, 4_000), () => world.slowAppliers.delete(node));
  return true;
}

function applierStops(world: ProtocolWorld, node: Node): boolean {
  if (!node.mysql.up || node.mysql.receiver === null) return false;
  node.mysql.applierError = true;
  world.say(() => `${node.name}: its applier stops at an error`);
  return true;
}

/** Purges a prefix of the binlog, but never the current file. */
function purges(world: ProtocolWorld): boolean {
  const { mysql, name } = world.random.pick(world.nodes);
  if (!mysql.up) return false;
  mysql.lastFileFrom =
    world.random.chance(0.5) && !mysql.waiting ? mysql.binlog.length : mysql.lastFileFrom;
  mysql.purgedBefore = Math.max(mysql.purgedBefore, world.random.below(mysql.lastFileFrom + 1));
  world.say(() => `${name}: the first ${mysql.purgedBefore} are purged of ${mysql.binlog.length}`);
  return true;
}

/** Models agent shutdown: a replica stops cleanly and records it. Any other mysqld is killed. */
function stopsCleanly(world: ProtocolWorld, node: Node): boolean {
  if (!node.running) return false;
  const { mysql } = node;
  const clean = mysql.up && !mysql.frozen && node.record.inService === null;
  if (clean) mysql.synced = mysql.relay.length;
  if (clean || !world.rules.onlyACleanStopIsSynced) node.update({ stoppedAndSynced: true });
  world.say(() => `${node.name}: is stopped${clean ? ' cleanly' : ''}`);
  world.killAgent(node);
  if (world.random.chance(0.4)) world.losePower(node);
  restartsSoon(world, node);
  return true;
}

function writesBurst(world: ProtocolWorld): boolean {
  for (let i = world.random.below(6); i >= 0; i -= 1)
    world.later(world.random.below(60), () => {
      world.touched = true;
      clientWrites(world);
    });
  return false;
}

function movesLeadership(world: ProtocolWorld): boolean {
  for (const node of world.nodes)
    if (world.raft_.isLeader(world.idOf(node)))
      world.raft_.transferLeadership(world.idOf(node), world.idOf(world.random.pick(world.nodes)));
  return false;
}

function wantsOthers(world: ProtocolWorld, node: Node): boolean {
  if (!node.running || !node.caughtUp || node.state.clusterId === null) return false;
  if (world.random.chance(0.7)) return wantsOneOther(world, node);
  const size = 1 + world.random.below(Math.min(5, world.nodes.length));
  const left = world.nodes.map((n) => n.name);
  const names: string[] = [];
  while (names.length < size) {
    const name = world.random.pick(left);
    left.splice(left.indexOf(name), 1);
    names.push(name);
  }
  wants(world, node, names);
  return true;
}

/** Requests adding or removing one voter. */
function wantsOneOther(world: ProtocolWorld, by: Node): boolean {
  const now = wantedVoters(by.state);
  const one = world.random.pick(world.nodes).name;
  const next = now.includes(one) ? now.filter((name) => name !== one) : [...now, one];
  if (next.length === 0 || next.length > 5) return false;
  wants(world, by, next);
  return true;
}

function destroysData(world: ProtocolWorld, node: Node): boolean {
  if (node.agentUp) world.killAgent(node);
  node.mysql.replaceData([]);
  node.mysql.hasData = false;
  world.destroyed += 1;
  world.say(() => `${node.name}: its data directory is gone`);
  restartsSoon(world, node);
  return true;
}
