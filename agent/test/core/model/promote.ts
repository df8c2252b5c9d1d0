/** Models a promotion: the elected member prepares, proposes `open`, and accepts clients. */
import { collectGtids, containsGtids, formatGtidSet, parseGtidSet } from '@radondb/api';
import { areAcknowledgementsComing } from '../../../src/ha/core/barrier-wait.ts';
import type { PrimaryTerm } from '../../../src/ha/core/cluster-log.ts';
import { checkOpened, checkWritable } from './checks.ts';
import type { JobOf } from './job-of.ts';
import { start, startApplier } from './mysqld-control.ts';
import type { Node } from './node.ts';
import { lockOut } from './voters.ts';
import type { World } from './world.ts';

function mustStillBe(node: Node, epoch: number): boolean {
  return (
    node.record.promise === epoch && node.state.epoch === epoch && node.state.phase === 'elected'
  );
}

function refuse(world: World, node: Node, job: JobOf<'promote'>, why: string): void {
  node.job = null;
  node.memory.refused = job.epoch;
  node.memory.prepared = null;
  world.say(() => `${node.name}: refuses epoch ${job.epoch}: ${why}`);
}

export function promote(world: World, node: Node, job: JobOf<'promote'>): void {
  const { mysql, memory } = node;
  const { rules } = world;
  const { epoch, primaryTerm } = job;
  const base = parseGtidSet(primaryTerm.base);
  if (job.stage > 0 && !mysql.up) {
    refuse(world, node, job, 'mysqld ended');
    return;
  }
  switch (job.stage) {
    case 0:
      if (!mysql.up && !start(world, node)) {
        refuse(world, node, job, 'mysqld does not start');
        return;
      }
      startApplier(world, mysql);
      job.stage = rules.electedDrains ? 1 : 2;
      return;
    case 1:
      if (containsGtids(mysql.executed, base)) job.stage = 2;
      else if (mysql.applierError || mysql.isStopped)
        refuse(world, node, job, 'its applier stopped');
      else if (mysql.unapplied.length === 0 && !rules.electedChecksBase) job.stage = 2;
      else if (mysql.unapplied.length === 0) refuse(world, node, job, 'lacks a part of base');
      return;
    case 2: {
      if (rules.electedChecksBase && rules.electedDrains) {
        if (mysql.uuid !== primaryTerm.uuid) {
          refuse(world, node, job, 'another uuid');
          return;
        }
        if (!containsGtids(mysql.executed, base)) {
          refuse(world, node, job, 'lacks a part of base');
          return;
        }
        if (mysql.unapplied.length > 0) {
          refuse(world, node, job, 'its relay log holds more than base');
          return;
        }
      }
      if (!mustStillBe(node, epoch)) {
        refuse(world, node, job, 'the epoch has passed');
        return;
      }
      mysql.resetReplica();
      const lost = node.record.amnesiaSinceEpoch;
      node.update({
        inService: epoch,
        lastPrimaryEpoch: epoch,
        amnesiaSinceEpoch:
          lost !== null && rules.isWholeAgain(lost, mysql.executed, primaryTerm) ? null : lost,
        configVersion: Math.max(node.record.configVersion, node.state.config.version),
      });
      job.stage = 3;
      return;
    }
    case 3:
      if (!mustStillBe(node, epoch)) {
        refuse(world, node, job, 'the epoch has passed');
        return;
      }
      if (rules.electedChecksBase && rules.electedDrains) checkWritable(node, primaryTerm.base);
      mysql.wait = rules.waitFor(node.state.config.voters.length);
      mysql.readOnly = false;
      if (rules.primaryLocksOutNonVoters) lockOut(world, node, node.state.config.voters);
      if (!rules.clientsComeInAfterOpen) {
        mysql.offline = false;
        world.look(node);
      }
      job.stage = 4;
      return;
    case 4:
      job.barrier = world.write(node, epoch, false);
      job.since = world.now;
      job.stage = 5;
      return;
    default:
      if (job.barrier !== null && mysql.committed.has(job.barrier)) {
        node.job = null;
        memory.prepared = { epoch, generation: mysql.generation, barrier: job.barrier };
      } else if (world.barrierIsLate(job.since)) expireBarrier(world, node, job);
  }
}

/** The deadline begins again while acknowledgements are on their way. */
function expireBarrier(world: World, node: Node, job: JobOf<'promote'>): void {
  const { voters, w } = node.state.config;
  const reportOf = (other: Node) => {
    if (other === node || !other.running || !world.linked(node, other)) return null;
    if (other.isRecovering(world.now)) return { working: true };
    const { up, frozen, receiver, retrieved } = other.mysql;
    const mysql = {
      ioRunning: receiver?.source === node.name && receiver.generation !== null,
      semiSyncReplica: receiver?.acknowledge,
      gtidExecuted: formatGtidSet(other.mysql.executed),
      gtidRetrieved: formatGtidSet(retrieved),
    };
    return { mysql: up && !frozen ? mysql : null };
  };
  const others = voters.map((name) => reportOf(world.node(name)));
  if (areAcknowledgementsComing({ others, w, executed: node.mysql.executed }))
    job.since = world.now;
  else refuse(world, node, job, 'barrier deadline');
}

/** Models a standby's lead. A base that becomes the site's final history is executed first. */
export function lead(node: Node, { epoch, base, writer }: PrimaryTerm): void {
  const { mysql, memory } = node;
  if (mysql.frozen) return;
  if (writer !== undefined || containsGtids(mysql.executed, parseGtidSet(base)))
    memory.prepared = { epoch, generation: mysql.generation, barrier: null };
  else if (mysql.unapplied.length === 0) memory.refused = epoch;
}

export function proposeOpen(world: World, node: Node, epoch: number): void {
  const { prepared } = node.memory;
  if (prepared === null) return;
  const barrier = formatGtidSet(collectGtids(prepared.barrier ? [prepared.barrier] : []));
  world.propose(node, {
    kind: 'open',
    epoch,
    barrier,
    atMs: 0,
    steps: [],
    series: node.mysql.series,
  });
}

export function letClientsIn(world: World, node: Node, epoch: number): void {
  const { state, mysql, memory, record } = node;
  const mine = state.phase === 'open' && state.epoch === epoch && record.promise === epoch;
  if (!mine || mysql.frozen || memory.prepared?.generation !== mysql.generation) return;
  mysql.readOnly = false;
  mysql.offline = false;
  memory.serving = { epoch, generation: mysql.generation };
  memory.withdrawn = null;
  world.say(() => `${node.name}: lets clients in, epoch ${epoch}`);
  checkOpened(world, node);
  world.look(node);
}
