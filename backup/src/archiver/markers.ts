/** Markers let a restore tell an idle database from an archiver that has stopped. */
import { readObject, type Store, type StoreCall } from '../store/store.ts';
import {
  ArchiveDamagedError,
  decodeMarker,
  encodeMarker,
  type Marker,
  markersPrefix,
  parseMarkerKey,
} from './format.ts';

const LISTINGS = 3;

/** The newest marker that is intact. Without one, the archive is known up to its last commit. */
export async function readMarker(
  store: Store,
  timeline: string,
  call: StoreCall = {},
): Promise<Marker | null> {
  // The archiver deletes a marker as soon as it has written the next one.
  for (let listing = 1; listing <= LISTINGS; listing += 1) {
    let wasReplaced = false;
    for (const key of (await markerKeys(store, timeline, call)).toReversed()) {
      const line = await readObject(store, key, call);
      wasReplaced ||= line === null;
      try {
        if (line !== null) return decodeMarker(key, line);
      } catch (error) {
        if (!(error instanceof ArchiveDamagedError)) throw error;
      }
    }
    if (!wasReplaced) break;
  }
  return null;
}

/** @returns the keys of the markers that the new one replaces */
export async function writeMarker(
  store: Store,
  timeline: string,
  marker: Marker,
  call: StoreCall = {},
): Promise<readonly string[]> {
  const { key: own, line } = encodeMarker(timeline, marker);
  await store.put(own, line, call);
  const { term, epoch } = marker.writer;
  // A deposed primary can still be running. It must not remove the marker of its successor.
  return (await markerKeys(store, timeline, call)).filter((key) => {
    const other = parseMarkerKey(key);
    return key !== own && other !== null && (other.term - term || other.epoch - epoch) <= 0;
  });
}

async function markerKeys(store: Store, timeline: string, call: StoreCall): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(markersPrefix(timeline), call))
    if (parseMarkerKey(key) !== null) keys.push(key);
  return keys;
}
