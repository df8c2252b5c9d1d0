/** Finds the transactions with which a primary has recorded its settings. */
import type { FileHandle } from 'node:fs/promises';
import { zstdDecompressSync } from 'node:zlib';
import type { ScannedTransaction } from '@radondb/mysql/binlog';
import { SETTINGS_TABLE } from '@radondb/mysql/server';

/** The end of the names in its table map event. */
const MARK = Buffer.from(
  `radondb\0${String.fromCharCode(SETTINGS_TABLE.length)}${SETTINGS_TABLE}\0`,
);
const ZSTD_FRAME = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);
const CHECKSUM_BYTES = 4;
/** The size of such a transaction, whether it is compressed or not. */
const [MIN_BYTES, MAX_BYTES] = [500, 16_384];

/** The result can be another transaction with the same bytes, which costs only a pause. */
export async function findRecord(
  file: FileHandle,
  transactions: readonly ScannedTransaction[],
  buffer: Buffer,
): Promise<ScannedTransaction | undefined> {
  let [from, to] = [0, 0];
  for (const transaction of transactions) {
    const { offset, end, kind } = transaction;
    if (end - offset < MIN_BYTES || end - offset > MAX_BYTES) continue;
    if (end > to) {
      from = offset;
      to = from + (await file.read(buffer, 0, buffer.length, from)).bytesRead;
    }
    const bytes = buffer.subarray(offset - from, end - from);
    if ((kind === 'payload' ? unpacked(bytes) : bytes).includes(MARK)) return transaction;
  }
  return undefined;
}

function unpacked(bytes: Buffer): Buffer {
  for (let at = bytes.indexOf(ZSTD_FRAME); at >= 0; at = bytes.indexOf(ZSTD_FRAME, at + 1)) {
    try {
      const frame = bytes.subarray(at, -CHECKSUM_BYTES);
      return zstdDecompressSync(frame, { maxOutputLength: MAX_BYTES });
    } catch {
      // The content is too large for a record, or these bytes were part of a header.
    }
  }
  return bytes;
}
