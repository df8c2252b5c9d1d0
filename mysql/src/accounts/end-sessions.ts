/** MySQL leaves a session open, with the privileges that it has cached, when its access is withdrawn. */
import { listMarked } from './marked.ts';
import { listAccounts, type WriteSession } from './observe.ts';

const UNKNOWN_SESSION = 1094;

export interface ClientSession {
  readonly id: number;
  readonly user: string;
  /** The default schema. */
  readonly schema: string | null;
}

/** By the user name of each MysqlUser: the schemas that it has privileges on, or null if it cannot log in. */
export type Access = ReadonlyMap<string, ReadonlySet<string> | null>;

export async function listSessions(session: WriteSession): Promise<readonly ClientSession[]> {
  const rows = await session.rows(
    `SELECT PROCESSLIST_ID AS id, PROCESSLIST_USER AS user, PROCESSLIST_DB AS db
     FROM performance_schema.threads
     WHERE NAME = 'thread/sql/one_connection' AND PROCESSLIST_USER IS NOT NULL`,
  );
  return rows.map(({ id, user, db }) => ({
    id: Number(id),
    user: String(user),
    schema: typeof db === 'string' ? db : null,
  }));
}

/** KILL does not end the wait of a commit for its acknowledgement, so I1 holds. */
export async function endSessions(
  session: WriteSession,
  sessions: readonly ClientSession[],
): Promise<void> {
  for (const { id } of sessions) {
    await session.execute(`KILL CONNECTION ${id}`).catch((error: unknown) => {
      if ((error as { errno?: number }).errno !== UNKNOWN_SESSION) throw error;
    });
  }
}

/** @param known user names of an earlier result, which count as locked if they have been dropped */
export async function readAccess(session: WriteSession, known: Iterable<string>): Promise<Access> {
  const access = new Map<string, ReadonlySet<string> | null>();
  for (const user of known) access.set(user, null);
  for (const { user, locked, schemas } of await listMarked(session)) {
    const ofOtherHosts = access.get(user) ?? null;
    access.set(user, locked ? ofOtherHosts : new Set([...(ofOtherHosts ?? []), ...schemas]));
  }
  if (![...access.values()].includes(null)) return access;
  // A session does not show its account, and another host of the user can have a migrated one.
  for (const { name, locked } of await listAccounts(session))
    if (!locked && access.get(name.user) === null) access.delete(name.user);
  return access;
}

/**
 * A session keeps its global privileges, and those on its default schema. An account is also locked
 * for a moment while its global grants change, so a lock counts only when it is seen twice.
 */
export function isWithdrawn({ user, schema }: ClientSession, before: Access, now: Access): boolean {
  const [had, has] = [before.get(user), now.get(user)];
  if (has === null) return had === null;
  if (had == null || has === undefined || has.has('*')) return false;
  return had.has('*') || (schema !== null && had.has(schema) && !has.has(schema));
}
