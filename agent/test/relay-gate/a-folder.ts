import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A data directory whose relay logs change as mysqld changes them. */
export function aDataFolder(t) {
  const folder = mkdtempSync(join(tmpdir(), 'radondb-relay-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = (suffix) => join(folder, `relay-log.${suffix}`);
  return {
    folder,
    path,
    append: (number, bytes = 'event') => appendFileSync(path(number), bytes),
    index(...numbers) {
      writeFileSync(path('index_crash_safe'), numbers.map((it) => `./relay-log.${it}\n`).join(''));
      rmSync(path('index'), { force: true });
      renameSync(path('index_crash_safe'), path('index'));
    },
  };
}
