/** Writes the events of a dump to a consumer, and holds back each transaction until it has committed. */
import type { Socket } from 'node:net';
import { collectGtids, type GtidSet, singleGtid, unionGtids } from '@radondb/api/gtid';
import { ERRORS, Refusal, write } from '@radondb/proxy/protocol';
import type { AgentView } from './agent-view.ts';
import { type Batch, EventScanner, type TransactionStart } from './event-scanner.ts';

/** A consumer that reads nothing for this long is disconnected. */
const STALLED_MS = 120_000;
/**
 * A consumer resumes from what it has processed, which is less than what it was sent. The binlog
 * is kept from a position that is at least this far back, in time and in size.
 */
const MARGIN = { ms: 120_000, bytes: 16 * 1024 ** 2 };

export class Delivery {
  /** What the consumer had, and each transaction that it has begun to receive. */
  position: GtidSet;
  retainedAfter: GtidSet;
  /** When the last transaction that was sent committed, in Unix milliseconds. */
  commitMs = 0;
  sentBytes = 0;
  /** The number of the next packet; null in the middle of one, where no error can be sent. */
  sequence: number | null = 1;
  readonly #client: Socket;
  readonly #agent: AgentView;
  readonly #signal: AbortSignal;
  readonly #scanner = new EventScanner();
  #mark: { readonly position: GtidSet; readonly atMs: number; readonly bytes: number };

  constructor(client: Socket, has: GtidSet, agent: AgentView, signal: AbortSignal) {
    this.#client = client;
    this.#agent = agent;
    this.#signal = signal;
    this.position = has;
    this.retainedAfter = has;
    this.#mark = { position: has, atMs: performance.now(), bytes: 0 };
  }

  get hasFormat(): boolean {
    return this.#scanner.hasFormat;
  }

  /** The stream can switch to another source only between transactions. */
  get isBetweenTransactions(): boolean {
    return this.sequence !== null && this.#scanner.isBetweenTransactions;
  }

  /**
   * @param wanted the only transactions to send; null for all
   * @returns the payload of the source's EOF packet, which is not sent
   * @throws Refusal if the source ends with an error
   */
  async forward(replies: AsyncIterable<Buffer>, wanted: GtidSet | null): Promise<Buffer> {
    this.#scanner.begin(wanted);
    for await (const chunk of replies) {
      const batch = this.#scanner.push(chunk);
      await this.#release(batch);
      this.sequence = this.#scanner.isBetweenPackets ? this.#scanner.sequence : null;
      this.commitMs = batch.commitMs ?? this.commitMs;
      if (batch.end instanceof Refusal) throw batch.end;
      if (batch.end === null) continue;
      // A dump that is killed also ends with an EOF packet.
      if (!this.isBetweenTransactions) break;
      return batch.end;
    }
    throw new Error('the dump was interrupted');
  }

  /** mysqld sends a transaction before it is acknowledged, and a failover can then undo it. */
  async #release({ bytes, starts }: Batch): Promise<void> {
    const agent = this.#agent;
    for (let [from, waiting] = [0, starts]; ; await agent.readWatermark(this.#signal)) {
      const all = gtidsOf(waiting);
      if (waiting.length === 0 || agent.hasCommitted(all))
        return await this.#send(bytes.subarray(from), all);
      const count = waiting.findIndex(({ gtid }) => !agent.hasCommitted(singleGtid(gtid)));
      const { at, sequence } = waiting[count] as TransactionStart;
      await this.#send(bytes.subarray(from, at), gtidsOf(waiting.slice(0, count)));
      this.sequence = sequence;
      [from, waiting] = [at, waiting.slice(count)];
    }
  }

  async #send(bytes: Buffer, gtids: GtidSet): Promise<void> {
    if (bytes.length === 0) return;
    this.sequence = null;
    const stalled = (): void => {
      const message = `The consumer read nothing for ${STALLED_MS / 1_000} s`;
      this.#client.destroy(new Refusal(ERRORS.tryAgain, message));
    };
    const timer = setTimeout(stalled, STALLED_MS);
    await write(this.#client, bytes).finally(() => clearTimeout(timer));
    this.position = unionGtids(this.position, gtids);
    this.sentBytes += bytes.length;
    const atMs = performance.now();
    if (atMs - this.#mark.atMs < MARGIN.ms || this.sentBytes - this.#mark.bytes < MARGIN.bytes)
      return;
    this.retainedAfter = this.#mark.position;
    this.#mark = { position: this.position, atMs, bytes: this.sentBytes };
  }
}

function gtidsOf(starts: readonly TransactionStart[]): GtidSet {
  return collectGtids(starts.map(({ gtid }) => gtid));
}
