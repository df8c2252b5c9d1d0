/**
 * The files of the load history, format 1. Each line is a CRC-32 and a JSON value: an entry, or the
 * text of a statement that later entries of the same file refer to by number. A damaged line is
 * skipped. See docs/design/history.md.
 */
import { crc32 } from 'node:zlib';
import {
  type HistoryEntry,
  isPeriod,
  type Statement,
  statementOf,
  UNKNOWN_STATEMENT,
} from '@radondb/api/history';

/** The samples that are not yet summed up. */
export const RECENT_HISTORY_FILE = 'v1-recent.log';

/** A file has the entries of at most one hour from this time. It is compressed when it is full. */
export function historyFileName(fromMs: number): string {
  return `v1-${fromMs}.log`;
}

/** Encodes the entries of one file. */
export class HistoryEncoder {
  readonly #numbers = new Map<string, number>();
  #next = 0;

  encode(entry: HistoryEntry): string {
    let texts = '';
    const json = JSON.stringify(entry, (field, value: unknown) => {
      if (field !== 'statement') return value;
      const { key, schema, text } = value as Statement;
      if (!this.#numbers.has(key)) {
        this.#numbers.set(key, this.#next);
        texts += lineOf(JSON.stringify([this.#next++, schema, text]));
      }
      return this.#numbers.get(key);
    });
    return texts + lineOf(json);
  }

  /** After a failed write, the texts have to be written again. */
  forget(): void {
    this.#numbers.clear();
  }
}

export function decodeHistory(content: string): {
  readonly entries: readonly HistoryEntry[];
  readonly isDamaged: boolean;
} {
  const statements = new Map<unknown, Statement>();
  const entries: HistoryEntry[] = [];
  let isDamaged = false;
  // The text after the last newline may still be being written.
  for (const line of content.split('\n').slice(0, -1)) {
    const json = line.slice(9);
    if (json === '' || Number.parseInt(line.slice(0, 8), 16) !== crc32(json)) {
      isDamaged ||= line !== '';
      continue;
    }
    const value = JSON.parse(json) as HistoryEntry | [number, string, string];
    if (Array.isArray(value)) {
      statements.set(value[0], statementOf(value[1], value[2]));
      continue;
    }
    const users = isPeriod(value) ? [...value.statements, ...value.blockers] : [];
    for (const user of users as { statement: Statement }[])
      user.statement = statements.get(user.statement) ?? UNKNOWN_STATEMENT;
    entries.push(value);
  }
  return { entries, isDamaged };
}

function lineOf(json: string): string {
  return `${crc32(json).toString(16).padStart(8, '0')} ${json}\n`;
}
