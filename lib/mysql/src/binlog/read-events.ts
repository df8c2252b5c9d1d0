import { open } from 'node:fs/promises';
import { BinlogEventReader, type FileEnd } from './event-reader.ts';
import type { BinlogEvent } from './event-types.ts';

const CHUNK_BYTES = 1024 * 1024;

/** Reads a file's events in chunks. If `visit` returns false, it stops and returns null. */
export async function readEvents(
  file: string,
  visit: (event: BinlogEvent) => boolean,
  chunkBytes: number = CHUNK_BYTES,
): Promise<FileEnd | null> {
  await using handle = await open(file, 'r');
  const reader = new BinlogEventReader(file);
  const buffer = Buffer.allocUnsafe(chunkBytes);
  for (;;) {
    const { bytesRead } = await handle.read(buffer, 0, chunkBytes, null);
    if (bytesRead === 0) return reader.end();
    for (const event of reader.push(buffer.subarray(0, bytesRead))) {
      if (!visit(event)) return null;
    }
  }
}
