/**
 * Where the members are, known without DNS. A name that nobody answers for holds one of the process's four threads for seconds, the same
 * threads that the raft log is synced with: so one question is under way at a time, and none where the answer is known. A member that speaks
 * has said where it is; DNS is for whom nobody has heard.
 */

import { lookup as askSystem } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { lookupWith } from '@radondb/runtime/http';

export type AskForAddress = (name: string) => Promise<string>;

/** By name. */
export type Addresses = Readonly<Record<string, string>>;

export interface AddressBookOptions {
  /** @default the system's resolver */
  readonly ask?: AskForAddress;
  /** Where they were in an earlier life of this agent: for whom DNS has no answer in time. */
  readonly earlier?: Addresses;
  /** Milliseconds. */
  readonly patienceMs?: number;
  /** Told all that is known whenever that changes. */
  readonly onChange?: (known: Addresses) => void;
}

const PATIENCE_MS = 1_000;

export class AddressBook {
  readonly #ask: AskForAddress;
  readonly #earlier: ReadonlyMap<string, string>;
  readonly #patienceMs: number;
  readonly #onChange: (known: Addresses) => void;
  readonly #known = new Map<string, string>();
  readonly #asking = new Map<string, Promise<string>>();
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: AddressBookOptions = {}) {
    this.#ask = options.ask ?? (async (name) => (await askSystem(name)).address);
    this.#earlier = new Map(Object.entries(options.earlier ?? {}));
    this.#patienceMs = options.patienceMs ?? PATIENCE_MS;
    this.#onChange = options.onChange ?? (() => {});
  }

  /** The address last known; the name itself while there is none. */
  of(name: string): string {
    return this.#known.get(name) ?? name;
  }

  /** Whoever has that name was spoken to at that address, and its certificate was right. */
  heard(name: string, address: string | undefined): void {
    if (address === undefined || isIP(name) !== 0) return;
    this.#learn(name, address.replace(/^::ffff:(?=\d+\.)/, ''));
  }

  #learn(name: string, address: string): void {
    if (this.#known.get(name) === address) return;
    this.#known.set(name, address);
    this.#onChange(Object.fromEntries([...this.#earlier, ...this.#known]));
  }

  /** Asks DNS. What was known stays when that has no answer. @throws what the system says */
  async ask(name: string): Promise<string> {
    if (isIP(name) !== 0) return name;
    const asking = this.#asking.get(name) ?? this.#inTurn(name);
    this.#asking.set(name, asking);
    return await asking;
  }

  /** For sockets, in place of the system's. */
  readonly lookup = lookupWith((name) => {
    const known = this.#known.get(name);
    return known === undefined ? this.#find(name) : Promise.resolve(known);
  });

  /** DNS says more than an old address, as long as it says something. */
  async #find(name: string): Promise<string> {
    const earlier = this.#earlier.get(name);
    const asked = this.ask(name);
    if (earlier === undefined) return await asked;
    const answer = asked.catch(() => earlier);
    const address = await Promise.race([answer, delay(this.#patienceMs, earlier, { ref: false })]);
    // The next who asks does not wait. An answer that comes later counts more.
    if (!this.#known.has(name)) this.#known.set(name, address);
    return address;
  }

  async #inTurn(name: string): Promise<string> {
    const before = this.#turn;
    const answer = before.then(() => this.#ask(name));
    this.#turn = answer.catch(() => {});
    try {
      const address = await answer;
      this.#learn(name, address);
      return address;
    } finally {
      this.#asking.delete(name);
    }
  }
}
