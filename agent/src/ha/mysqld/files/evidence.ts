import { constants, copyFile, mkdir, open, readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { intersectGtids, isEmptyGtids, subtractGtids } from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  EVENT_TYPE,
  RELAY_LOG_INDEX,
  readEvents,
  readLogIndex,
  readRange,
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
import type { EvidenceRequest } from '../../ports.ts';
import type { MysqldLayout } from '../layout.ts';

export const MANIFEST = 'manifest.json';
const LOGS = [
  { kind: 'relay-log', index: RELAY_LOG_INDEX },
  { kind: 'binlog', index: BINLOG_INDEX },
] as const;

interface Evidence extends Omit<EvidenceRequest, 'signal'> {
  readonly only?: 'binlog' | 'relay-log';
}

/** The fields of a manifest that decide whether another copy is needed. */
interface Identity {
  readonly content: string;
  readonly source: 'binlog' | 'relay-log' | 'all' | 'tail';
  readonly reason: string;
  readonly unacknowledged: boolean;
}

interface SavedFile {
  readonly file: string;
  readonly bytes: number;
  readonly gtids: string;
}

/** Copies each binlog and relay log with a GTID of `content` to a new evidence directory. */
export async function saveEvidence(
  layout: MysqldLayout,
  evidence: Evidence,
  signal?: AbortSignal,
): Promise<string> {
  return await saveOnce(layout, evidence, evidence.only ?? 'all', async (folder) => {
    const files: SavedFile[] = [];
    let missing = evidence.content;
    for (const { kind, index } of LOGS.filter((it) => it.kind === (evidence.only ?? it.kind))) {
      for (const file of (await readLogIndex(layout.data, index)).toReversed()) {
        // Copying all files can take an hour, and would delay this member's promise.
        signal?.throwIfAborted();
        // A relay log may have been purged in the meantime.
        if (!(await stat(file).catch(() => null))?.isFile()) continue;
        const { own, size, previous } = await scanLogFile(file, new TransactionTracker(kind));
        const found = intersectGtids(own, evidence.content);
        if (!isEmptyGtids(found)) {
          await copyFile(file, path.join(folder, path.basename(file)), constants.COPYFILE_FICLONE);
          files.unshift({ file: path.basename(file), bytes: size, gtids: found.toString() });
        }
        missing = subtractGtids(missing, found);
        // Older binlogs can take hours to read. Previous_gtids alone is no proof, because it can lack an XA transaction.
        const mayBeEarlier =
          previous === null || !isEmptyGtids(intersectGtids(previous, evidence.content));
        if (kind === 'binlog' && isEmptyGtids(missing) && !mayBeEarlier) break;
      }
    }
    return files;
  });
}

/** Saves the void end of a binlog file, from `offset` on, after its header so that mysqlbinlog can read it. */
export async function saveTail(
  layout: MysqldLayout,
  { file, offset, ...evidence }: Evidence & { readonly file: string; readonly offset: number },
): Promise<string> {
  return await saveOnce(layout, { ...evidence, unacknowledged: true }, 'tail', async (folder) => {
    const name = `${path.basename(file)}.tail`;
    await using source = await open(file, 'r');
    await using target = await open(path.join(folder, name), 'wx', 0o640);
    let bytes = 0;
    const head = readRange(source, 0, await headBytes(file));
    const tail = readRange(source, offset, Number.POSITIVE_INFINITY);
    for (const range of [head, tail]) {
      for await (const part of range) {
        await target.writeFile(part);
        bytes += part.length;
      }
    }
    const gtids = evidence.content.toString();
    return [{ file: name, bytes, gtids, cutFrom: path.basename(file), offset }];
  });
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
 * Saves a GTID set only once from each source, and removes a failed copy: clones and rewinds are
 * retried every few seconds, and must not fill the volume of the raft log. The epoch is irrelevant,
 * because void GTIDs are never reused (I11).
 */
async function saveOnce(
  layout: MysqldLayout,
  { content, reason, epoch, unacknowledged = false }: Evidence,
  source: Identity['source'],
  copyTo: (folder: string) => Promise<readonly SavedFile[]>,
): Promise<string> {
  const identity = { content: content.toString(), source, reason, unacknowledged };
  const before = await savedBefore(layout, identity);
  if (before !== null) return before;
  const savedAt = new Date().toISOString();
  const folder = path.join(layout.evidence, `epoch-${epoch}-${savedAt.replaceAll(/[:.]/gu, '-')}`);
  await mkdir(folder, { recursive: true, mode: 0o750 });
  try {
    const files = await copyTo(folder);
    await syncTree(folder);
    // The manifest is written last, and marks the directory as complete.
    await writeJsonDurably(path.join(folder, MANIFEST), {
      savedAt,
      epoch,
      ...identity,
      files,
      readWith: 'mysqlbinlog --verbose FILE, after kubectl cp if the image has no mysqlbinlog',
    });
    await syncFolder(layout.evidence);
  } catch (error) {
    await removeDurably(folder);
    throw error;
  }
  return folder;
}

async function savedBefore(layout: MysqldLayout, wanted: Identity): Promise<string | null> {
  for (const name of await readdir(layout.evidence)) {
    const folder = path.join(layout.evidence, name);
    // Other kinds of evidence have no manifest. An unreadable one counts as missing.
    const manifest = await readJson(path.join(folder, MANIFEST)).catch(() => null);
    if (typeof manifest !== 'object' || manifest === null || !('content' in manifest)) continue;
    const saved = manifest as Partial<Identity>;
    // Manifests of earlier releases have no source, but each source has its own reasons.
    const isSameSource =
      saved.source === undefined ? saved.reason === wanted.reason : saved.source === wanted.source;
    const isKeptAsLong = wanted.unacknowledged || saved.unacknowledged !== true;
    if (saved.content === wanted.content && isSameSource && isKeptAsLong) return folder;
  }
  return null;
}
