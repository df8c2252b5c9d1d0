/** Counts the attempts of a restore on the member's volume, so that a restart does not reset it. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readJson, removeDurably, writeJsonDurably } from '@radondb/runtime/files';
import type { RestoreLayout } from '../../../ha/mysqld/files/restored-folders.ts';

export const MAX_ATTEMPTS = 3;

/** While this record exists, the staged folder belongs to the request with this ID. */
export interface Attempts {
  readonly id: string;
  readonly isBootstrap: boolean;
  readonly count: number;
  /** How the last one ended. */
  readonly problem: string;
}

const fileOf = ({ work }: RestoreLayout): string => join(work, 'attempts.json');

export async function readAttempts(layout: RestoreLayout): Promise<Attempts | null> {
  return (await readJson(fileOf(layout)).catch(() => null)) as Attempts | null;
}

export async function writeAttempts(layout: RestoreLayout, attempts: Attempts): Promise<void> {
  await mkdir(layout.work, { recursive: true, mode: 0o750 });
  await writeJsonDurably(fileOf(layout), attempts);
}

export async function removeAttempts(layout: RestoreLayout): Promise<void> {
  if ((await readAttempts(layout)) !== null) await removeDurably(fileOf(layout));
}
