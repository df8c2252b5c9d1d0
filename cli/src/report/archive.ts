/** Files as one .tar.gz, for its owner only. */
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { codeOf } from '@radondb/runtime';
import { pack } from 'tar-stream';
import { UsageError } from '../exit-codes.ts';
import type { ReportFile } from './collect.ts';

/** @throws UsageError when the file is there already or cannot be written */
export async function writeArchive(
  path: string,
  folder: string,
  files: readonly ReportFile[],
): Promise<void> {
  const archive = pack();
  for (const file of files) archive.entry({ name: `${folder}/${file.path}` }, file.text);
  archive.finalize();
  await using out = await open(path, 'wx', 0o600).catch((error: unknown) => {
    const code = codeOf(error);
    if (code === 'EEXIST')
      throw new UsageError(`${path} exists: choose another file with --file`, { cause: error });
    if (code === '') throw error;
    throw new UsageError(`${path} cannot be written (${code}): choose another file with --file`, {
      cause: error,
    });
  });
  await pipeline(archive, createGzip(), out.createWriteStream());
}
