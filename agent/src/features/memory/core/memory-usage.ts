/**
 * Decides which sessions are closed before the container runs out of memory. It acts only while the
 * memory grows, because a high level alone can be freed memory that the allocator will use again.
 */

const MIB = 1024 ** 2;
/** When a JSON aggregate is complete, mysqld converts it to a string. 8.4 can copy it first. */
const JSON_COPIES = 2.5;
/** Statements with less only handle single documents. */
const MIN_JSON_BYTES = 32 * 1024;
const PAGES_PER_HUGE_PAGE = 512;
/** A session that is this many times smaller than the largest is not the cause. */
const BYSTANDER_RATIO = 4;
/** How long smaller sessions are spared while a closed one frees its memory. */
const RELEASE_MS = 2_000;
/** Tools such as sqlc begin each statement with a comment. */
const WRITE = /^(?:\s|(?:--|#)[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(?:INSERT|REPLACE|UPDATE)\b/i;
const WRITE_STATES =
  /^(?:starting|init|(?:Opening|closing) tables|System lock|updat(?:e|ing)|query end)$/;

/** What Performance Schema counts for a client session that is not committing. */
export interface SessionMemory {
  readonly id: number;
  /** Whether it runs a statement that can collect many rows in one value. */
  readonly mayAggregate: boolean;
  readonly totalBytes: number;
  /** The nodes of JSON values. Their strings are not counted anywhere. */
  readonly jsonBytes: number;
  readonly stringBytes: number;
  /** The highest `stringBytes` of this session. */
  readonly peakStringBytes: number;
  /** The page faults of its thread so far, times the size of a normal page. 0 if unknown. */
  readonly touchedBytes: number;
}

export interface MemorySample {
  /** The memory of the container without the page cache. */
  readonly heldBytes: number;
  /** The part of it that is in transparent huge pages. */
  readonly hugeBytes: number;
  /** What MySQL counts for all sessions, and the part of the buffer pool that is filled. */
  readonly countedBytes: number;
  readonly sessions: readonly SessionMemory[];
}

interface JsonStrings {
  /** What the JSON values of a session hold beyond `jsonBytes`. */
  readonly uncountedBytes: number;
  /** What they can have taken before the first sample of its thread. */
  readonly unseenBytes: number;
}

export interface Consumer extends SessionMemory, JsonStrings {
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
  #last = { countedBytes: 0, hugeBytes: 0 };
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
    // A plain write soon stops growing by itself, so it may use a part of the reserve.
    const isGrowing = ({ id, usedBytes, mayAggregate }: Consumer): boolean =>
      this.#endedAtMs.has(id) ||
      (mayAggregate && usedBytes - (before.get(id)?.usedBytes ?? 0) >= MIB);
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

  /**
   * Divides the growth that MySQL does not count among the sessions that add JSON nodes. None gets
   * more than the pages that its own thread has touched.
   */
  #record({ heldBytes, hugeBytes, countedBytes, sessions }: MemorySample): Consumer[] {
    const counted = Math.max(0, countedBytes - this.#last.countedBytes);
    const growth = Math.max(0, heldBytes - this.#lowBytes - counted);
    const continued = ({ id, jsonBytes }: SessionMemory): Consumer | undefined => {
      const before = this.#known.get(id);
      const isSameValue = before && jsonBytes >= Math.max(MIN_JSON_BYTES, before.jsonBytes);
      return isSameValue && before.touchedBytes > 0 ? before : undefined;
    };
    const touched = (session: SessionMemory): number => {
      const before = continued(session) ?? session;
      return session.jsonBytes > before.jsonBytes
        ? Math.max(0, session.touchedBytes - before.touchedBytes)
        : 0;
    };
    const mostScale = hugeBytes > this.#last.hugeBytes ? PAGES_PER_HUGE_PAGE : 1;
    const scale = Math.min(mostScale, growth / Math.max(1, sum(sessions.map(touched))));
    const consumers = sessions.map((session) => {
      const before = continued(session);
      if (before === undefined)
        return consumerOf(session, { uncountedBytes: 0, unseenBytes: growth }, true);
      const added = touched(session) * scale;
      // The growth before its first sample counts only as far as it goes on to take as much.
      const unseen = Math.min(before.unseenBytes, added);
      const json = {
        uncountedBytes: before.uncountedBytes + added + unseen,
        unseenBytes: before.unseenBytes - unseen,
      };
      return consumerOf(session, json, session.jsonBytes > before.jsonBytes);
    });
    this.#lowBytes = heldBytes;
    this.#last = { countedBytes, hugeBytes };
    this.#known = new Map(consumers.map((it) => [it.id, it]));
    for (const id of this.#endedAtMs.keys()) if (!this.#known.has(id)) this.#endedAtMs.delete(id);
    return consumers;
  }
}

function consumerOf(session: SessionMemory, json: JsonStrings, addsJson: boolean): Consumer {
  const { mayAggregate, totalBytes, jsonBytes, stringBytes, peakStringBytes } = session;
  // A string is copied whenever it outgrows its buffer. At the peak, both buffers are counted.
  const copyBytes = stringBytes < 0.99 * peakStringBytes ? stringBytes : 0;
  // JSON that is already being converted needs room only for that string.
  const valueBytes = jsonBytes + json.uncountedBytes;
  const isConverting = !addsJson && stringBytes > valueBytes / 8;
  const nextBytes = Math.max(copyBytes, isConverting ? 0 : valueBytes * JSON_COPIES);
  return {
    ...session,
    ...json,
    usedBytes: Math.round(totalBytes + json.uncountedBytes),
    nextBytes: mayAggregate && nextBytes >= MIB ? nextBytes : 0,
  };
}

/**
 * A write handles single values unless it runs a query. Only the state of its thread shows that,
 * because a view, a function or a trigger can hide one.
 */
export function isPlainWrite(statement: string, state: string): boolean {
  return WRITE.test(statement) && WRITE_STATES.test(state);
}

function peakOf({ usedBytes, nextBytes }: Consumer): number {
  return usedBytes + nextBytes;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
