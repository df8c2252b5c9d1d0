import type { MemberStatus } from '@radondb/api';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { type Loads, type MemberLoad, withReading } from './load-history.ts';
import type { PageSource } from './source.ts';

const SCRAPE_MS = 5_000;
/** The page asks every second, so this gives a reading every two. */
const PAUSE_MS = 1_200;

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

  /** Never rejects. A member is skipped while its previous reading is running or recent. */
  async sample(member: MemberStatus): Promise<void> {
    const { name } = member;
    const lastMs = this.#loads.get(name)?.points.at(-1)?.atMs ?? 0;
    if (this.#reading.has(name) || Math.abs(Date.now() - lastMs) < PAUSE_MS) return;
    this.#reading.add(name);
    const reading = await this.#source.scrape(member, timeoutSignal(SCRAPE_MS)).then(
      (text) => ({ text }),
      (error: unknown) => ({ error: messageOf(error) }),
    );
    this.#reading.delete(name);
    this.#loads.set(name, withReading(this.#loads.get(name), Date.now(), reading));
  }
}
