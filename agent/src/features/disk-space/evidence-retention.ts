/** Keeps `evidence/` within its share of the volume, without removing an acknowledged write. */
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Finding, formatBytes } from '@radondb/api';
import { nameList, tickOrThrow } from '@radondb/runtime';
import { nullIfMissing, readJson, removeDurably } from '@radondb/runtime/files';
import { MANIFEST } from '../../ha/mysqld/files/evidence.ts';
import { mysqldLayout } from '../../ha/mysqld/layout.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { evidenceBytes, evidenceToRemove, type SavedEvidence } from './core/evidence-retention.ts';

const INTERVAL_MS = 60_000;
/** A raft log holds no rows. */
const RAFT_FOLDER = /^raft-(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-\d\d-\d{3}Z$/;

const REMOVED = {
  name: 'radondb_evidence_removed_total',
  help: 'Directories removed from evidence/ to keep it within its limit.',
};

export const evidenceRetention: BackgroundTask = {
  name: 'evidence-retention',
  // No rewind or clone is in progress while the member has a role.
  runsOn: 'any-role',
  metrics: [REMOVED],
  async run(signal, context) {
    context.counter(REMOVED).inc(0);
    while (!signal.aborted) {
      context.setFindings(await pruneEvidence(context));
      await tickOrThrow(INTERVAL_MS, signal);
    }
  },
};

export async function pruneEvidence({
  config,
  clock,
  log,
  counter,
}: TaskContext): Promise<readonly Finding[]> {
  const maxBytes = config.maxEvidenceBytes;
  if (maxBytes === undefined) return [];
  const { evidence } = mysqldLayout(config.directory);
  const all: SavedEvidence[] = [];
  for (const entry of (await readdir(evidence, { withFileTypes: true }).catch(nullIfMissing)) ?? [])
    if (entry.isDirectory()) all.push(await inspect(join(evidence, entry.name), entry.name));
  const removed = evidenceToRemove(all, maxBytes, clock.unixMs());
  for (const { name, bytes, gtids } of removed) {
    const folder = join(evidence, name);
    log.warn({ folder, bytes, gtids }, 'removing old evidence that holds no acknowledged write');
    await removeDurably(folder);
    counter(REMOVED).inc();
  }
  const kept = all.filter((it) => !removed.includes(it)).sort((a, b) => b.bytes - a.bytes);
  if (evidenceBytes(kept) <= maxBytes) return [];
  const message = `${evidence} uses ${formatBytes(evidenceBytes(kept))}, more than its limit of ${formatBytes(maxBytes)}. These directories are kept because they may hold acknowledged writes or are less than a day old: ${nameList(kept.map(({ name }) => name))}. Copy what you need, then delete them.`;
  return [{ type: 'EvidenceRetention', status: 'False', reason: 'EvidenceOverLimit', message }];
}

async function inspect(folder: string, name: string): Promise<SavedEvidence> {
  let bytes = 0;
  for (const file of (await readdir(folder, { recursive: true }).catch(nullIfMissing)) ?? [])
    bytes += (await lstat(join(folder, file)).catch(nullIfMissing))?.size ?? 0;
  const manifest = (await readJson(join(folder, MANIFEST)).catch(() => null)) as {
    readonly savedAt?: string;
    readonly content?: string;
    readonly unacknowledged?: boolean;
  } | null;
  const isRaft = RAFT_FOLDER.test(name);
  const savedAtMs = Date.parse(
    isRaft ? name.replace(RAFT_FOLDER, '$1:$2Z') : (manifest?.savedAt ?? ''),
  );
  const isRemovable = (isRaft || manifest?.unacknowledged === true) && !Number.isNaN(savedAtMs);
  return { name, bytes, savedAtMs, isRemovable, gtids: manifest?.content };
}
