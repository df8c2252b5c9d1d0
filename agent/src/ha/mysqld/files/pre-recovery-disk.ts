/**
 * Handles a disk that predates a recovery of the cluster (ADR 49). Its raft log and promises are
 * obsolete. The data of the recovery's source member defines the new history, and that of any other
 * member is compared with it, like a former primary's.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterRecovery, formatGtidSet, unionGtids } from '@radondb/api';
import type { Logger } from '@radondb/runtime';
import { exists, renameDurably } from '@radondb/runtime/files';
import type { RecoveredHistory } from '../../core/cluster-log.ts';
import type { MemberRecord } from '../../disk/member-file.ts';
import { markUnsound } from '../../disk/unsound.ts';
import type { MysqldServer } from '../../ports.ts';
import { mysqldLayout } from '../layout.ts';
import { swapRestored } from './restored-folders.ts';
import { renewServerUuid } from './rewind.ts';

/** The member that the cluster should be recovered from does not have the data. */
export class NothingToRecoverError extends Error {
  override readonly name = 'NothingToRecoverError';
  readonly code = 'NOTHING_TO_RECOVER';
}

/**
 * Returns the member's record for the recovered cluster. After a crash, it runs again until that
 * record is stored. @throws NothingToRecoverError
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
  await moveRaftToEvidence(directory);
  const since = {
    ...{ clusterId, promise: 0, configVersion: 0, memberSince: 0, silence: null, rebooted: false },
    // This also cancels an earlier recovery that never completed.
    founds: null,
    ...((isRestore || record.outdated) && { outdated: isRestore && !founds }),
  };
  if (!founds) {
    log.warn({ clusterId }, 'the cluster was recovered from another member; rejoining it');
    // Equal GTID sets no longer mean equal rows.
    const mayDiffer = recovery?.acceptsLostXa === true && record.hadData && !record.unsound;
    const why = 'the cluster was recovered from a member that had lost XA transactions';
    // Transactions beyond the recovered history may have been acknowledged, so they are removed by
    // a clone, never by a rewind.
    return {
      ...record,
      ...since,
      ...(mayDiffer && markUnsound('recovery', why)),
      inService: null,
      lastPrimaryEpoch: null,
      amnesiaSinceEpoch: 0,
    };
  }
  const { epoch } = recovery;
  // The GTIDs of transactions that this member has lost must not be reused (I11).
  await renewServerUuid(mysqldLayout(directory).data);
  log.warn({ clusterId, epoch }, 'recovering the cluster from the data of this member');
  return {
    ...{ ...record, ...since },
    inService: record.inService === null ? null : epoch,
    lastPrimaryEpoch: epoch,
    amnesiaSinceEpoch: null,
    founds: { epoch },
    ...(recovery.acceptsLostXa && { unsound: null }),
    ...(isRestore && { inService: null, hadData: true, unsound: null }),
  };
}

/** The initial history of a recovered cluster. Read before mysqld starts, until bootstrapped. */
export async function historyOf(
  founds: NonNullable<MemberRecord['founds']>,
  server: Pick<MysqldServer, 'scan'>,
  followsSource = false,
): Promise<RecoveredHistory> {
  const disk = await server.scan();
  // The relay log of a migration's source is dropped when mysqld starts (M3).
  const base = formatGtidSet(followsSource ? disk.binlog : unionGtids(disk.binlog, disk.relayLog));
  return { epoch: founds.epoch, uuid: disk.serverUuid ?? '', base };
}

/** Moves the raft directory to `evidence/`, and returns its new path. */
export async function moveRaftToEvidence(directory: string): Promise<string | null> {
  const raft = join(directory, 'raft');
  if (!(await exists(raft))) return null;
  const evidence = join(directory, 'evidence');
  await mkdir(evidence, { recursive: true });
  const folder = join(evidence, `raft-${new Date().toISOString().replaceAll(/[:.]/gu, '-')}`);
  await renameDurably(raft, folder);
  return folder;
}
