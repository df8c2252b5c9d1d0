/** Repairs the relay log of a mysqld that ran behind the gate and is down. */
import { type FileHandle, open, writeFile } from 'node:fs/promises';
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
import {
  CHECKPOINT_FILE,
  type Checkpoint,
  checkpointText,
  HEAD_BYTES,
  identityOf,
} from './protocol.ts';
import { requireSyncedFile } from './synced-file.ts';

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

async function writeCheckpoint(dataFolder: string, checkpoint: Checkpoint): Promise<void> {
  await writeFile(join(dataFolder, CHECKPOINT_FILE), checkpointText(checkpoint), {
    flag: 'r+',
    flush: true,
  });
}

/** Records that the relay log has no unsynced tail, so that later damage is reported and never cut. */
export async function markComplete(dataFolder: string): Promise<void> {
  const checkpoint = await readCheckpoint(dataFolder);
  if (checkpoint !== null && !checkpoint.isComplete)
    await writeCheckpoint(dataFolder, { route: checkpoint.route, isComplete: true });
}

/**
 * Cuts the newest relay log at its first invalid event and syncs the rest, so that its content can
 * be counted. After a power loss, its unsynced tail can have holes and several torn events, none of
 * which was acknowledged. Older files have no such tail, because mysqld syncs a file to rotate it.
 *
 * @returns the number of bytes that were removed
 * @throws BinlogCorruptError if bytes are missing or invalid that were known to be synced (I8)
 */
export async function repairRelayLog(dataFolder: string): Promise<number> {
  const checkpoint = await readCheckpoint(dataFolder);
  if (checkpoint === null || checkpoint.isComplete) return 0;
  const files = await readLogIndex(dataFolder, RELAY_LOG_INDEX);
  if (checkpoint.synced !== undefined) await requireSyncedFile(checkpoint.synced, files);
  const newest = files.at(-1);
  if (newest === undefined) return 0;
  await using handle = await open(newest, 'r+').catch(nullIfMissing);
  if (handle === null) return 0;
  const file = await handle.stat();
  const { buffer: head } = await handle.read(Buffer.alloc(HEAD_BYTES), { position: 0 });
  const identity = identityOf(basename(newest), head);
  const syncedBytes = checkpoint.synced?.identity === identity ? checkpoint.synced.bytes : 0;
  const valid = await readValidPart(newest);
  if ((await endOfNextEvent(handle, valid)) <= syncedBytes)
    throw new BinlogCorruptError(newest, valid.bytes, `${syncedBytes} bytes had been synced`);
  // A file without any valid event is left to the ordinary scan, which reports damage.
  if (valid.bytes === 0) return 0;
  // If this repair is interrupted, the next one must not take the cut for a loss.
  if (valid.bytes < syncedBytes)
    await writeCheckpoint(dataFolder, { ...checkpoint, synced: { identity, bytes: valid.bytes } });
  if (valid.bytes < file.size) await handle.truncate(valid.bytes);
  await writeAgain(handle, syncedBytes);
  await handle.datasync();
  await syncFolder(dataFolder);
  return file.size - valid.bytes;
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
  for (let position = from; ;) {
    const { bytesRead } = await handle.read(buffer, { position });
    if (bytesRead === 0) return;
    position += (await handle.write(buffer, 0, bytesRead, position)).bytesWritten;
  }
}
