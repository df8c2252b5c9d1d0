/** Finds the loss of a synced relay log that is not, or no longer, the newest one on the disk. */
import { open } from 'node:fs/promises';
import { basename, extname } from 'node:path';
import { BinlogCorruptError } from '@radondb/mysql/binlog';
import { exists, nullIfMissing } from '@radondb/runtime/files';
import { type Checkpoint, HEAD_BYTES, identityOf } from './protocol.ts';

/** A reset and the next start of the receiver create this many files. */
const FILES_AFTER_RESET = 2;

type SyncedFile = NonNullable<Checkpoint['synced']>;

/** @param files the paths in the index @throws BinlogCorruptError */
export async function requireSyncedFile(
  synced: SyncedFile,
  files: readonly string[],
): Promise<void> {
  if (await isLost(synced, files))
    throw new BinlogCorruptError(parse(synced).name, 0, `${synced.bytes} bytes had been synced`);
}

async function isLost(synced: SyncedFile, files: readonly string[]): Promise<boolean> {
  const wanted = parse(synced);
  const listed = files.find((it) => basename(it) === wanted.name);
  const found = await inspect(listed ?? files.at(-1));
  // mysqld deletes the oldest file first, and changes the index last.
  if (found === null) return files[0] !== undefined && (await exists(files[0]));
  if (found.identity === synced.identity) return found.bytes < synced.bytes;
  const other = parse(found);
  if (other.number > wanted.number) return false;
  // After a reset, the numbers start again, with files that were created later.
  if (other.createdAt === wanted.createdAt) return other.number > FILES_AFTER_RESET;
  return other.createdAt < wanted.createdAt;
}

async function inspect(path: string | undefined): Promise<SyncedFile | null> {
  if (path === undefined) return null;
  await using handle = await open(path).catch(nullIfMissing);
  if (handle === null) return null;
  const { buffer } = await handle.read(Buffer.alloc(HEAD_BYTES), { position: 0 });
  return { identity: identityOf(basename(path), buffer), bytes: (await handle.stat()).size };
}

function parse({ identity }: SyncedFile): { name: string; number: number; createdAt: number } {
  const [name = '', hex = ''] = identity.split(' ');
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(hex, 'hex');
  return { name, number: Number(extname(name).slice(1)), createdAt: head.readUInt32LE(4) };
}
