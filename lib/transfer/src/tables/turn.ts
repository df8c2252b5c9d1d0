/** The session that holds the lock of a table restore, and through which its record is kept. */
import type { ByteConnection } from '@radondb/mysql/client';
import { pause } from '@radondb/runtime';
import { limitSilence, takeTurn } from './live.ts';
import { type RestorePorts, type Route, UnreachableError } from './ports.ts';
import { type RestoreRecord, storedRecord } from './record.ts';

const BEAT_MS = 1_000;
/** A lost node closes no connection. While a beat is late, the turn looks for another primary. */
const LATE_MS = 2_000;
const LOST_MS = 120_000;
const SERVER = 'SELECT @@server_uuid';
/** Each change of the progress is a transaction in the binary log. */
const PROGRESS_MS = 3_000;
/** Its age tells the next process how long nobody has worked. */
const UNCHANGED_MS = 300_000;

export class Turn implements AsyncDisposable {
  readonly record: RestoreRecord;
  readonly #session: ByteConnection;
  readonly #hasMoved: () => Promise<boolean>;
  readonly #others: ByteConnection[] = [];
  readonly #end = new AbortController();
  #loss: Error | null = null;

  private constructor(
    session: ByteConnection,
    record: RestoreRecord,
    hasMoved: () => Promise<boolean>,
  ) {
    this.#hasMoved = hasMoved;
    this.#session = session;
    this.record = record;
  }

  /** @throws BusyError if another process has the turn */
  static async take(route: Route, { memory }: Pick<RestorePorts, 'memory'>): Promise<Turn> {
    const session = await (memory ? route.open() : route.openDefiner());
    if (typeof session === 'string') throw new UnreachableError(`The restore requires ${session}`);
    try {
      await takeTurn(session);
      await limitSilence(session);
      const server = await session.value(SERVER);
      const hasMoved = async (): Promise<boolean> => {
        await using other = await route.open();
        return (await other.value(SERVER)) !== server;
      };
      return new Turn(session, memory ?? storedRecord(session), hasMoved);
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** The session is closed when the turn ends or is lost, because another process may then work. */
  own<Opened extends ByteConnection | string>(session: Opened): Opened {
    if (typeof session === 'string') return session;
    this.#others.push(session);
    if (this.#end.signal.aborted) session.close();
    return session;
  }

  /** @throws why the turn was lost */
  requireHeld(): void {
    if (this.#loss !== null) throw this.#loss;
  }

  /** Keeps the session alive, stores the progress, and passes on a request to stop. */
  beat(progress: () => string, onStop: () => void): void {
    const { signal } = this.#end;
    let beatAtMs = performance.now();
    const run = async (): Promise<void> => {
      let [written, dueMs] = ['', 0];
      for (; !signal.aborted; await pause(BEAT_MS, signal)) {
        await this.#session.run('DO 1');
        beatAtMs = performance.now();
        if ((await this.record.read('stop')).stop !== undefined) onStop();
        if (beatAtMs < dueMs + (progress() === written ? UNCHANGED_MS : 0)) continue;
        [written, dueMs] = [progress(), beatAtMs + PROGRESS_MS];
        await this.record.write({ progress: written });
      }
    };
    const watch = setInterval(() => {
      const lateMs = performance.now() - beatAtMs - BEAT_MS;
      if (lateMs > LOST_MS) this.#session.close();
      else if (lateMs > LATE_MS)
        this.#hasMoved().then(
          (hasMoved) => hasMoved && this.#session.close(),
          () => {},
        );
    }, LATE_MS);
    run()
      .catch((error: unknown) => {
        this.#loss = error as Error;
        this.#closeOthers();
      })
      .finally(() => clearInterval(watch));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closeOthers();
    await this.#session.end();
  }

  #closeOthers(): void {
    this.#end.abort();
    for (const session of this.#others) session.close();
  }
}
