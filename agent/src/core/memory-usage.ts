/**
 * Decides which sessions are closed before the container runs out of memory. It acts only while the
 * memory grows, because a high level alone can be freed memory that the allocator will use again.
 */

const MIB = 1024 ** 2;
/** When a JSON aggregate is complete, mysqld converts it to a string. 8.4 can copy it first. */
const JSON_COPIES = 2.5;
/** Statements with less only handle single documents. */
const LEAST_JSON_BYTES = 32 * 1024;
/** A session that is this many times smaller than the largest is not the cause. */
const BYSTANDER_RATIO = 4;
/** How long smaller sessions are spared while a closed one frees its memory. */
const RELEASE_MS = 2_000;

/** What Performance Schema counts for a client session that is not committing. */
export interface SessionMemory {
  readonly id: number;
  readonly isRunning: boolean;
  readonly totalBytes: number;
  /** The nodes of JSON values. Their strings are not counted anywhere. */
  readonly jsonBytes: number;
  readonly stringBytes: number;
  /** The highest `stringBytes` of this session. */
  readonly peakStringBytes: number;
}

export interface MemorySample {
  /** The memory of the container without the page cache. */
  readonly heldBytes: number;
  /** The part of the buffer pool that is filled. */
  readonly poolBytes: number;
  /** What the other processes of the container hold. */
  readonly outsideBytes: number;
  readonly sessions: readonly SessionMemory[];
}

export interface Consumer extends SessionMemory {
  /** The growth of the container that is attributed to its JSON values. */
  readonly grownBytes: number;
  readonly usedBytes: number;
  /** What it can allocate in one step that KILL does not interrupt. */
  readonly nextBytes: number;
}

export class MemoryUsage {
  readonly limitBytes: number;
  /** For the time that a kill takes, and for the program code in the page cache. */
  readonly #reserveBytes: number;
  /** Smaller sessions and smaller growth are ignored. */
  readonly #notableBytes: number;
  /** The lowest level since the last sample. */
  #lowBytes = 0;
  #poolBytes = Number.NEGATIVE_INFINITY;
  #outsideBytes = 0;
  /** MySQL counts a buffer when it is allocated, and the kernel only as it is filled. */
  #unfilledBytes = 0;
  #known = new Map<number, Consumer>();
  readonly #endedAtMs = new Map<number, number>();

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
    this.#reserveBytes = Math.min(limitBytes / 16, 1024 * MIB);
    this.#notableBytes = Math.max(8 * MIB, this.#reserveBytes / 16);
  }

  /** Whether the memory has grown enough to sample the sessions. */
  hasGrown(heldBytes: number): boolean {
    this.#lowBytes = Math.min(this.#lowBytes, heldBytes);
    return heldBytes - this.#lowBytes >= this.#notableBytes;
  }

  /** Records a sample, and returns the sessions to close, largest first. */
  toEnd(sample: MemorySample, nowMs: number): readonly Consumer[] {
    const before = this.#known;
    const large = this.#record(sample)
      .filter(({ usedBytes }) => usedBytes >= this.#notableBytes)
      .filter(({ id }) => nowMs - (this.#endedAtMs.get(id) ?? nowMs) < RELEASE_MS)
      .sort((a, b) => peakOf(b) - peakOf(a));
    const spareBytes = this.limitBytes - this.#reserveBytes - sample.heldBytes;
    const isGrowing = ({ id, usedBytes }: Consumer): boolean =>
      this.#endedAtMs.has(id) || usedBytes - (before.get(id)?.usedBytes ?? 0) >= MIB;
    const suspects = large.filter(
      (it) => it.nextBytes > 0 || spareBytes < (isGrowing(it) ? 0 : -this.#reserveBytes / 2),
    );
    const leastBytes = Math.max(...suspects.map(peakOf)) / BYSTANDER_RATIO;
    // One sample does not show that the memory grew while the session was there.
    const open = suspects.filter(({ id }) => before.has(id) && !this.#endedAtMs.has(id));
    let missingBytes = sum(open.map(({ nextBytes }) => nextBytes)) - spareBytes;
    const victims: Consumer[] = [];
    for (const session of open) {
      if (missingBytes <= 0 || peakOf(session) < leastBytes) break;
      victims.push(session);
      missingBytes -= peakOf(session);
    }
    return victims;
  }

  recordEnded(id: number, nowMs: number): void {
    this.#endedAtMs.set(id, nowMs);
  }

  /** Records the levels, and returns the growth that no counter explains. */
  #unexplainedGrowth({ heldBytes, poolBytes, outsideBytes, sessions }: MemorySample): number {
    const buffersOf = (all: readonly SessionMemory[]): number =>
      sum(all.map((it) => it.totalBytes - it.jsonBytes).filter((it) => it >= this.#notableBytes));
    const allocated = buffersOf(sessions) - buffersOf([...this.#known.values()]);
    const unfilled = Math.max(0, this.#unfilledBytes + allocated);
    const elsewhere =
      Math.max(0, poolBytes - this.#poolBytes) + Math.max(0, outsideBytes - this.#outsideBytes);
    const growth = Math.max(0, heldBytes - this.#lowBytes - elsewhere);
    this.#unfilledBytes = Math.max(0, unfilled - growth);
    this.#lowBytes = heldBytes;
    this.#poolBytes = poolBytes;
    this.#outsideBytes = outsideBytes;
    return growth - unfilled;
  }

  #record(sample: MemorySample): Consumer[] {
    const { sessions } = sample;
    const addedJson = ({ id, jsonBytes }: SessionMemory): number =>
      jsonBytes < LEAST_JSON_BYTES ? -1 : jsonBytes - (this.#known.get(id)?.jsonBytes ?? 0);
    const allAdded = sum(sessions.map((it) => Math.max(0, addedJson(it))));
    const growth = this.#unexplainedGrowth(sample);
    const scale = allAdded === 0 ? 1 : Math.max(1, growth / allAdded);
    const consumers = sessions.map((session) => {
      const added = addedJson(session);
      const earlier = this.#known.get(session.id)?.grownBytes ?? 0;
      const grownBytes = added < 0 ? session.jsonBytes : earlier + added * scale;
      return consumerOf(session, grownBytes, added > 0);
    });
    this.#known = new Map(consumers.map((it) => [it.id, it]));
    for (const id of this.#endedAtMs.keys()) if (!this.#known.has(id)) this.#endedAtMs.delete(id);
    return consumers;
  }
}

function consumerOf(session: SessionMemory, grownBytes: number, addsJson: boolean): Consumer {
  const { isRunning, totalBytes, jsonBytes, stringBytes, peakStringBytes } = session;
  // A string is copied whenever it outgrows its buffer. At the peak, both buffers are counted.
  const copyBytes = stringBytes < 0.99 * peakStringBytes ? stringBytes : 0;
  // JSON that is already being converted needs room only for that string.
  const isConverting = !addsJson && stringBytes > grownBytes / 8;
  const nextBytes = Math.max(copyBytes, isConverting ? 0 : grownBytes * JSON_COPIES);
  return {
    ...session,
    grownBytes,
    usedBytes: Math.round(totalBytes - jsonBytes + grownBytes),
    nextBytes: isRunning && nextBytes >= MIB ? nextBytes : 0,
  };
}

function peakOf({ usedBytes, nextBytes }: Consumer): number {
  return usedBytes + nextBytes;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
