/** The process in which a lead applies the active site's binlog archive. */
import { readFile } from 'node:fs/promises';
import { aborted } from 'node:util';
import type { SiteWriter } from '@radondb/api/agent-protocol';
import { type StoreSettings, storeMounts } from '@radondb/api/backup';
import { EMPTY_GTIDS, isEmptyGtids, subtractGtids, unionGtids } from '@radondb/api/gtid';
import { readArchiveAfter } from '@radondb/backup/archiver';
import { parseIdentities } from '@radondb/backup/backups';
import { executedGtids, replaySpans } from '@radondb/backup/restore';
import { openStore } from '@radondb/backup/store';
import { Sessions, type SessionTarget } from '@radondb/mysql/client';
import { loadHashingForReplay } from '@radondb/mysql/server';
import type { WorkerMain } from '@radondb/runtime/worker';
import { withoutSuperReadOnly } from '../mysqld/accounts/site-accounts.ts';
import { planCatchUp } from './archive-plan.ts';
import { replayServer } from './replay-server.ts';

export interface CatchUpInput {
  readonly store: StoreSettings;
  /** From `timelineFolder`. */
  readonly timeline: string;
  readonly writer: SiteWriter;
  readonly mysqld: SessionTarget;
  readonly dataFolder: string;
  /** Holds the private key if the archive is encrypted. */
  readonly keyFile: string;
}

export interface CatchUpResult {
  readonly transactions: number;
  readonly newerWriter: SiteWriter | null;
  /** Why the standby cannot reach the end of the archive. */
  readonly error: string | null;
}

/** `archived` is what the server lacks. After `applying`, the worker waits for any message from the agent. */
export type CatchUpProgress = 'started' | 'answered' | { readonly archived: string } | 'applying';

export const main: WorkerMain<CatchUpInput> = async (input, { signal, send, onMessage }) => {
  const { timeline, writer } = input;
  const store = await openStore(input.store, storeMounts(process.env));
  send('started' satisfies CatchUpProgress);
  await store.folders(timeline, { signal });
  send('answered' satisfies CatchUpProgress);
  using sessions = new Sessions(input.mysqld);
  const server = replayServer(sessions, input.dataFolder);
  const executed = await executedGtids(server);
  const archive = await readArchiveAfter(store, timeline, executed, { signal });
  if (archive.spans.length === 0 && archive.marker === null)
    throw new Error(`The store in spec.backup of this site has no archive at ${timeline}`);
  const all = archive.spans.reduce((sum, it) => unionGtids(sum, it.gtids), EMPTY_GTIDS);
  send({ archived: String(subtractGtids(all, executed)) } satisfies CatchUpProgress);
  const key = await readFile(input.keyFile, 'utf8').catch(() => null);
  const identities = key === null ? [] : await parseIdentities(key);
  const { spans, newerWriter, missing } = planCatchUp(archive, executed, writer);
  if (spans.length > 0) {
    send('applying' satisfies CatchUpProgress);
    await Promise.race([new Promise(onMessage), aborted(signal, input)]);
    signal.throwIfAborted();
    await withoutSuperReadOnly({ execute: server.rows }, () => loadHashingForReplay(server));
  }
  const { transactions } = await replaySpans(server, store, { spans, identities, signal });
  const error = isEmptyGtids(missing) ? null : `The archive lacks ${missing}`;
  return { transactions, newerWriter, error } satisfies CatchUpResult;
};
