/**
 * After a write error, Linux may drop the unsynced part of the relay log at any time, although
 * mysqld still counts it as received. The member is not whole until it has applied that part (I8).
 */
import { containsGtids, type GtidSet, intersectGtids } from '@radondb/api/gtid';
import { messageOf, tick } from '@radondb/runtime';
import { isOnDisk } from '../../disk/member-file.ts';
import type { Needs } from '../context.ts';
import { isElected, servingEpoch } from '../roles.ts';

const TYPE = 'RelayLogIntact';
const ROUND_MS = 3_000;

type Context = Needs<
  'cluster' | 'config' | 'file' | 'findings' | 'log' | 'primaryState' | 'server'
>;

export class WriteErrors {
  readonly #context: Context;
  /** Each error replaces it. `received` is read after that error. */
  #last: { isStored?: true; received?: GtidSet } = {};

  constructor(context: Context) {
    this.#context = context;
    context.server.onWritebackError((error) => this.record(error));
  }

  record(error: unknown): void {
    const { file } = this.#context;
    // A primary has applied its relay log, and syncs each commit.
    if (isOnDisk(file.record) || servingEpoch(this.#context) !== null) return;
    this.#last = {};
    this.#report(`a write error (${messageOf(error)})`);
    if (!file.record.sawWriteError) file.markWriteError().catch(() => {});
  }

  async run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await tick(ROUND_MS, signal))
      await this.round().catch((error: unknown) =>
        this.#context.log.debug({ error: String(error) }, 'cannot resolve the write error yet'),
      );
  }

  async round(): Promise<void> {
    const { file, server, cluster, findings } = this.#context;
    if (!file.record.sawWriteError) return findings.clear(TYPE);
    this.#report('a write error');
    const last = this.#last;
    if (!last.isStored) await file.markWriteError();
    last.isStored = true;
    if (server.state !== 'up' || !cluster.caughtUp || cluster.state.phase !== 'open') return;
    const { executed, retrieved } = await server.sql.content();
    last.received = intersectGtids(last.received ?? retrieved, retrieved);
    if (last !== this.#last || !containsGtids(executed, last.received)) return;
    // A restart may have cut the relay log, so a replica must still prove that it lacks nothing.
    if (!isElected(this.#context) || cluster.state.phase !== 'open')
      await file.markAmnesiac(Math.max(cluster.state.epoch, file.record.promise));
    if (last === this.#last) await file.update({ sawWriteError: false });
    if (last !== this.#last) await file.markWriteError();
  }

  #report(cause: string): void {
    const message = `its relay log may lack acknowledged transactions after ${cause}. It counts in elections again when it has applied them. Check its storage`;
    this.#context.findings.report({ type: TYPE, status: 'False', reason: 'WriteError', message });
  }
}
