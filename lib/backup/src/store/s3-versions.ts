/** Finds the version of each object that was current at a time, in a listing of versions. */
import type { ListObjectVersionsOutput, ObjectVersion } from '@aws-sdk/client-s3';

type Entry = ObjectVersion & { readonly isDeletion?: true };

/** It holds one page. The versions of a key, newest first, can continue on the next one. */
export async function* currentAt(
  pages: AsyncIterable<ListObjectVersionsOutput>,
  atMs: number,
): AsyncGenerator<ObjectVersion> {
  let decided: string | undefined;
  for await (const { Versions = [], DeleteMarkers = [] } of pages) {
    const deletions = DeleteMarkers.map((it): Entry => ({ ...it, isDeletion: true }));
    const entries: Entry[] = [...Versions, ...deletions].filter((it) => timeOf(it) <= atMs);
    for (const entry of entries.sort(inListedOrder)) {
      if (entry.Key !== decided && !entry.isDeletion) yield entry;
      decided = entry.Key;
    }
  }
}

/**
 * The SDK separates versions from delete markers, and times may have only seconds. Where that hides
 * their order, the object counts as present: a superfluous one is harmless (B2).
 */
function inListedOrder(a: Entry, b: Entry): number {
  if (a.Key !== b.Key) return Buffer.compare(Buffer.from(a.Key ?? ''), Buffer.from(b.Key ?? ''));
  return Number(b.IsLatest === true) - Number(a.IsLatest === true) || timeOf(b) - timeOf(a);
}

export function timeOf({ LastModified }: ObjectVersion): number {
  return LastModified?.getTime() ?? 0;
}
