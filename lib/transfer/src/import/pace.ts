/** Keeps a load close to a replica, also during DDL, which flow control does not slow. */
import type { ByteConnection } from '@radondb/mysql/client';
import { messageOf } from '@radondb/runtime';

/** The replica stays within two such intervals of writes. */
const INTERVAL_MS = 500;
const PATIENCE_SECONDS = 10;
const RETRY_MS = 30_000;

export class Pace {
  isWaiting = false;
  readonly #primary: ByteConnection;
  readonly #open: () => Promise<ByteConnection>;
  readonly #onLag: (cause: string) => void;
  #replica: ByteConnection | null = null;
  /** What the primary had executed at the last look. */
  #executed = '';
  #nextMs = 0;
  #keepsUp = true;

  constructor(
    primary: ByteConnection,
    openReplica: () => Promise<ByteConnection>,
    onLag: (cause: string) => void,
  ) {
    this.#onLag = onLag;
    this.#primary = primary;
    this.#open = openReplica;
  }

  /** Waits for the replica. False if it does not catch up or cannot be asked. */
  async keepsUp(): Promise<boolean> {
    if (performance.now() < this.#nextMs) return this.#keepsUp;
    this.isWaiting = true;
    let cause = 'The replicas lag';
    const keepsUp = await this.#awaitReplica().catch((error: Error) => {
      cause = `No replica can be asked for its lag (${messageOf(error.cause ?? error)})`;
      return false;
    });
    this.isWaiting = false;
    if (this.#keepsUp && !keepsUp) this.#onLag(cause);
    this.#keepsUp = keepsUp;
    // The next connection may lead to another replica.
    if (!keepsUp) await this.end();
    this.#executed = await this.#primary.value('SELECT @@GLOBAL.gtid_executed').catch(() => '');
    this.#nextMs = performance.now() + (this.#keepsUp ? INTERVAL_MS : RETRY_MS);
    return this.#keepsUp;
  }

  async end(): Promise<void> {
    await this.#replica?.end();
    this.#replica = null;
  }

  async #awaitReplica(): Promise<boolean> {
    if (this.#executed === '') return true;
    if (this.#replica === null) {
      const [status] = await this.#primary.rows("SHOW STATUS LIKE 'Rpl_semi_sync_source_clients'");
      if (!Number(status?.[1])) return true;
      this.#replica = await this.#open();
    }
    // While all replicas lag, the read endpoint can lead to the primary.
    const query = `SELECT @@read_only AND NOT WAIT_FOR_EXECUTED_GTID_SET('${this.#executed}', ${PATIENCE_SECONDS})`;
    // A lost node closes no connection.
    using _timer = setTimeout(() => this.#replica?.close(), 2_000 * PATIENCE_SECONDS);
    return (await this.#replica.value(query)) === '1';
  }
}
