/**
 * Sessions for statements that a slow disk can delay for any time. A timeout would not cancel such
 * a statement. It would only fail a start, a promise or a promotion, and so kill a healthy server.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  MysqlUnreachableError,
  type Session,
  Sessions,
  type SessionTarget,
} from '@radondb/mysql/client';
import { MAX_TIMER_MS, whileProgressing } from '@radondb/runtime';
import type { TrackWork } from '../../ports.ts';

/** On a server that answers queries, a statement may go this long without progress on the disk. */
const RESPONSIVE_MS = 60_000;
const POLL_MS = 50;

type Use = Parameters<Sessions['use']>[0];

export class PatientSessions extends Sessions {
  /** The deadlines of an open primary are fixed, because its fencing may be waiting (I7). */
  isOpenPrimary = false;
  track: TrackWork = (_what, run) => run();
  readonly #isDiskBusy: () => Promise<boolean>;
  /** The connection IDs of statements that timed out and may still be running. */
  readonly #abandoned = new Set<number>();
  #resets = 0;

  constructor(target: SessionTarget, isDiskBusy: () => Promise<boolean>) {
    super(target);
    this.#isDiskBusy = isDiskBusy;
  }

  /** Like `use`, but `deadlineMs` applies only while mysqld neither answers nor writes. */
  async patiently<T>(use: Use, work: (session: Session) => Promise<T>): Promise<T> {
    if (this.isOpenPrimary) return await this.use(use, work);
    let progressedAtMs = performance.now();
    const isProgressing = async (): Promise<boolean> => {
      // It is not awaited first, because a login can wait for the disk too.
      const answers = this.warm(use.deadlineMs / 2).then(
        () => true,
        () => false,
      );
      if (!(await this.#isDiskBusy()))
        return performance.now() - progressedAtMs < RESPONSIVE_MS && (await answers);
      progressedAtMs = performance.now();
      return true;
    };
    const limit = { stallMs: use.deadlineMs, isProgressing, signal: use.signal };
    return await this.track(`waiting for mysqld to ${use.what}`, () =>
      whileProgressing(limit, (signal) =>
        this.use({ ...use, deadlineMs: MAX_TIMER_MS, signal }, work),
      ),
    );
  }

  /** Like `patiently`, for a statement that must not take effect after a later decision (I3). */
  async ordered<T>(use: Use, work: (session: Session) => Promise<T>): Promise<T> {
    const resets = this.#resets;
    let id: number | undefined;
    try {
      return await this.patiently(use, async (session) => {
        await this.#awaitAbandoned(session);
        id = session.id;
        return await work(session);
      });
    } catch (error) {
      if (error instanceof MysqlUnreachableError && id !== undefined && resets === this.#resets)
        this.#abandoned.add(id);
      throw error;
    }
  }

  override reset(): void {
    super.reset();
    this.#resets += 1;
    this.#abandoned.clear();
    this.isOpenPrimary = false;
  }

  async #awaitAbandoned(session: Session): Promise<void> {
    for (const id of this.#abandoned) {
      const query = `SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_ID = ${id}`;
      while ((await session.rows(query)).length > 0) await sleep(POLL_MS);
      this.#abandoned.delete(id);
    }
  }
}
