/** Repairs the relay log of a mysqld that ran behind the gate and is down. */
import { type FileHandle, open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  BinlogCorruptError,
  HEADER_BYTES,
  RELAY_LOG_INDEX,
  readEvents,
  readHeader,
  readLogIndex,
} from '@radondb/mysql/binlog';
import { nullIfMissing, readText, syncFolder } from '@radondb/runtime/files';
import { CHECKPOINT_FILE, type Checkpoint, identityOf } from './protocol.ts';

/** Returns null if the last mysqld did not run behind the gate. */
export async function readCheckpoint(dataFolder: string): Promise<Checkpoint | null> {
  const text = await readText(join(dataFolder, CHECKPOINT_FILE));
  try {
    return text === null ? null : (JSON.parse(text) as Checkpoint);
  } catch {
    // The file was being written, so no length is known.
    return {};
  }
}

/**
 * Cuts the newest relay log at its first invalid event and syncs the rest, so that its content can
 * be counted. After a power loss, its unsynced tail can have holes and several torn events, none of
 * which was acknowledged. Older files have no such tail, because mysqld syncs a file to rotate it.
 *
 * @returns the number of bytes that were removed
 * @throws BinlogCorruptError if bytes are missing or invalid that were known to be synced (I8)
 */
export async function repairRelayLog(dataFolder: string, { synced }: Checkpoint): Promise<number> {
  const newest = (await readLogIndex(dataFolder, RELAY_LOG_INDEX)).at(-1);
  if (newest === undefined) return 0;
  await using handle = await open(newest, 'r+').catch(nullIfMissing);
  if (handle === null) return 0;
  const file = await handle.stat({ bigint: true });
  const syncedBytes = synced?.identity === identityOf(basename(newest), file) ? synced.bytes : 0;
  const valid = await readValidPart(newest);
  if (file.size < syncedBytes || (await endOfNextEvent(handle, valid)) <= syncedBytes)
    throw new BinlogCorruptError(newest, valid.bytes, `${syncedBytes} bytes had been synced`);
  // A file without any valid event is left to the ordinary scan, which reports damage.
  if (valid.bytes === 0) return 0;
  if (valid.bytes < file.size) await handle.truncate(valid.bytes);
  await writeAgain(handle, syncedBytes);
  await handle.datasync();
  await syncFolder(dataFolder);
  return Number(file.size) - valid.bytes;
}

interface ValidPart {
  readonly bytes: number;
  /** Where its last event ends in the source's binlog. */
  readonly sourcePosition: number;
}

async function readValidPart(path: string): Promise<ValidPart> {
  let valid: ValidPart = { bytes: 0, sourcePosition: 0 };
  await readEvents(path, ({ offset, size, next }) => {
    valid = { bytes: offset + size, sourcePosition: next };
    return true;
  }).catch((error: unknown) => {
    if (!(error instanceof BinlogCorruptError)) throw error;
  });
  return valid;
}

/**
 * A sync can end within an event that mysqld is still writing. The size in that event's header is
 * trusted only if it agrees with the positions in the source's binlog.
 */
async function endOfNextEvent(handle: FileHandle, valid: ValidPart): Promise<number> {
  const { buffer } = await handle.read(Buffer.alloc(HEADER_BYTES), { position: valid.bytes });
  const { size, next } = readHeader(buffer);
  const isPlausible = (valid.sourcePosition + size) % 2 ** 32 === next;
  return valid.bytes + Math.max(HEADER_BYTES, isPlausible ? size : 0);
}

/** After a failed sync, Linux marks the pages as clean, and a later sync would skip them. */
async function writeAgain(handle: FileHandle, from: number): Promise<void> {
  const buffer = Buffer.allocUnsafe(1024 ** 2);
  for (let position = from; ; ) {
    const { bytesRead } = await handle.read(buffer, { position });
    if (bytesRead === 0) return;
    position += (await handle.write(buffer, 0, bytesRead, position)).bytesWritten;
  }
}
