/**
 * Finishes the binlog archive when a primary stops without a successor. See
 * docs/design/binlog-archive.md.
 */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  ARCHIVE_INCOMPLETE,
  ARCHIVE_INCOMPLETE_FILE,
  type ArchiveReport,
} from '@radondb/api/agent-protocol';
import {
  abbreviateGtids,
  countGtids,
  type GtidSet,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api/gtid';
import { type ArchiverInput, type ArchiverState, NO_STATE } from '@radondb/backup/archiver';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { lastOpened } from '../../../ha/core/cluster-log.ts';
import type { Needs } from '../../../ha/member/context.ts';
import { startWorker } from '../../../workers/start-worker.ts';
import { archiverInput } from './archive-input.ts';
import { UploadLimit } from './upload-limit.ts';

const POLL_MS = 100;
/** The controller polls a cluster that is not ready every second. */
const REPORT_MS = 3_000;
const PRIMARY_CLOSES_MS = 10_000;
const TEXT_LENGTH = 300;

type Context = Needs<'clock' | 'cluster' | 'config' | 'log' | 'peers' | 'primaryState'>;

export class LastUpload {
  readonly #context: Context;
  readonly #isInContainer: boolean;
  /** Set once the upload has failed. */
  report: ArchiveReport | undefined;

  constructor(context: Context, isInContainer: boolean) {
    this.#isInContainer = isInContainer;
    this.#context = context;
  }

  /**
   * To be called when no further write can succeed on this member.
   * @param archived what the running archiver last reported
   */
  async run(archived: string): Promise<void> {
    const { config, cluster, log, primaryState } = this.#context;
    const opened = lastOpened(cluster.state);
    const input = archiverInput({ config, view: { cluster: () => cluster.state } }, opened);
    if (opened === null || input === null) return;
    if (opened.primary !== config.member) return await this.#awaitClosed(opened.primary);
    const last = primaryState.lastWatermark;
    // A primary that has failed must not delay its own restart.
    if (last?.epoch !== opened.epoch)
      return await this.#fail(null, 'its mysqld did not respond, or it had lost the majority');
    const wanted = subtractGtids(last.gtids, parseGtidSet(archived));
    log.info({ gtids: String(wanted) }, 'finishing the binlog archive');
    // The grace period can end first.
    if (!isEmptyGtids(wanted) || !last.isFinal)
      await this.#writeExitMessage(
        this.#describe(last.isFinal ? wanted : null, 'it was killed during the last upload'),
      );
    const start = {
      gtids: String(last.gtids),
      purged: String(last.purged),
      atMs: last.atMs,
      monotonicMs: 0,
    };
    const { missing, cause } = await this.#upload({ ...input, start, isLast: true }, wanted);
    const isComplete = isEmptyGtids(missing) && last.isFinal;
    if (!isComplete && !this.#hasSuccessor(opened.epoch)) {
      const why = isEmptyGtids(missing) ? 'its clients could not be disconnected in time' : cause;
      await this.#fail(last.isFinal ? missing : null, why);
      return await sleep(REPORT_MS);
    }
    await this.#writeExitMessage(null);
    if (isComplete) log.info({}, 'the binlog archive has every transaction');
  }

  async #upload(
    input: ArchiverInput,
    wanted: GtidSet,
  ): Promise<{ missing: GtidSet; cause: string }> {
    const { clock, log } = this.#context;
    const stop = new AbortController();
    const beganMs = clock.monotonicMs();
    const limit = new UploadLimit(!isEmptyGtids(wanted));
    let state = NO_STATE;
    using _timer = setInterval(() => {
      if (clock.monotonicMs() - beganMs > limit.ms || this.#hasSuccessor(input.writer.epoch))
        stop.abort(new Error(`the upload did not end within ${Math.round(limit.ms / 1_000)} s`));
    }, POLL_MS);
    const onMessage = (next: ArchiverState): void => {
      state = next;
      limit.note(next, clock.monotonicMs() - beganMs);
    };
    try {
      await startWorker('archiver', input, { signal: stop.signal, onMessage }).done;
      if (state.foreign !== '')
        return { missing: wanted, cause: 'the store has the history of another cluster' };
      const missing = state.caughtUpMs === null ? wanted : parseGtidSet(state.unprotected);
      return { missing, cause: 'they cannot be read from its binlog' };
    } catch (error) {
      const missing = subtractGtids(wanted, parseGtidSet(state.archived));
      const cause = state.error ?? messageOf(error);
      if (isEmptyGtids(missing) && !this.#hasSuccessor(input.writer.epoch))
        log.warn({ cause }, 'the recoverable period may end at the last commit, before this stop');
      return { missing, cause };
    }
  }

  #hasSuccessor(epoch: number): boolean {
    return lastOpened(this.#context.cluster.state)?.epoch !== epoch;
  }

  /** A primary that is also stopping needs its lease until its clients are disconnected (I7). */
  async #awaitClosed(primary: string): Promise<void> {
    const signal = timeoutSignal(PRIMARY_CLOSES_MS);
    while (!signal.aborted) {
      const options = { timeoutMs: 2_000, signal };
      const report = await this.#context.peers.status(primary, options).catch(() => null);
      if (report?.leaving !== true || !['primary', 'fenced'].includes(report.state)) return;
      await sleep(POLL_MS);
    }
  }

  /** @param missing null if the last transactions are unknown */
  async #fail(missing: GtidSet | null, cause: string): Promise<void> {
    const message = this.#describe(missing, cause);
    const problem = { reason: ARCHIVE_INCOMPLETE, message };
    this.report = { archived: '', missing: '', lagMs: 0, problem };
    const fields = { ...problem, gtids: missing?.toString() };
    this.#context.log.error(fields, 'the binlog archive is incomplete');
    await this.#writeExitMessage(message);
  }

  #describe(missing: GtidSet | null, cause: string): string {
    const why = cause.length > TEXT_LENGTH ? `${cause.slice(0, TEXT_LENGTH)}...` : cause;
    // The transactions of this primary are the newest, and so the most likely to be missing.
    const uuid = lastOpened(this.#context.cluster.state)?.uuid;
    const what =
      missing === null
        ? 'its last transactions'
        : `${countGtids(missing)} transaction(s) (${abbreviateGtids(missing, TEXT_LENGTH, uuid)})`;
    return `The primary ${this.#context.config.member} has stopped, and the binlog archive may lack ${what}. The members' volumes have them, unless those were deleted with the cluster (reclaimPolicy: Delete). Cause: ${why}`;
  }

  /** For `radondb down`, and for the kubelet. */
  async #writeExitMessage(message: string | null): Promise<void> {
    const file = join(this.#context.config.directory, ARCHIVE_INCOMPLETE_FILE);
    const forKubelet = message === null ? '' : `${ARCHIVE_INCOMPLETE}: ${message}`;
    await Promise.allSettled([
      message === null ? rm(file, { force: true }) : writeFile(file, message),
      this.#isInContainer ? writeFile('/dev/termination-log', forKubelet) : Promise.resolve(),
    ]);
  }
}
