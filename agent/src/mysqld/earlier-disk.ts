/**
 * A disk from before a recovery of the cluster (ADR 49). Its raft log, its votes and its promises are those of a cluster that is no more, and bind nobody; its data
 * do count: on the member that the cluster was recovered from they are what there is, on any other they are judged by that history, like a former primary's.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterRecovery, formatGtidSet, unionGtids } from '@radondb/api';
import type { Logger } from '@radondb/runtime';
import { exists, renameDurably } from '@radondb/runtime/files';
import type { RecoveredHistory } from '../core/cluster-log.ts';
import type { MemberRecord } from '../disk/member-file.ts';
import type { MysqldServer } from '../ports.ts';
import { mysqldLayout } from './layout.ts';
import { swapRestored } from './restored-folders.ts';
import { renewServerUuid } from './rewind.ts';

/** The member that the cluster was to begin anew from has nothing to begin with. */
export class NothingToRecoverError extends Error {
  override readonly name = 'NothingToRecoverError';
  readonly code = 'NOTHING_TO_RECOVER';
}

/**
 * What this member remembers from now on. Repeated after a crash: nothing counts before the record is written.
 *
 * @throws NothingToRecoverError
 */
export async function comeBack(
  record: MemberRecord,
  now: {
    readonly directory: string;
    readonly clusterId: string;
    readonly recovery: ClusterRecovery | null;
    readonly server: Pick<MysqldServer, 'hasData'>;
    readonly log: Logger;
  },
): Promise<MemberRecord> {
  const { directory, clusterId, recovery, server, log } = now;
  const founds = recovery?.member === record.member;
  const isRestore = recovery?.restore !== undefined;
  if (founds && isRestore) {
    // This completes an interrupted clone, and ends a mysqld that outlived its agent.
    await server.hasData();
    if (!(await swapRestored(directory, recovery)))
      throw new NothingToRecoverError(
        `${record.member} no longer has the data of restore ${recovery.id}. No member's data was changed: run kubectl radondb recover`,
      );
  }
  if (founds && !(await server.hasData()))
    throw new NothingToRecoverError(
      `cannot recover the cluster from ${record.member}, which has no data: recover from another member`,
    );
  await setRaftAside(directory);
  const since = {
    ...{ clusterId, promise: 0, configVersion: 0, memberSince: 0, silence: null, rebooted: false },
    // Also one that was to found an incarnation before this one.
    founds: null,
    ...((isRestore || record.outdated) && { outdated: isRestore && !founds }),
  };
  if (!founds) {
    log.warn({ clusterId }, 'the cluster was recovered from another member; rejoining it');
    // Whatever it has beyond the recovered history goes with a clone, acknowledged or not: nothing is cut off as if nobody had been told of it.
    return { ...record, ...since, inService: null, lastPrimaryEpoch: null, amnesiaSinceEpoch: 0 };
  }
  const { epoch } = recovery;
  // What it once wrote and has lost must not be written again under the same numbers (I11).
  await renewServerUuid(mysqldLayout(directory).data);
  log.warn({ clusterId, epoch }, 'recovering the cluster from the data of this member');
  return {
    ...{ ...record, ...since },
    inService: record.inService === null ? null : epoch,
    lastPrimaryEpoch: epoch,
    amnesiaSinceEpoch: null,
    founds: { epoch },
    ...(isRestore && { inService: null, hadData: true, unsound: null }),
  };
}

/** What the cluster begins anew with. Read at each start until it has: before mysqld runs. */
export async function historyOf(
  founds: NonNullable<MemberRecord['founds']>,
  server: Pick<MysqldServer, 'scan'>,
): Promise<RecoveredHistory> {
  const disk = await server.scan();
  const base = formatGtidSet(unionGtids(disk.binlog, disk.relayLog));
  return { epoch: founds.epoch, uuid: disk.serverUuid ?? '', base };
}

/** Kept as evidence. */
export async function setRaftAside(directory: string): Promise<string | null> {
  const raft = join(directory, 'raft');
  if (!(await exists(raft))) return null;
  const evidence = join(directory, 'evidence');
  await mkdir(evidence, { recursive: true });
  const folder = join(evidence, `raft-${new Date().toISOString().replaceAll(/[:.]/gu, '-')}`);
  await renameDurably(raft, folder);
  return folder;
}
