import { open } from 'node:fs/promises';
import { escapeControls } from '@radondb/api/logs';
import type { Colour, Terminal } from '../terminal.ts';
import { type LogEntry, LogLines } from './log-lines.ts';

/** So much of an old log is read at first. */
const MAX_BYTES = 4 * 1024 * 1024;

/** A member's log, read on from where it was left. */
export class LogFile {
  readonly #lines: LogLines;
  readonly #path: string;
  readonly #firstBytes: number;
  #offset: number | null = null;
  #inode = 0;

  constructor(member: string, path: string, firstBytes: number = MAX_BYTES) {
    this.#firstBytes = firstBytes;
    this.#lines = new LogLines(member);
    this.#path = path;
  }

  /** The whole lines that are there since the last call; empty when the file is not there. */
  async readNew(): Promise<readonly LogEntry[]> {
    await using file = await open(this.#path, 'r').catch(() => null);
    if (file === null) return [];
    const { size, ino } = await file.stat();
    // The log file was rotated or truncated.
    if (ino !== this.#inode || size < (this.#offset ?? 0)) this.#restart(ino, size);
    const from = this.#offset ?? 0;
    const buffer = Buffer.alloc(Math.max(0, size - from));
    const { bytesRead } = await file.read(buffer, 0, buffer.length, from);
    this.#offset = from + bytesRead;
    return this.#lines.push(buffer.toString('utf8', 0, bytesRead));
  }

  #restart(inode: number, size: number): void {
    this.#offset = this.#offset === null ? Math.max(0, size - this.#firstBytes) : 0;
    this.#inode = inode;
    this.#lines.discard();
  }
}

const COLOURS: Readonly<Record<string, Colour>> = Object.freeze({
  warn: 'yellow',
  error: 'red',
  fatal: 'red',
});

export function renderEntry(entry: LogEntry, terminal: Terminal): string {
  const { member, line, text } = entry;
  if (line === null) return `${' '.repeat(24)} ${member} ${escapeControls(text)}`;
  const time = terminal.paint('dim', new Date(line.timeMs).toISOString());
  const colour = COLOURS[line.level];
  const level = line.level.padEnd(5);
  const words = colour === undefined ? level : terminal.paint(colour, level);
  const fields = line.fields === '' ? '' : ` ${terminal.paint('dim', escapeControls(line.fields))}`;
  // Indented, so that no line of a message can pass for a record.
  const message = line.message.split('\n').map(escapeControls).join('\n    ');
  return `${time} ${member} ${words} ${message}${fields}`;
}
