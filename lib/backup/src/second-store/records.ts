/** Copies what a timeline says about itself. The second store has its own retention record. */
import { timelineFolder } from '@radondb/api/backup';
import type { TimelineContent } from '../archiver/lineage.ts';
import { readRecords, updateChecks, writeRecord } from '../backups/records.ts';
import { readObject, type Store } from '../store/store.ts';
import type { Pass } from './pass.ts';

/** Where a timeline came from never changes, so these records are not replaced. */
export async function copyRecords(
  pass: Pass,
  { origin, replacement, archive }: TimelineContent,
  copy: TimelineContent,
): Promise<void> {
  const { source, store, timeline, signal } = pass;
  if (replacement !== undefined && copy.replacement === undefined)
    await writeRecord(store, timeline, ['replacement', replacement], { signal });
  if (origin !== undefined && copy.origin === undefined)
    await writeRecord(store, timeline, ['origin', origin], { signal });
  const { replayFailures = [] } = archive;
  if (JSON.stringify(replayFailures) !== JSON.stringify(copy.archive.replayFailures)) {
    const { checks } = await readRecords(source, timeline, ['checks'], { signal });
    if (checks) await updateChecks(store, timeline, () => ({ replayFailures }), { signal });
  }
  await copySpec(pass);
}

/** An encrypted record cannot be checked, so the spec is taken from the order where possible. */
async function copySpec(pass: Pass): Promise<void> {
  const { source, store, timeline, signal, spec, recipients = [] } = pass;
  if (spec !== undefined)
    return await writeRecord(store, timeline, ['cluster', { spec, recipients }], { signal });
  const folder = `${timelineFolder(timeline)}records/`;
  const newestIn = async (it: Store): Promise<string> => {
    let newest = '';
    for await (const { key } of it.list(folder, { signal }))
      if (key.startsWith(`${folder}cluster-`)) newest = key;
    return newest;
  };
  // Readers pass over a damaged record, so the earlier ones stay.
  const key = await newestIn(source);
  const content = key > (await newestIn(store)) ? await readObject(source, key, { signal }) : null;
  if (content !== null) await store.put(key, content, { signal });
}
