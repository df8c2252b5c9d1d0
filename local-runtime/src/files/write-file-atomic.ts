import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { writeFileDurably } from '@radondb/runtime/files';

/**
 * Calls `writeFileDurably` with a unique temporary name, because writes of one file may overlap.
 * The default mode suits most files of the data folder, which hold no secret.
 */
export function writeFileAtomic(path: string, text: string, { mode = 0o644 } = {}): Promise<void> {
  const temporary = join(dirname(path), `.${randomUUID()}.tmp`);
  return writeFileDurably(path, text, { mode, temporary });
}
