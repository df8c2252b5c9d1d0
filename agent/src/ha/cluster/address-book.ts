/**
 * Caches the members' IP addresses, so that a failover does not need DNS. An unanswered lookup
 * blocks one of the few libuv threads for seconds, and raft syncs its log on those threads.
 * Lookups therefore run one at a time, and addresses are learned from incoming connections.
 */

import { lookup as askSystem } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { Turn } from '@radondb/runtime';
import { lookupWith } from '@radondb/runtime/http';

export type AskForAddress = (name: string) => Promise<string>;

/** IP addresses by host name. */
export type Addresses = Readonly<Record<string, string>>;

export interface AddressBookOptions {
  /** @default the system's resolver */
  readonly ask?: AskForAddress;
  /** The addresses saved by the previous agent process, used if DNS does not answer in time. */
  readonly earlier?: Addresses;
  /** How long to wait for DNS before a saved address is used. */
  readonly patienceMs?: number;
  /** Called with all addresses whenever one changes. */
  readonly onChange?: (known: Addresses) => void;
}

const PATIENCE_MS = 1_000;

/** Removes the prefix with which a dual-stack listener shows an IPv4 address. */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

export class AddressBook {
  readonly #ask: AskForAddress;
  readonly #earlier: ReadonlyMap<string, string>;
  readonly #patienceMs: number;
  readonly #onChange: (known: Addresses) => void;
  readonly #known = new Map<string, string>();
  readonly #asking = new Map<string, Promise<string>>();
  readonly #turn = new Turn();

  constructor(options: AddressBookOptions = {}) {
    this.#ask = options.ask ?? (async (name) => (await askSystem(name)).address);
    this.#earlier = new Map(Object.entries(options.earlier ?? {}));
    this.#patienceMs = options.patienceMs ?? PATIENCE_MS;
    this.#onChange = options.onChange ?? (() => {});
  }

  /** Returns the last known address, or the host name if there is none. */
  of(name: string): string {
    return this.#known.get(name) ?? name;
  }

  /** The last known address, even if only the previous agent process knew it. */
  saved(name: string): string | undefined {
    return this.#known.get(name) ?? this.#earlier.get(name);
  }

  /** Records the address of a connection whose certificate has been verified. */
  heard(name: string, address: string | undefined): void {
    if (address === undefined || isIP(name) !== 0) return;
    this.#learn(name, plainAddress(address));
  }

  #learn(name: string, address: string): void {
    if (this.#known.get(name) === address) return;
    this.#known.set(name, address);
    this.#onChange(Object.fromEntries([...this.#earlier, ...this.#known]));
  }

  /** Resolves a name with DNS. A failure keeps the cached address. @throws the resolver's error */
  async ask(name: string): Promise<string> {
    const address = await this.resolve(name);
    if (address !== name) this.#learn(name, address);
    return address;
  }

  /** Like `ask`, but leaves the cached address, which may be newer than the one in DNS. */
  async resolve(name: string): Promise<string> {
    if (isIP(name) !== 0) return name;
    return await this.#asking.getOrInsertComputed(name, () => this.#inTurn(name));
  }

  /** The `lookup` option for sockets. */
  readonly lookup = lookupWith((name) => {
    const known = this.#known.get(name);
    return known === undefined ? this.#find(name) : Promise.resolve(known);
  });

  /** Prefers DNS, and falls back to the saved address. */
  async #find(name: string): Promise<string> {
    const earlier = this.#earlier.get(name);
    const asked = this.ask(name);
    if (earlier === undefined) return await asked;
    const answer = asked.catch(() => earlier);
    const address = await Promise.race([answer, delay(this.#patienceMs, earlier, { ref: false })]);
    // Later lookups do not wait again. A late answer from DNS still replaces this address.
    if (!this.#known.has(name)) this.#known.set(name, address);
    return address;
  }

  async #inTurn(name: string): Promise<string> {
    return await this.#turn.take(() => this.#ask(name)).finally(() => this.#asking.delete(name));
  }
}
