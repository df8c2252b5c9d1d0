/** The recent load of each member, taken from the text of its metrics endpoint. Pure. */

/** How far back the charts go. */
export const HISTORY_MS = 300_000;
/** A rate is not computed across a longer pause, and the charts show a gap there. */
export const LONGEST_GAP_MS = 10_000;

/** A value is null when the member did not report it. */
export interface LoadPoint {
  readonly atMs: number;
  readonly queriesPerSecond: number | null;
  readonly connections: number | null;
  readonly lagMs: number | null;
}

export interface MemberLoad {
  /** Oldest first. */
  readonly points: readonly LoadPoint[];
  /** The query counter at the last point. */
  readonly queries: number | null;
  /** Whether it was a primary that accepts clients at the last point. */
  readonly isOpen: boolean;
  /** Why the last reading failed. */
  readonly error: string | null;
}

/** By the name of the member. */
export type Loads = ReadonlyMap<string, MemberLoad>;

export function withReading(
  before: MemberLoad | undefined,
  atMs: number,
  reading: { readonly text: string } | { readonly error: string },
): MemberLoad {
  const text = 'text' in reading ? reading.text : '';
  const queries = valueIn(text, 'mysql_global_status_questions');
  const lagSeconds = valueIn(text, 'radondb_replica_lag_seconds');
  const point = {
    atMs,
    queriesPerSecond: rateOf(before, atMs, queries),
    connections: valueIn(text, 'radondb_mysqld_connections'),
    lagMs: lagSeconds === null ? null : lagSeconds * 1_000,
  };
  const kept = (before?.points ?? []).filter((it) => it.atMs >= atMs - HISTORY_MS);
  const isOpen = ['radondb_open', 'radondb_primary', 'radondb_mysqld_up'].every(
    (it) => valueIn(text, it) === 1,
  );
  const error = 'error' in reading ? reading.error : null;
  return { points: [...kept, point], queries, isOpen, error };
}

function rateOf(
  before: MemberLoad | undefined,
  atMs: number,
  queries: number | null,
): number | null {
  const elapsedMs = atMs - (before?.points.at(-1)?.atMs ?? atMs);
  const earlier = before?.queries ?? null;
  // The counter starts again when mysqld restarts.
  if (queries === null || earlier === null || queries < earlier) return null;
  return elapsedMs > 0 && elapsedMs <= LONGEST_GAP_MS
    ? (1_000 * (queries - earlier)) / elapsedMs
    : null;
}

function valueIn(text: string, name: string): number | null {
  const value = Number(new RegExp(`^${name} (\\S+)$`, 'mu').exec(text)?.[1]);
  return Number.isFinite(value) ? value : null;
}
