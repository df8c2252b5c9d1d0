import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { writeFileDurably } from '@radondb/runtime/files';

/** `writeFileDurably` for the data folder, where writes of one file may overlap and most files are public. */
export function writeFileAtomic(path: string, text: string, { mode = 0o644 } = {}): Promise<void> {
  const temporary = join(dirname(path), `.${randomUUID()}.tmp`);
  return writeFileDurably(path, text, { mode, temporary });
}
