/** Finds the transactions with which a primary has recorded its settings. */
import type { FileHandle } from 'node:fs/promises';
import { type ScannedTransaction, unpackTransaction } from '@radondb/mysql/binlog';
import { SETTINGS_TABLE } from '@radondb/mysql/server';

/** The schema and the table, as a table map event names them. */
const TABLE_NAME = Buffer.from(
  `radondb\0${String.fromCharCode(SETTINGS_TABLE.length)}${SETTINGS_TABLE}\0`,
);
/** The limits for the size of such a transaction, whether it is compressed or not. */
const MIN_BYTES = 500;
const MAX_BYTES = 16_384;

/**
 * Returns the first transaction that contains the name of the settings table. If a user's row
 * contains the same bytes, the only effect is that the replay pauses to read the settings.
 */
export async function findSettingsRecord(
  file: FileHandle,
  transactions: readonly ScannedTransaction[],
  buffer: Buffer,
): Promise<ScannedTransaction | undefined> {
  let buffered = { start: 0, end: 0 };
  for (const transaction of transactions) {
    const { offset, end, kind } = transaction;
    if (end - offset < MIN_BYTES || end - offset > MAX_BYTES) continue;
    if (end > buffered.end) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, offset);
      buffered = { start: offset, end: offset + bytesRead };
    }
    const bytes = buffer.subarray(offset - buffered.start, end - buffered.start);
    const events = kind === 'payload' ? unpackTransaction(bytes, MAX_BYTES) : bytes;
    if (events?.includes(TABLE_NAME)) return transaction;
  }
  return undefined;
}
