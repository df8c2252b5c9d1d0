/** How long each test file took in its last run: shown to people, and used to order the next run. */
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { FileResult } from './test-process.ts';

export const TIMES_FILE = '.build/test-times.json';
const SLOWEST = 10;

/** Milliseconds by path. */
export type FileTimes = Readonly<Record<string, number>>;

/** A missing or damaged file costs only the order of the run. */
export async function readTimes(root: string): Promise<FileTimes> {
  try {
    return { ...(JSON.parse(await readFile(join(root, TIMES_FILE), 'utf8')) as FileTimes) };
  } catch {
    return {};
  }
}

/** Keeps the times of the files that did not run. */
export async function saveTimes(root: string, results: readonly FileResult[]): Promise<void> {
  const times = { ...(await readTimes(root)) };
  for (const { file, durationMs } of results) times[file] = Math.round(durationMs);
  const sorted = Object.entries(times).toSorted(([, left], [, right]) => right - left);
  const path = join(root, TIMES_FILE);
  const draft = `${path}.${process.pid}`;
  await mkdir(dirname(path), { recursive: true });
  await writeFile(draft, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
  await rename(draft, path);
}

/** So that a run does not end with one slow file and an idle processor. */
export function slowestFirst(files: readonly string[], times: FileTimes): string[] {
  return files.toSorted((left, right) => (times[right] ?? 0) - (times[left] ?? 0));
}

export function formatSlowest(results: readonly FileResult[]): string {
  if (results.length < 2) return '';
  const lines = results
    .toSorted((left, right) => right.durationMs - left.durationMs)
    .slice(0, SLOWEST)
    .map(({ file, durationMs }) => `${(durationMs / 1000).toFixed(1).padStart(8)} s  ${file}\n`);
  return `\nslowest files (all times are in ${TIMES_FILE}):\n${lines.join('')}`;
}
