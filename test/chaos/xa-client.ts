import type { History } from '../checker/history.ts';
import type { Outcome } from '../checker/operation.ts';
import { ClientLink } from './client-link.ts';
import type { Endpoint, Session, SessionDeadlines } from './ports.ts';
import type { TallyCounter } from './tally.ts';
import { nowMs, pause } from './wait.ts';

const RETRY_MS = 20;
/** After the last fault. */
const DEADLINE_MS = 60_000;

interface Ends {
  readonly run: AbortSignal;
  /** Of whatever is prepared by then. */
  readonly last: AbortSignal;
}

export interface XaClientOptions {
  readonly history: History;
  readonly database: Endpoint;
  readonly tally: TallyCounter;
  readonly process: number;
  readonly deadlines: SessionDeadlines;
  readonly everyMs: number;
  /** How long a prepared transaction may be unknown to the server without its row being there, when nothing fails any more. */
  readonly patienceMs: number;
  readonly keys: (process: number, index: number) => number;
}

/**
 * A transaction manager. It inserts in two phases, and what was prepared with an OK is committed, on whichever server, until that has happened: so its row
 * counts as acknowledged from that OK on.
 */
export class XaClient {
  readonly #options: XaClientOptions;
  readonly #link: ClientLink;

  constructor(options: XaClientOptions) {
    this.#options = options;
    this.#link = new ClientLink(options.database, options.deadlines, RETRY_MS);
  }

  get refused(): number {
    return this.#link.refused;
  }

  async run(signal: AbortSignal): Promise<void> {
    const last = new AbortController();
    const giveUpLater = (): void => void setTimeout(() => last.abort(), DEADLINE_MS).unref();
    signal.addEventListener('abort', giveUpLater, { once: true });
    const ends: Ends = { run: signal, last: last.signal };
    const { everyMs, history, keys, process, tally } = this.#options;
    for (let index = 0; !signal.aborted; index += 1) {
      const session = await this.#link.ready(signal);
      if (session === null) break;
      const op = { kind: 'insert', key: keys(process, index) } as const;
      const begun = history.begin(process, op);
      const server = session.server.uuid;
      const outcome = await this.#insert(session, op.key, ends);
      if (outcome === 'ok') history.end(begun, { outcome, server, op });
      else history.end(begun, { outcome, server, error: 'XA' });
      tally.count(outcome);
      await pause(everyMs, signal);
    }
    this.#link.drop();
  }

  async #insert(session: Session, key: number, ends: Ends): Promise<Outcome> {
    const { process } = this.#options;
    const prepared = await session.prepareInsert({ key, process });
    if (prepared.outcome === 'ok') return await this.#end(key, 'COMMIT', ends);
    if (prepared.broken) this.#link.drop();
    return prepared.outcome === 'fail' ? 'fail' : await this.#end(key, 'ROLLBACK', ends);
  }

  async #end(key: number, how: 'COMMIT' | 'ROLLBACK', { run, last }: Ends): Promise<Outcome> {
    let missingSinceMs: number | null = null;
    while (!last.aborted) {
      const session = await this.#link.ready(last);
      if (session === null) break;
      const ended = await session.endPrepared(key, how);
      if (ended.outcome === 'ok') {
        // Nobody will ever commit it, also if it turns up later.
        if (how === 'ROLLBACK') return 'fail';
        if (ended.value) return 'ok';
        const there = await session.hasEntry(key);
        if (there.outcome === 'ok' && there.value) return 'ok';
        if (run.aborted) missingSinceMs ??= nowMs();
        // It was promised: the checker will miss it.
        if (missingSinceMs !== null && nowMs() - missingSinceMs > this.#options.patienceMs)
          return 'ok';
      } else {
        missingSinceMs = null;
        if (ended.broken) this.#link.drop();
      }
      await pause(RETRY_MS, last);
    }
    return 'unknown';
  }
}
