/** Fills a folder with restored data that a member can start on. */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { formatTimeUs } from '@radondb/api';
import type { Restored } from '@radondb/api/v1';
import { withHold } from '@radondb/backup/backups';
import { type RestoreOptions, type RestorePlan, withRestoredData } from '@radondb/backup/restore';
import type { Store } from '@radondb/backup/store';
import { syncTree } from '@radondb/runtime/files';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { recordBase } from '../../../ha/mysqld/files/disk-content.ts';
import { lockDeleted, type Owners, releaseForCopy, withdrawBinlogAccess } from './accounts.ts';
import { moveOwners, readLeftovers, resetInternalAccounts } from './adopt.ts';

/** What the temporary server created for itself. */
const LEFTOVERS = /^(auto\.cnf|relay-log.*\.(index|\d+))$/;
const MAX_WARNINGS = 5;

export interface StageOptions extends RestoreOptions {
  readonly credentials: Pick<AgentCredentials, 'agent' | 'replication'>;
  /** The namespace of the cluster that receives the data. */
  readonly namespace: string;
  /** The cluster sets the password of this account when it opens. */
  readonly applicationUser: string;
  /** Only in place: reads the accounts of the data that is being replaced. */
  readonly currentOwners?: (() => Promise<Owners>) | undefined;
}

/** The folder is durable when this resolves. @throws what `withRestoredData` throws */
export async function stageData(
  store: Store,
  plan: RestorePlan,
  options: StageOptions,
): Promise<Restored> {
  const { backup } = plan;
  const { folder, credentials, namespace, applicationUser, currentOwners, report } = options;
  const { gtids, lastCommitUs, warning, assumed, ...found } = await withHold(store, backup, () =>
    withRestoredData(store, plan, options, async ({ session, others: _unused, ...replayed }) => {
      report({ phase: 'Finishing', bytesDone: 0, bytesTotal: 0 });
      // After the replay, which can bring old passwords back.
      await resetInternalAccounts(session, credentials);
      await moveOwners(session, backup.timeline.namespace, namespace);
      await withdrawBinlogAccess(session);
      // Read last, so that accounts that were deleted during the restore are locked too.
      const accounts = await (currentOwners === undefined
        ? releaseForCopy(session, applicationUser)
        : lockDeleted(session, await currentOwners(), applicationUser));
      return { ...replayed, ...accounts, ...(await readLeftovers(session)) };
    }),
  );
  for (const name of await readdir(folder)) if (LEFTOVERS.test(name)) await rm(join(folder, name));
  // No binlog has these transactions, and an election reads the files of a stopped server (I3).
  await recordBase(folder, gtids);
  await syncTree(folder);
  const warnings = [warning ?? [], assumed ?? [], plan.warnings].flat().slice(0, MAX_WARNINGS);
  return {
    timeline: plan.timeline,
    backup: backup.id,
    gtids: String(gtids),
    time: lastCommitUs === 0 ? backup.consistentAt : formatTimeUs(lastCommitUs),
    ...found,
    ...(warnings.length > 0 && { warnings }),
  };
}
