/** Follows a log file across rotations, replacements and restarts of the reader. */
import type { Stats } from 'node:fs';
import { type FileHandle, open, readFile, stat, writeFile } from 'node:fs/promises';
import { nullIfMissing } from '@radondb/runtime/files';
import { type Line, LineSplitter } from './line-splitter.ts';
import type { LogFiles } from './log-files.ts';

const CHUNK_BYTES = 64 * 1024;
/** Without a saved position, reading starts this far before the end of the file. */
const FIRST_BYTES = 1024 ** 2;

export interface Chunk {
  readonly lines: readonly Line[];
  /** When the file was last written to; Unix milliseconds. */
  readonly writtenAtMs: number;
}

interface OpenFile {
  readonly handle: FileHandle;
  readonly inode: number;
  readonly splitter: LineSplitter;
  offset: number;
  /** Reading began in the middle of a line. */
  isInLine: boolean;
  isUnread: boolean;
  /** The size at the last call of `mark`. */
  marked: number;
}

export class FileTail {
  readonly #files: LogFiles;
  readonly #onPreviousRead: () => Promise<void>;
  readonly #buffer = Buffer.alloc(CHUNK_BYTES);
  #file: OpenFile | null = null;
  #saved = '';
  readonly #keepsWhole: ((start: string) => boolean) | undefined;

  /**
   * @param onPreviousRead called whenever the reader has no more use for the previous file
   * @param keepsWhole selects long lines to keep. With it, a file without a saved position is read
   *   from its start, and `read` stops at the last `mark`.
   */
  constructor(
    files: LogFiles,
    onPreviousRead: () => Promise<void> = async () => {},
    keepsWhole?: (start: string) => boolean,
  ) {
    this.#keepsWhole = keepsWhole;
    this.#files = files;
    this.#onPreviousRead = onPreviousRead;
  }

  /** Lets `read` return what has been written so far. @returns the number of unread bytes */
  async mark(): Promise<number> {
    const file = this.#file ?? (await this.#resume());
    if (file === null) return 0;
    file.marked = (await file.handle.stat()).size;
    const current = await statIfExists(this.#files.current);
    return file.marked - file.offset + (current?.ino === file.inode ? 0 : (current?.size ?? 0));
  }

  /** The next lines; null at the end of the log, or if it does not exist. */
  async read(): Promise<Chunk | null> {
    const file = this.#file ?? (await this.#resume());
    if (file === null) return null;
    // Checked first: once a new file has content, nothing more is written to the old one.
    const current = await statIfExists(this.#files.current);
    const isCurrent = current?.ino === file.inode;
    if (isCurrent && current.size === file.offset) return null;
    if (isCurrent && current.size < file.offset) return await this.#afterTruncation(file);
    let { bytesRead } = await file.handle.read(this.#buffer, 0, CHUNK_BYTES, file.offset);
    if (bytesRead > 0) {
      if (this.#keepsWhole) bytesRead = Math.min(bytesRead, file.marked - file.offset);
      if (bytesRead <= 0) return null;
      file.offset += bytesRead;
      if (isCurrent && file.isUnread) await this.#onPreviousRead();
      file.isUnread = false;
      const lines = file.splitter.push(this.#buffer.subarray(0, bytesRead));
      const skipped = file.isInLine && lines.length > 0 ? 1 : 0;
      file.isInLine &&= lines.length === 0;
      return { lines: lines.slice(skipped), writtenAtMs: (await file.handle.stat()).mtimeMs };
    }
    if (current === null || current.size === 0) return null;
    if (!(await this.#open(this.#files.current, 0))) return null;
    return await this.read();
  }

  /** A full disk only means that some lines are repeated after a restart. */
  async savePosition(): Promise<void> {
    const { position } = this.#files;
    if (this.#file === null || position === undefined || this.#file.isInLine) return;
    const text = `${this.#file.inode} ${lineStart(this.#file)}\n`;
    if (text !== this.#saved) await writeFile(position, text).catch(() => {});
    this.#saved = text;
  }

  async close(): Promise<void> {
    await this.savePosition();
    await this.#file?.handle.close();
    this.#file = null;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  /** The error log is copied before it is truncated, so its last lines are in the copy. */
  async #afterTruncation(file: OpenFile): Promise<Chunk | null> {
    const { current, previous } = this.#files;
    const from = lineStart(file);
    const hasRest = ((await statIfExists(previous))?.size ?? 0) > from;
    const isOpen = hasRest ? await this.#open(previous, from) : await this.#open(current, 0);
    return isOpen ? await this.read() : null;
  }

  async #resume(): Promise<OpenFile | null> {
    const { current, previous, position } = this.#files;
    const saved = position === undefined ? '' : await readFile(position, 'utf8').catch(() => '');
    const [, inode, offset] = /^(\d+) (\d+)\n$/.exec(saved) ?? [];
    const [now, before] = [await statIfExists(current), await statIfExists(previous)];
    if (now === null) return null;
    const isKnown = now.ino === Number(inode);
    const isInPrevious = before?.ino === Number(inode);
    if (before !== null && (isInPrevious || (this.#keepsWhole && !isKnown))) {
      await this.#open(previous, isInPrevious ? Math.min(Number(offset), before.size) : 0);
      return this.#file;
    }
    const first = this.#keepsWhole ? 0 : Math.max(0, now.size - FIRST_BYTES);
    const from = isKnown ? Math.min(Number(offset), now.size) : first;
    await this.#open(current, from, !isKnown && from > 0);
    return this.#file;
  }

  async #open(path: string, offset: number, isInLine = false): Promise<boolean> {
    await using onFailure = new AsyncDisposableStack();
    const handle = onFailure.use(await open(path, 'r').catch(nullIfMissing));
    if (handle === null) return false;
    const { ino: inode } = await handle.stat();
    await this.#file?.handle.close();
    onFailure.move();
    const splitter = new LineSplitter(this.#keepsWhole);
    this.#file = { handle, inode, offset, isInLine, isUnread: true, marked: 0, splitter };
    return true;
  }
}

function lineStart({ offset, splitter }: OpenFile): number {
  return offset - splitter.pendingBytes;
}

export async function statIfExists(path: string): Promise<Stats | null> {
  return await stat(path).catch(nullIfMissing);
}
