import type { MemberStatus } from '@radondb/api';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { type Loads, type MemberLoad, withReading } from './load-history.ts';
import type { PageSource } from './source.ts';

const SCRAPE_MS = 5_000;

/** Reads the members' metrics for the charts. A slow member does not delay the others. */
export class LoadSampler {
  readonly #source: PageSource;
  readonly #loads = new Map<string, MemberLoad>();
  readonly #reading = new Set<string>();

  constructor(source: PageSource) {
    this.#source = source;
  }

  get loads(): Loads {
    return this.#loads;
  }

  /** Never rejects. A member whose previous reading has not ended is skipped. */
  async sample(member: MemberStatus): Promise<void> {
    const { name } = member;
    if (this.#reading.has(name)) return;
    this.#reading.add(name);
    const reading = await this.#source.scrape(member, timeoutSignal(SCRAPE_MS)).then(
      (text) => ({ text }),
      (error: unknown) => ({ error: messageOf(error) }),
    );
    this.#reading.delete(name);
    this.#loads.set(name, withReading(this.#loads.get(name), Date.now(), reading));
  }
}
