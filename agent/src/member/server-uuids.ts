/** The `server_uuid`s that this data directory has had (I11). */
import { randomUUID } from 'node:crypto';
import { type GtidSet, gtidsOfUuid, unionGtids } from '@radondb/api';
import { readServerUuid } from '../mysqld/disk-content.ts';
import { mysqldLayout } from '../mysqld/layout.ts';
import type { Needs } from './context.ts';

const KEPT = 12;

/** mysqld must be down. A data directory that was never started needs no new UUID. */
export async function renewUuid(
  context: Needs<'config' | 'file' | 'log' | 'server'>,
): Promise<void> {
  const { config, file, log, server } = context;
  const before = await readServerUuid(mysqldLayout(config.directory).data);
  if (before === null) return;
  const uuid = randomUUID();
  await file.update({ serverUuids: [uuid, ...uuidsOf(context, before)].slice(0, KEPT) });
  await server.renewServerUuid(uuid);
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
