/** What a table restore needs from the process that runs it: the Job, or the command. */
import type { MysqlCluster } from '@radondb/api';
import type { ByteConnection } from '@radondb/mysql/client';
import { NotDoneError } from '@radondb/runtime/command';
import type { OpenDefiner } from './definers.ts';
import type { RestoreRecord } from './record.ts';
import type { Wanted } from './wanted.ts';

/** A way to the current primary of a cluster. */
export interface Route extends AsyncDisposable {
  /** A session that sees every object of the restore. */
  open(wanted?: Wanted): Promise<ByteConnection>;
  readonly openDefiner: OpenDefiner;
}

/** Each function rejects with `UnreachableError` if trying again can help. */
export interface RestorePorts {
  route(cluster: string): Promise<Route>;
  /** Null if it does not exist. */
  readCluster(name: string): Promise<MysqlCluster | null>;
  /** Sets the annotation `IN_USE` of the scratch cluster, if it may. @throws `scratchGone` */
  markScratch(value: string): Promise<void>;
  /** Replaces the stored record. */
  readonly memory?: RestoreRecord | undefined;
  /** Ends the process's part without ending the restore. */
  readonly signal: AbortSignal;
  /** How long interruptions may last before the restore fails. */
  readonly patienceMs: number;
  /** Whether it waits for ever to finish a swap and to record the end. */
  readonly isUnattended: boolean;
  /** Gets the progress, which contains no definitions and no values. */
  log?(text: string): void;
}

export class UnreachableError extends Error {
  override readonly name = 'UnreachableError';
}

export function scratchGone(name: string): NotDoneError {
  return new NotDoneError(`The scratch cluster ${name} has been deleted or replaced`);
}
