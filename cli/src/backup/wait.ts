import { setTimeout as sleep } from 'node:timers/promises';
import type { Backup } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { NotDoneError } from '../exit-codes.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { isTransient } from '../kube/patient-look.ts';
import type { Terminal } from '../terminal.ts';
import { withProgress } from '../transfer/progress.ts';
import { progressOf } from './describe.ts';
import { findBackup } from './objects.ts';

const LOOK_EVERY_MS = 250;

export interface Wait {
  readonly name: string;
  readonly waitMs: number;
  readonly until: (backup: Backup) => boolean;
}

/**
 * Shows the progress of a Backup until the condition holds.
 *
 * @returns null if the Backup no longer exists
 * @throws NotDoneError when the time is up
 */
export async function waitForBackup(
  access: KubeAccess,
  terminal: Terminal,
  { name, waitMs, until }: Wait,
): Promise<Backup | null> {
  const endMs = performance.now() + waitMs;
  let progress = '';
  const look = async (): Promise<Backup | null> => {
    for (;;) {
      try {
        const backup = await findBackup(access, name);
        if (backup === null || until(backup)) return backup;
        progress = printable(progressOf(backup));
      } catch (error) {
        if (!isTransient(error)) throw error;
        progress = 'The API server is unreachable.';
      }
      if (performance.now() > endMs) {
        throw new NotDoneError(
          `${name}: not finished after ${waitMs / 1_000} s (${progress}). It continues; follow it with: ${access.command} backup list${access.place}`,
        );
      }
      await sleep(LOOK_EVERY_MS);
    }
  };
  return await withProgress(terminal, () => `${name}: ${progress}`, look);
}
