/** The limit of the machine at that hour: the same changes of primary without agents (bench/ha), just before the cluster's. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

const FLOOR = join(import.meta.dirname, '../../bench/ha/floor.ts');

/**
 * Prints its progress and its table; its servers live in `folder`, and end with it.
 * @returns what `floor.ts --json` writes
 * @throws Error when it fails or the signal aborts
 */
export async function measureBareServers(
  times: number,
  folder: string,
  signal: AbortSignal,
): Promise<unknown> {
  const file = join(folder, 'bare.json');
  const args = ['--conditions=@radondb/source', FLOOR, '--times', String(times), '--json', file];
  const env = { ...process.env, TMPDIR: folder };
  const [code] = await once(
    spawn(process.execPath, args, { stdio: 'inherit', env, signal }),
    'exit',
  );
  if (code !== 0) throw new Error('bare servers could not be measured: see above');
  return JSON.parse(await readFile(file, 'utf8'));
}
