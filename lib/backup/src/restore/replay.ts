/** Replays spans of the archive on a running server, one applier run for each. */
import { join } from 'node:path';
import type { RestorePoint } from '@radondb/api';
import {
  containsGtids,
  countGtids,
  type GtidSet,
  gtidsOverlap,
  intersectGtids,
  isEmptyGtids,
  subtractGtids,
  unionGtids,
} from '@radondb/api/gtid';
import { anySignal } from '@radondb/runtime';
import type { Span } from '../archiver/chain.ts';
import type { Store } from '../store/store.ts';
import {
  applyRelayFile,
  executedGtids,
  RELAY_FILE_PREFIX,
  type ReplayServer,
  removeReplayChannel,
} from './applier.ts';
import { RestoreError } from './errors.ts';
import { type RelayFile, writeRelayFile } from './relay-file.ts';

export interface ReplayOptions {
  /** From `followArchive`, in its order. */
  readonly spans: readonly Span[];
  /** @default the end of the spans */
  readonly point?: RestorePoint;
  /** To resume an interrupted replay of these spans: what the server had before it. */
  readonly base?: GtidSet | undefined;
  /** age private keys. */
  readonly identities?: readonly string[] | undefined;
  readonly signal: AbortSignal;
  /** Ends the replay after a transaction that may have recorded other settings. */
  readonly stopsAtSettings?: boolean;
  /** Counts the stored bytes of the segments that have been applied. */
  readonly onProgress?: (bytesDone: number) => void;
  /** Must store durably which statements may run, or have run, without a known result. */
  readonly onUnchecked?: (statements: GtidSet) => Promise<void>;
}

export interface Replayed {
  /** What the server had at the start, and everything that was given to its applier. */
  readonly gtids: GtidSet;
  readonly transactions: number;
  /** In Unix microseconds; 0 if nothing was replayed. */
  readonly lastCommitUs: number;
  /** See `RelayFile`. */
  readonly warning?: string | undefined;
  /** The replay is incomplete. Resume it with the settings that the data now records. */
  readonly endsAtSettings?: boolean;
}

/**
 * The next span is downloaded while one is applied. No other channel of the server may be applying.
 * After a failure on a server that stays in use, call `removeReplayChannel`.
 * @throws RestoreError, or what `openSegments` throws
 */
export async function replaySpans(
  server: ReplayServer,
  store: Store,
  options: ReplayOptions,
): Promise<Replayed> {
  const { spans, point = { kind: 'archive-end' }, identities, onProgress, onUnchecked } = options;
  const failed = new AbortController();
  const signal = anySignal(options.signal, failed.signal);
  await removeReplayChannel(server);
  const executed = await executedGtids(server);
  const start = options.base ?? executed;
  const passed = options.base === undefined ? [] : passedSpans(spans, executed);
  let gtids = passed.reduce((all, span) => unionGtids(all, span.gtids), start);
  let lastCommitUs = 0;
  let warning: string | undefined;
  let endsAtSettings = false;
  let bytesDone = storedBytesOf(passed);
  let applying = Promise.resolve();
  const apply = async (span: Span, file: RelayFile): Promise<void> => {
    const bytes = storedBytesOf([span]);
    const onExecuted = (now: GtidSet): void => {
      const share = countGtids(intersectGtids(now, file.gtids)) / countGtids(file.gtids);
      onProgress?.(bytesDone + Math.round(bytes * share));
    };
    let unchecked = file.statements;
    const onSucceeded = async (succeeded: GtidSet): Promise<void> => {
      if (onUnchecked === undefined || !gtidsOverlap(unchecked, succeeded)) return;
      // A stale GRANT is repeated without a GTID, so a crash could lose it and keep its GTID.
      await server.rows('FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS');
      unchecked = subtractGtids(unchecked, succeeded);
      await onUnchecked(unchecked);
    };
    if (!isEmptyGtids(unchecked)) await onUnchecked?.(unchecked);
    if (!containsGtids(executed, file.gtids))
      await applyRelayFile(server, file, { signal, onExecuted, onSucceeded });
    bytesDone += bytes;
  };
  try {
    for (const [index, span] of spans.slice(passed.length).entries()) {
      const path = join(server.dataFolder, `${RELAY_FILE_PREFIX}-next-${index % 2}`);
      const download = { path, applied: gtids, point, identities, signal };
      const file = await writeRelayFile(store, span, {
        ...download,
        stopsAtSettings: options.stopsAtSettings,
        ...(options.base && { executed }),
      });
      gtids = unionGtids(gtids, file.gtids);
      lastCommitUs = Math.max(lastCommitUs, file.lastCommitUs);
      warning = file.warning;
      endsAtSettings = file.endsAtSettings === true;
      const isLast = file.reachesPoint || endsAtSettings;
      if (!isLast) requireComplete(span, gtids);
      await applying;
      applying = apply(span, file);
      applying.catch((error: unknown) => failed.abort(error));
      if (isLast) break;
    }
    await applying;
  } catch (error) {
    failed.abort(error);
    await applying.catch(() => {});
    throw failed.signal.reason;
  }
  await removeReplayChannel(server);
  const transactions = countGtids(gtids) - countGtids(start);
  return { gtids, transactions, lastCommitUs, warning, ...(endsAtSettings && { endsAtSettings }) };
}

export function storedBytesOf(spans: readonly Span[]): number {
  return spans.reduce((all, it) => it.segments.reduce((sum, { bytes }) => sum + bytes, all), 0);
}

/** The last executed span is read again, because it may have the target and the last commit time. */
function passedSpans(spans: readonly Span[], executed: GtidSet): readonly Span[] {
  const next = spans.findIndex(({ gtids }) => !containsGtids(executed, gtids));
  return spans.slice(0, Math.max(0, (next < 0 ? spans.length : next) - 1));
}

/** B4: the keys said that the segments adjoin, but only their content proves it. */
function requireComplete(span: Span, gtids: GtidSet): void {
  if (containsGtids(gtids, span.gtids)) return;
  const missing = subtractGtids(span.gtids, gtids);
  throw new RestoreError('ArchiveDamaged', `The segments of the archive lack ${missing}`);
}
