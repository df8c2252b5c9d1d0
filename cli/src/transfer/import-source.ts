/** Opens the file or standard input of an import. */
import { createReadStream } from 'node:fs';
import { access, constants, stat } from 'node:fs/promises';
import { addAbortSignal } from 'node:stream';
import type { Source } from '@radondb/transfer/import';
import { UsageError } from '../exit-codes.ts';

/** @throws UsageError if it cannot be read */
export async function findSource(file: string): Promise<Source> {
  if (file === '-') {
    if (process.stdin.isTTY)
      throw new UsageError('Standard input is a terminal. Name a file, or pipe a dump into "-".');
    return { size: null, open: (signal) => addAbortSignal(signal, process.stdin) };
  }
  const stats = await access(file, constants.R_OK)
    .then(() => stat(file))
    .catch((error: Error) => {
      throw new UsageError(`Cannot read ${file}: ${error.message}`);
    });
  if (stats.isDirectory()) throw new UsageError(`${file} is a directory. Name one SQL file.`);
  return {
    size: stats.isFile() ? stats.size : null,
    open: (signal) => createReadStream(file, { signal, highWaterMark: 96 * 1024 }),
  };
}
