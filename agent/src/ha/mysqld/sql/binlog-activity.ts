/** Tells a commit that is being logged from a session that only shows the commit stage. */
import type { Session } from '@radondb/mysql/client';
import { text } from './observe.ts';

/** For `performance_schema.threads`. A read shows the stage once it has stored table statistics. */
export const IS_NO_READ = "COALESCE(PROCESSLIST_INFO, '') NOT LIKE 'SELECT%'";

/** mysqld writes no separator between an owner's ID and the next UUID, which can begin with digits. */
const OWNER = /(?<=#)\d+?(?=[\da-f]{8}-|[^\da-f]|$)/gu;

/**
 * A commit waits for the binlog's mutex, and then owns a GTID until it has finished. So if none of
 * these connections owns one and the mutex is free, they have nothing to log.
 */
export async function isWritingBinlog(session: Session, ids: readonly number[]): Promise<boolean> {
  const [row] = await session.rows('SELECT @@GLOBAL.gtid_owned AS owned');
  const owners = new Set(text(row?.['owned']).match(OWNER)?.map(Number));
  if (ids.some((id) => owners.has(id))) return true;
  // It takes the mutex, so it does not return during a stuck rotation.
  await session.rows('SHOW BINARY LOG STATUS');
  return false;
}
