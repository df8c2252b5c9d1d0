import { History } from '../checker/history.ts';
import type { Random } from '../checker/random.ts';
import { Client, writerChoice } from './client.ts';
import type { ChaosDatabase, WorkloadShape } from './ports.ts';
import { Prober } from './prober.ts';
import { type Tally, TallyCounter } from './tally.ts';
import { nowMs } from './wait.ts';
import { XaClient } from './xa-client.ts';

/** Keys of one process: process × this + index, well below 2^53. */
const KEYS_OF_A_PROCESS = 1_000_000_000;
const READS_EVERY_MS = 50;
const WRITER_DEADLINES = { connectMs: 1_000, statementMs: 3_000 };
/** A new connection soon, so that what is measured is the cluster and not our patience. */
const PROBER_DEADLINES = { connectMs: 500, statementMs: 750 };
/** The server has given up every lost session by then, and what one of them was still committing is there. */
const XA_PATIENCE_MS = 20_000;
/** The reader holds on to a connection through a stop of its server, to see whether a woken one serves old values. */
const READER_DEADLINES = { connectMs: 1_000, statementMs: 12_000 };

export interface WorkloadOptions {
  readonly database: ChaosDatabase;
  readonly random: Random;
  readonly clients: number;
  /** More that write through XA transactions, each as often as a client. */
  readonly xaClients: number;
  /** Operations a second, all clients together. */
  readonly rate: number;
  readonly shape: WorkloadShape;
}

/** Everything that talks to the primary endpoint during the run. */
export class Workload {
  readonly history = new History(() => Math.round(nowMs() * 1e6));
  readonly prober: Prober;
  readonly #clients: readonly (Client | XaClient)[];
  readonly #tally = new TallyCounter();
  readonly #ending = new AbortController();
  #running: Promise<unknown> = Promise.resolve();

  constructor(options: WorkloadOptions) {
    const { clients, xaClients, rate, random } = options;
    const everyMs = (1_000 * clients) / rate;
    const common = { ...options, history: this.history, tally: this.#tally, keys: keyOf };
    const writers = Array.from({ length: clients }, (_, process) => {
      return new Client({
        ...common,
        process,
        random: random.fork(`client ${process}`),
        deadlines: WRITER_DEADLINES,
        everyMs,
        choose: writerChoice,
      });
    });
    const reader = new Client({
      ...common,
      process: clients,
      random: random.fork('reader'),
      deadlines: READER_DEADLINES,
      everyMs: READS_EVERY_MS,
      choose: () => 'read-counters',
    });
    const managers = Array.from({ length: xaClients }, (_, index) => {
      const process = clients + 2 + index;
      const deadlines = WRITER_DEADLINES;
      return new XaClient({ ...common, process, deadlines, everyMs, patienceMs: XA_PATIENCE_MS });
    });
    this.#clients = [...writers, reader, ...managers];
    this.prober = new Prober({ ...common, process: clients + 1, deadlines: PROBER_DEADLINES });
  }

  start(): void {
    const { signal } = this.#ending;
    this.#running = Promise.all([
      ...this.#clients.map((client) => client.run(signal)),
      this.prober.run(keyOf, signal),
    ]);
  }

  /** Resolves when every operation has its ending. */
  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#running;
  }

  tally(): Tally {
    return this.#tally.snapshot(this.#clients.reduce((sum, { refused }) => sum + refused, 0));
  }

  errors(): Readonly<Record<string, number>> {
    return this.#tally.errors();
  }
}

export function keyOf(process: number, index: number): number {
  return process * KEYS_OF_A_PROCESS + index;
}
