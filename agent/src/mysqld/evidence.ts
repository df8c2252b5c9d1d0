import { constants, copyFile, type FileHandle, mkdir, open, readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { type GtidSet, intersectGtids, isEmptyGtids } from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  EVENT_TYPE,
  RELAY_LOG_INDEX,
  readEvents,
  readLogIndex,
  scanLogFile,
  TransactionTracker,
} from '@radondb/mysql/binlog';
import {
  readJson,
  removeDurably,
  syncFolder,
  syncTree,
  writeJsonDurably,
} from '@radondb/runtime/files';
import type { MysqldLayout } from './layout.ts';

const COPY_BYTES = 1024 * 1024;
const MANIFEST = 'manifest.json';

interface Evidence {
  readonly content: GtidSet;
  readonly reason: string;
  readonly epoch: number;
  readonly only?: 'binlog' | 'relay-log';
}

interface SavedFile {
  readonly file: string;
  readonly bytes: number;
  readonly gtids: string;
}

/**
 * Copies every binlog and relay log that holds one of `content` into a folder of its own, with a manifest that says what and why.
 * Copies share blocks where the file system can.
 */
export async function saveEvidence(
  layout: MysqldLayout,
  evidence: Evidence,
  signal?: AbortSignal,
): Promise<string> {
  return await saveOnce(layout, evidence, async (folder) => {
    const files: SavedFile[] = [];
    for (const [kind, index] of [
      ['binlog', BINLOG_INDEX],
      ['relay-log', RELAY_LOG_INDEX],
    ] as const) {
      if (evidence.only !== undefined && evidence.only !== kind) continue;
      for (const file of await readLogIndex(layout.data, index)) {
        // All of them may take an hour, and a promise waits for this.
        signal?.throwIfAborted();
        // Without a file there is nothing to save; a purged relay log is not evidence.
        if (!(await stat(file).catch(() => null))?.isFile()) continue;
        const { own, size } = await scanLogFile(file, new TransactionTracker(kind));
        const found = intersectGtids(own, evidence.content);
        if (isEmptyGtids(found)) continue;
        await copyFile(file, path.join(folder, path.basename(file)), constants.COPYFILE_FICLONE);
        files.push({ file: path.basename(file), bytes: size, gtids: found.toString() });
      }
    }
    return files;
  });
}

/**
 * Copies the end of a binlog file from `offset` on, behind the file's own head, so that mysqlbinlog reads it; whatever the size of the rest.
 */
export async function saveTail(
  layout: MysqldLayout,
  { file, offset, ...evidence }: Evidence & { readonly file: string; readonly offset: number },
): Promise<string> {
  return await saveOnce(layout, evidence, async (folder) => {
    const name = `${path.basename(file)}.tail`;
    const source = await open(file, 'r');
    const target = await open(path.join(folder, name), 'wx', 0o640);
    let bytes = 0;
    try {
      for await (const part of headAndTail(source, offset, await headBytes(file))) {
        await target.writeFile(part);
        bytes += part.length;
      }
    } finally {
      await target.close();
      await source.close();
    }
    const gtids = evidence.content.toString();
    return [{ file: name, bytes, gtids, cutFrom: path.basename(file), offset }];
  });
}

async function* headAndTail(
  source: FileHandle,
  offset: number,
  headEnd: number,
): AsyncGenerator<Buffer> {
  for (const [from, to] of [
    [0, headEnd],
    [offset, Number.POSITIVE_INFINITY],
  ] as const) {
    for (let at = from; at < to; ) {
      const buffer = Buffer.alloc(Math.min(COPY_BYTES, to - at));
      const { bytesRead } = await source.read(buffer, 0, buffer.length, at);
      if (bytesRead === 0) break;
      at += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
}

/** Where the format description and Previous_gtids of a binlog file end. */
async function headBytes(file: string): Promise<number> {
  let end = 0;
  await readEvents(file, (event) => {
    const isHead =
      event.type === EVENT_TYPE.FORMAT_DESCRIPTION || event.type === EVENT_TYPE.PREVIOUS_GTIDS;
    if (isHead) end = event.offset + event.size;
    return isHead;
  });
  return end;
}

/**
 * A clone or rewind that fails is tried again every few seconds, on the volume that holds raft's log as well: the same content is saved once, and
 * a copy that fails leaves nothing. Whatever the epoch: void numbers are never handed out again (I11), so the same GTIDs are the same writes.
 */
async function saveOnce(
  layout: MysqldLayout,
  { content, reason, epoch }: Evidence,
  copyTo: (folder: string) => Promise<readonly SavedFile[]>,
): Promise<string> {
  const before = await savedBefore(layout, content);
  if (before !== null) return before;
  const savedAt = new Date().toISOString();
  const folder = path.join(layout.evidence, `epoch-${epoch}-${savedAt.replaceAll(/[:.]/gu, '-')}`);
  await mkdir(folder, { recursive: true, mode: 0o750 });
  try {
    const files = await copyTo(folder);
    await syncTree(folder);
    // Last: a folder with a manifest is complete.
    await writeJsonDurably(path.join(folder, MANIFEST), {
      ...{ savedAt, reason, epoch, content: content.toString(), files },
      readWith: 'mysqlbinlog --verbose FILE, after kubectl cp if the image has no mysqlbinlog',
    });
    await syncFolder(layout.evidence);
  } catch (error) {
    await removeDurably(folder);
    throw error;
  }
  return folder;
}

async function savedBefore(layout: MysqldLayout, content: GtidSet): Promise<string | null> {
  for (const name of await readdir(layout.evidence)) {
    const folder = path.join(layout.evidence, name);
    // Others keep evidence here too; what cannot be read is not counted on.
    const manifest = await readJson(path.join(folder, MANIFEST)).catch(() => null);
    if (typeof manifest !== 'object' || manifest === null || !('content' in manifest)) continue;
    if (manifest.content === content.toString()) return folder;
  }
  return null;
}
