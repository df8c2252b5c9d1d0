/** The settings that mysqld last accepted. They are on the member's volume, so they outlive a pod. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { USER_SECTION } from '@radondb/api';
import type { Config } from '@radondb/api/my-cnf';
import { exists, readJson, writeJsonDurably } from '@radondb/runtime/files';
import { mysqldLayout } from '../mysqld/layout.ts';

export interface LastGood {
  /** The MySQL series that accepted them; empty when unknown. */
  readonly version: string;
  readonly config: Config;
}

const fileIn = (directory: string): string => join(directory, 'agent', 'last-good-settings.json');

/**
 * Call it before my.cnf is rewritten: on a volume from a release that kept no record, the settings
 * in the previous my.cnf are the best that is known.
 * @returns null when mysqld has not run on this volume
 */
export async function readLastGood(
  directory: string,
  configFile: string,
): Promise<LastGood | null> {
  const stored = await readJson(fileIn(directory)).catch(() => null);
  if (isLastGood(stored)) return stored;
  if (!(await exists(mysqldLayout(directory).data))) return null;
  const myCnf = await readFile(configFile, 'utf8').catch(() => null);
  if (myCnf === null) return null;
  const lines = [...(myCnf.split(USER_SECTION)[1] ?? '').matchAll(/^(\S+) = (.*)$/gmu)];
  return {
    version: '',
    config: Object.fromEntries(lines.map(([, name = '', value = '']) => [name, value])),
  };
}

export async function saveLastGood(directory: string, lastGood: LastGood): Promise<void> {
  await writeJsonDurably(fileIn(directory), lastGood);
}

function isLastGood(value: unknown): value is LastGood {
  const { version, config } = Object(value) as Partial<Record<keyof LastGood, unknown>>;
  return typeof version === 'string' && typeof config === 'object' && config !== null;
}
