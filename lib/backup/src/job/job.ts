import type { BackupCheck, BackupDonor } from '@radondb/api/agent-protocol';
import type { Timeline } from '@radondb/api/backup';
import type { Store } from '../store/store.ts';
import type { Report } from './progress.ts';

/** What every task of a Job works with. */
export interface Job {
  readonly store: Store;
  readonly timeline: Timeline;
  readonly signal: AbortSignal;
  readonly report: Report;
  /** The clock of the Job's node. @default Date.now */
  readonly now?: (() => number) | undefined;
  /** The controller's clock. It is late by the time that the pod took to start. */
  readonly controllerNow?: (() => number) | undefined;
  /** The bytes that the server of a verification may use. Without it, the server is small. */
  readonly serverMemory?: (() => Promise<number | undefined>) | undefined;
}

export interface Donor extends BackupDonor {
  readonly host: string;
  readonly port: number;
  readonly caFile: string;
}

/** The cluster, as a backup sees it. Both methods reach whichever member is the primary now. */
export interface BackupSource {
  donor(signal: AbortSignal): Promise<Donor>;
  check(donor: string, gtids: string, signal: AbortSignal): Promise<BackupCheck>;
}
