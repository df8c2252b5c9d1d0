import type { History } from '../checker/history.ts';
import type { Action, Swap } from '../checker/operation.ts';
import type { Random } from '../checker/random.ts';
import { ClientLink } from './client-link.ts';
import type { Answer, ChaosDatabase, Session, SessionDeadlines, WorkloadShape } from './ports.ts';
import type { TallyCounter } from './tally.ts';
import { nowMs, pause } from './wait.ts';

const RETRY_MS = 20;
/** Of one client. */
const OPERATIONS_OF_A_LIST = 250;

/** A compare-and-set follows from a read. */
type Choice = Exclude<Action['kind'], 'compare-and-set'>;

export interface ClientOptions {
  readonly history: History;
  readonly database: ChaosDatabase;
  readonly tally: TallyCounter;
  readonly random: Random;
  readonly process: number;
  readonly deadlines: SessionDeadlines;
  readonly shape: WorkloadShape;
  /** From the beginning of one operation to the next. */
  readonly everyMs: number;
  readonly keys: (process: number, index: number) => number;
  /** What this client does next, by its random number in [0, 1). */
  readonly choose: (draw: number) => Choice;
}

/**
 * What most clients do: mostly unique inserts, its own counter, money from account to account. Who
 * has read a register sets it next.
 */
export function writerChoice(draw: number): Choice {
  if (draw < 0.5) return 'insert';
  if (draw < 0.6) return 'read-register';
  if (draw < 0.72) return 'append';
  if (draw < 0.76) return 'read-list';
  if (draw < 0.84) return 'increment';
  if (draw < 0.9) return 'read-counters';
  return draw < 0.98 ? 'transfer' : 'read-balances';
}

/** A client of the primary endpoint that does one thing at a time and writes down how it ended. */
export class Client {
  readonly #options: ClientOptions;
  readonly #link: ClientLink;
  #next = 0;
  /** What it has read and not tried to replace yet. */
  #read: Omit<Swap, 'value'> | null = null;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#link = new ClientLink(options.database, options.deadlines, RETRY_MS);
  }

  get refused(): number {
    return this.#link.refused;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { everyMs, random } = this.#options;
    let dueAtMs = nowMs() + random.next() * everyMs;
    while (!signal.aborted) {
      await pause(Math.max(0, dueAtMs - nowMs()), signal);
      const session = await this.#link.ready(signal);
      if (session === null) break;
      await this.#step(session, signal);
      // Never more than one operation behind: an outage is not made up for by a burst.
      dueAtMs = Math.max(dueAtMs + everyMs, nowMs() - everyMs);
    }
    this.#link.drop();
  }

  async #step(session: Session, signal: AbortSignal): Promise<void> {
    const { history, process, tally } = this.#options;
    const action = this.#nextAction();
    const begun = history.begin(process, action);
    const { answer, op, happened = true } = await perform(session, process, action);
    const server = session.server.uuid;
    if (answer.outcome === 'ok') {
      tally.count('ok');
      const outcome = happened ? 'ok' : 'fail';
      history.end(begun, { outcome, server, gtid: answer.gtid, op });
      if (op.kind === 'read-register' && op.value !== null) {
        this.#read = { register: op.register, old: op.value };
      }
      return;
    }
    tally.count(answer.outcome, answer.error);
    history.end(begun, { outcome: answer.outcome, error: answer.error, server });
    if (answer.broken) this.#link.drop();
    await pause(RETRY_MS, signal);
  }

  /** The clients go on to the next list together, more or less: all append to one, and none grows long. */
  #list(): number {
    return Math.floor(this.#next / OPERATIONS_OF_A_LIST);
  }

  #nextAction(): Action {
    const { choose, keys, process, random, shape } = this.#options;
    const kind = choose(random.next());
    const key = keys(process, this.#next++);
    if (this.#read !== null) {
      const swap = { ...this.#read, value: key };
      this.#read = null;
      return { kind: 'compare-and-set', ...swap };
    }
    switch (kind) {
      case 'insert':
        return { kind, key };
      case 'increment':
        return { kind, counter: process };
      case 'append':
        return { kind, list: this.#list(), key };
      case 'read-list':
        return { kind, list: this.#list(), items: null };
      case 'read-register':
        return { kind, register: random.integer(0, shape.registers - 1), value: null };
      case 'read-counters':
        return { kind, values: null };
      case 'read-balances':
        return { kind, balances: null };
      case 'transfer': {
        const from = random.integer(0, shape.accounts - 1);
        const to = (from + random.integer(1, shape.accounts - 1)) % shape.accounts;
        return { kind, transfer: { key, from, to, amount: random.integer(1, 9) } };
      }
    }
  }
}

/**
 * `op` is the action with what a read has seen. `happened` is false when the server answered that
 * there was nothing to change.
 */
async function perform(
  session: Session,
  process: number,
  action: Action,
): Promise<{ answer: Answer<unknown>; op: Action; happened?: boolean }> {
  switch (action.kind) {
    case 'insert':
      return { answer: await session.insert({ key: action.key, process }), op: action };
    case 'increment':
      return { answer: await session.increment(action.counter), op: action };
    case 'append':
      return { answer: await session.append(action.list, action.key), op: action };
    case 'read-list': {
      const answer = await session.readList(action.list);
      const items = answer.outcome === 'ok' ? answer.value : null;
      return { answer, op: { kind: 'read-list', list: action.list, items } };
    }
    case 'read-register': {
      const answer = await session.readRegister(action.register);
      const value = answer.outcome === 'ok' ? answer.value : null;
      return { answer, op: { ...action, value } };
    }
    case 'compare-and-set': {
      const answer = await session.compareAndSet(action);
      return { answer, op: action, happened: answer.outcome === 'ok' && answer.value };
    }
    case 'transfer':
      return { answer: await session.transfer(action.transfer), op: action };
    case 'read-counters': {
      const answer = await session.readCounters();
      const values = answer.outcome === 'ok' ? answer.value : null;
      return { answer, op: { kind: 'read-counters', values } };
    }
    case 'read-balances': {
      const answer = await session.readBalances();
      const balances = answer.outcome === 'ok' ? answer.value : null;
      return { answer, op: { kind: 'read-balances', balances } };
    }
  }
}
