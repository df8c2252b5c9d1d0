/** Copies the records of a timeline, except that of retention, which each store has for itself. */
import { timelineFolder } from '@radondb/api/backup';
import type { TimelineContent } from '../archiver/lineage.ts';
import { readRecords, updateChecks, writeRecord } from '../backups/records.ts';
import { readObject, type Store } from '../store/store.ts';
import type { Pass } from './pass.ts';

export async function copyRecords(
  pass: Pass,
  { origin, replacement, archive }: TimelineContent,
  copy: TimelineContent,
): Promise<void> {
  const { source, store, timeline, signal } = pass;
  // These two never change once they are written.
  if (replacement !== undefined && copy.replacement === undefined)
    await writeRecord(store, timeline, ['replacement', replacement], { signal });
  if (origin !== undefined && copy.origin === undefined)
    await writeRecord(store, timeline, ['origin', origin], { signal });
  const { replayFailures = [] } = archive;
  if (JSON.stringify(replayFailures) !== JSON.stringify(copy.archive.replayFailures)) {
    const { checks } = await readRecords(source, timeline, ['checks'], { signal });
    if (checks) await updateChecks(store, timeline, () => ({ replayFailures }), { signal });
  }
  // An encrypted record cannot be checked, so the spec in the Job's request is preferred to it.
  const { spec, recipients = [] } = pass;
  if (spec === undefined) await copyNewestSpec(pass);
  else await writeRecord(store, timeline, ['cluster', { spec, recipients }], { signal });
}

async function copyNewestSpec({ source, store, timeline, signal }: Pass): Promise<void> {
  const folder = `${timelineFolder(timeline)}records/`;
  const newestIn = async (it: Store): Promise<string> => {
    let newest = '';
    for await (const { key } of it.list(folder, { signal }))
      if (key.startsWith(`${folder}cluster-`)) newest = key;
    return newest;
  };
  // The earlier records stay, because a reader falls back to them if this one is damaged.
  const key = await newestIn(source);
  const content = key > (await newestIn(store)) ? await readObject(source, key, { signal }) : null;
  if (content !== null) await store.put(key, content, { signal });
}
