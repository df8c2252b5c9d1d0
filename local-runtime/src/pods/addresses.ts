/** Allocates a loopback address for each pod name. A recreated pod gets the same address. */
import { randomInt } from 'node:crypto';
import { isRecord } from '@radondb/api';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

/** The number of host addresses in a /24 network. */
const MAX_PODS = 254;

interface SavedAddresses {
  /**
   * `pods` and `services` are /24 prefixes in 127.0.0.0/8. They are random, so that two local
   * runtimes on one machine are unlikely to collide.
   */
  readonly pods: string;
  readonly services: string;
  readonly known: Readonly<Record<string, string>>;
}

export class PodAddresses {
  /** The first three octets of every cluster IP: `127.x.y`. */
  readonly services: string;
  readonly #pods: string;
  readonly #file: string;
  readonly #known: Map<string, string>;
  #written: Promise<void> = Promise.resolve();

  private constructor(file: string, { pods, services, known }: SavedAddresses) {
    this.#file = file;
    this.#pods = pods;
    this.services = services;
    this.#known = new Map(Object.entries(known));
  }

  /** @throws DataRefusedError when the file is damaged */
  static async open(file: string): Promise<PodAddresses> {
    const value = await readJson(file);
    const kept = isRecord(value) ? (value as unknown as SavedAddresses) : newNetworks();
    return new PodAddresses(file, kept);
  }

  /** The first address of the pod network. */
  get first(): string {
    return `${this.#pods}.1`;
  }

  /**
   * Returns the address of the pod `namespace/name`, and allocates one if necessary.
   * @throws Error if no address is free
   */
  of(key: string): string {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const taken = new Set(this.#known.values());
    for (let n = 1; n <= MAX_PODS; n += 1) {
      const ip = `${this.#pods}.${n}`;
      if (taken.has(ip)) continue;
      this.#known.set(key, ip);
      return ip;
    }
    throw new Error(
      `there is no address left for ${key}: this machine runs ${MAX_PODS} pods at most`,
    );
  }

  /** Frees the address of a pod whose name is never used again. */
  release(key: string): void {
    this.#known.delete(key);
  }

  /** Saves all allocations to disk. Call it before a process uses a new address. */
  async save(): Promise<void> {
    const kept = {
      pods: this.#pods,
      services: this.services,
      known: Object.fromEntries(this.#known),
    };
    const text = `${JSON.stringify(kept, null, 2)}\n`;
    this.#written = this.#written.then(() => writeFileAtomic(this.#file, text));
    await this.#written;
  }
}

function newNetworks(): SavedAddresses {
  const third = randomInt(256);
  return {
    pods: `127.${randomInt(64, 96)}.${third}`,
    services: `127.${randomInt(96, 128)}.${third}`,
    known: {},
  };
}
