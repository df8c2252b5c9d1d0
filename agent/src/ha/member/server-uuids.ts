/** The `server_uuid`s that this data directory has had (I11). */
import { randomUUID } from 'node:crypto';
import { type GtidSet, gtidsOfUuid, unionGtids } from '@radondb/api';
import { readServerUuid } from '../mysqld/files/disk-content.ts';
import { renewServerUuid } from '../mysqld/files/rewind.ts';
import { mysqldLayout } from '../mysqld/layout.ts';
import type { Needs } from './context.ts';

const KEPT = 12;

/** Call it after `checkForData` has ended any earlier mysqld, and before any scan or start. */
export async function renewUuid(context: Needs<'config' | 'file' | 'log'>): Promise<void> {
  const { config, file, log } = context;
  const { data } = mysqldLayout(config.directory);
  const before = await readServerUuid(data);
  // It was never started, and gets a new UUID anyway.
  if (before === null) return;
  const uuid = randomUUID();
  await file.update({ serverUuids: [uuid, ...uuidsOf(context, before)].slice(0, KEPT) });
  await renewServerUuid(data, uuid);
  log.info(
    { before, uuid },
    'renewed server_uuid, because no running member confirms that this volume is current',
  );
}

/** The part of `gtids` that this data directory has written, as `uuid` or before a renewal. */
export function ownGtids(context: Needs<'file'>, gtids: GtidSet, uuid: string): GtidSet {
  return unionGtids(...uuidsOf(context, uuid).map((it) => gtidsOfUuid(gtids, it)));
}

/** A clone or a rewind assigns a UUID that is not listed, which ends the list's validity. */
function uuidsOf({ file }: Needs<'file'>, uuid: string): readonly string[] {
  const { serverUuids = [] } = file.record;
  return serverUuids.includes(uuid) ? serverUuids : [uuid];
}
