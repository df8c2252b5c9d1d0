/**
 * A data directory as one tar stream, of which any range of bytes can be packed or unpacked alone.
 * The file list says where the content of each file is, so unpacking reads no tar header.
 */
import { mkdir, open, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileList } from '@radondb/api/backup';
import { nullIfMissing, syncFolder } from '@radondb/runtime/files';
import type { Chunks } from '../store/store.ts';
import { type DataEntry, rangesWithData, writeAt } from './data-archive.ts';

const BLOCK_BYTES = 512;
const READ_BYTES = 512 * 1024;
/** A larger size does not fit the eleven octal digits of a header. The pax header has it. */
const MAX_OCTAL = 8 ** 11 - 1;

type Entry = FileList['entries'][number];

/** `to` is the first byte after the range. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** @param modifiedAt the Unix time in seconds that every entry gets */
export function layOut(data: readonly DataEntry[], modifiedAt: number): FileList {
  let end = 0;
  const entries = data.map(({ path, isFolder, bytes, diskBytes }) => {
    const entry = { path, isFolder, isSparse: diskBytes < bytes, bytes, offset: 0 };
    entry.offset = end + 2 * BLOCK_BYTES + padded(paxOf(entry).length);
    end = entry.offset + padded(bytes);
    return entry;
  });
  return { bytes: end + 2 * BLOCK_BYTES, modifiedAt, entries };
}

export async function* packRange(folder: string, list: FileList, { from, to }: ByteRange): Chunks {
  let position = from;
  for (const entry of list.entries) {
    const { offset, bytes, path } = entry;
    if (offset + bytes <= from) continue;
    const headers = headersOf(entry, list.modifiedAt);
    const start = offset - headers.length;
    if (start >= to) break;
    if (position < offset) {
      const padding = Buffer.alloc(Math.max(0, start - position));
      yield Buffer.concat([padding, headers.subarray(Math.max(0, position - start), to - start)]);
      position = Math.min(offset, to);
    }
    const end = Math.min(offset + bytes, to);
    if (position < end) yield* readRange(join(folder, path), position - offset, end - offset);
    position = end;
  }
  if (position < to) yield Buffer.alloc(to - position);
}

async function* readRange(path: string, from: number, to: number): Chunks {
  await using file = await open(path, 'r');
  for (let position = from; position < to;) {
    const buffer = Buffer.allocUnsafe(Math.min(READ_BYTES, to - position));
    const { bytesRead } = await file.read(buffer, 0, buffer.length, position);
    if (bytesRead === 0) throw new Error(`${path} has become shorter during the backup`);
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Fills an empty folder with the folders, and with files of the final size that use no space yet. */
export async function createEntries(folder: string, { entries }: FileList): Promise<void> {
  for (const { path, isFolder, bytes } of entries) {
    if (isFolder) await mkdir(join(folder, path), { mode: 0o750 });
    else {
      await using file = await open(join(folder, path), 'wx', 0o640);
      await file.truncate(bytes);
    }
  }
  for (const { path, isFolder } of entries) if (isFolder) await syncFolder(join(folder, path));
  await syncFolder(folder);
}

/** False if the folder has lost some of what `createEntries` made. */
export async function hasEntries(folder: string, { entries }: FileList): Promise<boolean> {
  for (const { path, isFolder, bytes } of entries) {
    const found = await stat(join(folder, path)).catch(nullIfMissing);
    if (found === null || (!isFolder && found.size !== bytes)) return false;
  }
  return true;
}

/**
 * Writes a range into the files of `createEntries`, syncs them, and reads `tar` to its end.
 * @returns whether `tar` had the length of the range
 */
export async function unpackRange(
  tar: Chunks,
  folder: string,
  { entries }: FileList,
  { from, to }: ByteRange,
): Promise<boolean> {
  const source = tar[Symbol.asyncIterator]();
  let position = from;
  let rest: Uint8Array = new Uint8Array();
  /** The bytes up to `end`, or to the end of the stream, each with its position. */
  async function* upTo(end: number): AsyncIterable<readonly [Uint8Array, number]> {
    while (position < end) {
      if (rest.length === 0) {
        const step = await source.next();
        if (step.done === true) return;
        rest = step.value;
      }
      const chunk = rest.subarray(0, end - position);
      rest = rest.subarray(chunk.length);
      position += chunk.length;
      yield [chunk, position - chunk.length];
    }
  }
  try {
    for (const { path, isSparse, bytes, offset } of entries) {
      if (offset >= to) break;
      if (bytes === 0 || offset + bytes <= from) continue;
      for await (const _header of upTo(offset));
      await using file = await open(join(folder, path), 'r+');
      for await (const [chunk, at] of upTo(Math.min(offset + bytes, to))) {
        const start = at - offset;
        if (!isSparse) await writeAt(file, chunk, start);
        else {
          // An attempt that was killed before it checked its digest may have filled a hole.
          const { buffer: present } = await file.read(Buffer.alloc(chunk.length), 0, null, start);
          for (const [first, end] of rangesWithData(chunk, start, present))
            await writeAt(file, chunk.subarray(first, end), start + first);
        }
      }
      await file.datasync();
    }
    for await (const _padding of upTo(Infinity));
    return position === to;
  } finally {
    await source.return?.();
  }
}

/** A pax header, which has no limits for the path and the size, and then a ustar header. */
function headersOf(entry: Entry, modifiedAt: number): Buffer {
  const pax = paxOf(entry);
  const { path, isFolder, bytes } = entry;
  return Buffer.concat([
    ustar('PaxHeader', 'x', pax.length, modifiedAt),
    Buffer.concat([pax], padded(pax.length)),
    ustar(path, isFolder ? '5' : '0', bytes > MAX_OCTAL ? 0 : bytes, modifiedAt),
  ]);
}

function paxOf({ path, bytes, isSparse }: Entry): Buffer {
  const fields = [`path=${path}`, `size=${bytes}`, ...(isSparse ? ['comment=sparse'] : [])];
  const records = fields.map((field) => {
    // The length at the start of a record includes its own digits.
    const rest = Buffer.byteLength(` ${field}\n`);
    return `${rest + String(rest + String(rest).length).length} ${field}\n`;
  });
  return Buffer.from(records.join(''));
}

function ustar(name: string, type: string, bytes: number, modifiedAt: number): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, at: number, digits: number): number =>
    block.write(`${value.toString(8).padStart(digits, '0')}\0`, at);
  block.write(name, 0, 100);
  octal(type === '5' ? 0o750 : 0o640, 100, 7);
  // The owner and the group.
  octal(0, 108, 7);
  octal(0, 116, 7);
  octal(bytes, 124, 11);
  octal(modifiedAt, 136, 11);
  // The checksum counts its own field as spaces.
  block.write(`        ${type}`, 148);
  block.write('ustar\u000000', 257);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  octal(checksum, 148, 6);
  return block;
}

function padded(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}
