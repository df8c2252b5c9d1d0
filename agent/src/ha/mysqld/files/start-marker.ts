import { readFile } from 'node:fs/promises';
import { readText, writeJsonDurably } from '@radondb/runtime/files';

const UNKNOWN = 'unknown';

/** The state of the files before the first attempt to start. */
export interface RecoveryBegin {
  /** Where the log of that start begins. */
  readonly logFrom: number;
  /** The last binlog file. */
  readonly binlog: string | null;
  /** The newest transactions in the relay logs, as a GTID set; null: they could not be read. */
  readonly relayed: string | null;
  /** A reboot interrupted a start, so the error log may lack what its recovery reported. */
  readonly mayHaveLostLog?: boolean;
}

type Stored = Readonly<Record<string, unknown>>;

/**
 * Durably counts the starts that did not finish. An interrupted crash recovery may have committed
 * prepared transactions without their GTIDs, which a rewind cannot undo (rewind.md, trap 1).
 */
export class StartMarker {
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
  }

  /** Returns the state before the first unfinished start, whose effects are still unchecked. */
  async beforeStart(begin: RecoveryBegin): Promise<RecoveryBegin> {
    const stored = await this.#read();
    const unfinished = unfinishedIn(stored);
    const began = {
      ...begin,
      ...(stored !== null && unfinished > 0 ? await beginOf(stored) : null),
    };
    await writeJsonDurably(this.#file, {
      unfinishedStarts: unfinished + 1,
      bootId: await bootId(),
      at: new Date().toISOString(),
      ...began,
    });
    return began;
  }

  /** The server is up: recovery is over, and what it committed shows in gtid_executed. */
  async afterStart(): Promise<void> {
    await writeJsonDurably(this.#file, {
      unfinishedStarts: 0,
      bootId: await bootId(),
      at: new Date().toISOString(),
    });
  }

  /** The facts for a rewind decision, or null if the record is missing or unreadable. */
  async starts(): Promise<{ readonly unfinished: number } | null> {
    const unfinished = (await this.#read().catch(() => null))?.['unfinishedStarts'];
    return isCount(unfinished) ? { unfinished } : null;
  }

  async unfinishedStarts(): Promise<number> {
    return unfinishedIn(await this.#read());
  }

  /** Returns null if there is no record, and no fields if it is damaged. */
  async #read(): Promise<Stored | null> {
    const text = await readText(this.#file);
    try {
      return text === null ? null : { ...(JSON.parse(text) as Stored) };
    } catch {
      return {};
    }
  }
}

function unfinishedIn(stored: Stored | null): number {
  if (stored === null) return 0;
  // If the record is damaged, it is safest to assume an unfinished start.
  return isCount(stored['unfinishedStarts']) ? stored['unfinishedStarts'] : 1;
}

async function beginOf(stored: Stored): Promise<Partial<RecoveryBegin>> {
  const { logFrom, binlog, relayed } = stored;
  const now = await bootId();
  const mayHaveLostLog =
    stored['mayHaveLostLog'] === true || now === UNKNOWN || stored['bootId'] !== now;
  if (!isCount(logFrom) || binlog === undefined) return { mayHaveLostLog };
  return {
    mayHaveLostLog,
    logFrom,
    binlog: typeof binlog === 'string' ? binlog : null,
    // Older records lack this field.
    ...(relayed !== undefined && { relayed: typeof relayed === 'string' ? relayed : null }),
  };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}

async function bootId(): Promise<string> {
  return await readFile('/proc/sys/kernel/random/boot_id', 'utf8').then(
    (content) => content.trim(),
    () => UNKNOWN,
  );
}
