import { type LogLine, parseLogLine } from '@radondb/local-runtime';

/** One line of a member's log. */
export interface LogEntry {
  readonly member: string;
  readonly timeMs: number;
  /** Null for a line that no logger wrote, such as a stack. */
  readonly line: LogLine | null;
  readonly text: string;
}

/** Takes a member's log as it comes, in pieces of any size. */
export class LogLines {
  readonly #member: string;
  #rest = '';
  #lastTimeMs = 0;

  constructor(member: string) {
    this.#member = member;
  }

  /** The whole lines that are complete now. */
  push(text: string): readonly LogEntry[] {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop() ?? '';
    return this.#entries(lines);
  }

  /** Drops an incomplete last line. */
  discard(): void {
    this.#rest = '';
  }

  /** What is left when nothing more comes. */
  end(): readonly LogEntry[] {
    const rest = this.#rest;
    this.#rest = '';
    return this.#entries([rest]);
  }

  #entries(lines: readonly string[]): readonly LogEntry[] {
    return lines.filter((line) => line.trim() !== '').map((text) => this.#entry(text));
  }

  #entry(text: string): LogEntry {
    const line = parseLogLine(text);
    // A line without a time belongs to the one above it.
    if (line !== null) this.#lastTimeMs = line.timeMs;
    return { member: this.#member, timeMs: this.#lastTimeMs, line, text };
  }
}
