/**
 * The contract between `radondb drill` and its writer, `worker.mjs drill`. The writer listens on
 * loopback, so only a port-forward reaches it. Each call is a POST of JSON to `/POD_UID/NAME`.
 */
import type { BackupStoreSpec } from './v1/backup-store.ts';

/** On the clusters and the writer of a drill. Its value is the ID of the run. */
export const DRILL_LABEL = 'radondb.com/drill';
/**
 * Holds the same ID in the members of the scratch cluster, and allows that drill to crash them.
 * It is set through `spec.pod.env`, which rejects the prefix `RADONDB_`.
 */
export const DRILL_CRASH_VARIABLE = 'ALLOW_CRASH_BY_DRILL';
export const DRILL_PORT = 8089;
export const DRILL_TABLE = 'drill';
/** The variable that names the folder of the mounted connection Secret. */
export const DRILL_LOGIN_DIR = 'RADONDB_LOGIN_DIR';

/** No namespace has an underscore, so this is never the folder of another cluster's backups. */
export function drillFolder(id: string): string {
  return `drill_${id}`;
}

export interface DrillLoad {
  readonly clients: number;
  readonly pauseMs: number;
  /** The load ends after this time, even if the command was killed. */
  readonly limitMs: number;
  /** Replaces the address in the Secret, because a local cluster has no DNS. */
  readonly address?: { readonly host: string; readonly port: number };
}

export interface DrillWrite {
  readonly key: number;
  readonly outcome: 'ok' | 'fail' | 'unknown';
  readonly sentMs: number;
  readonly endedMs: number;
}

/** The times are those of the writer's monotonic clock. */
export interface DrillHistory {
  /** When every client had its first acknowledged write. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** In the order in which they ended. */
  readonly writes: readonly DrillWrite[];
  /** Failed statements and connection attempts since `fromMs`. */
  readonly errors: number;
  readonly lastError: string;
  /** Whether every client could write at the end. */
  readonly isWriting: boolean;
}

export interface DrillCalls {
  ping(input: null): Promise<null>;
  /** Resolves to the address that the clients use, once all of them write. */
  start(load: DrillLoad): Promise<string>;
  stop(input: null): Promise<DrillHistory>;
  /** Deletes everything in a store whose path ends with the folder of the drill. */
  purge(input: { readonly store: BackupStoreSpec; readonly id: string }): Promise<null>;
}
