/** A small data directory that is stored in many parts, and what it looks like afterwards. */
import { createHash, randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { KeptCopy } from '../../src/job/kept-copy.ts';
import { publish } from '../../src/job/publish.ts';
import { aManifest } from './a-backup.ts';
import { aFolder } from './chunks.ts';

/** The digest of each file, by its path. */
export async function contentOf(folder) {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const content = {};
  for (const entry of entries) {
    const path = join(entry.parentPath, entry.name);
    content[path.slice(folder.length)] = entry.isFile()
      ? createHash('sha256')
          .update(await readFile(path))
          .digest('hex')
      : 'folder';
  }
  return content;
}

/** A prepared clone on a Job's volume. Each call of `upload` is another Job. */
export async function aKeptCopy(t, { bytes = 800_000, minPartBytes = 60_000 } = {}) {
  const directory = await aFolder(t);
  const first = await KeptCopy.open(directory);
  const { folder } = first;
  await mkdir(join(folder, 'shop'), { recursive: true });
  await writeFile(join(folder, 'mysql.ibd'), randomBytes(5_000));
  await writeFile(join(folder, 'shop/secret_table.ibd'), randomBytes(bytes));
  first.keep({ ...aManifest(5), formatVersion: 2 });
  await first.saved();
  const source = { check: async () => ({ verdict: 'settled' }) };
  async function upload(job, more = {}) {
    const kept = await KeptCopy.open(directory);
    const order = { folder, manifest: kept.manifest, source, kept, minPartBytes, ...more };
    try {
      return await publish(job, order);
    } finally {
      await kept.saved();
    }
  }
  return { directory, folder, upload };
}

/** A view of a store that lists the parts it transfers, and fails at the one after `limit`. */
export function watching(store, limit = Infinity) {
  const parts = [];
  const note = (key) => {
    if (!/\/data-/.test(key)) return;
    if (parts.length === limit) throw new Error('killed');
    parts.push(key.split('/').at(-1));
  };
  const view = { parts, description: store.description };
  for (const method of ['list', 'folders', 'delete', 'discardUnfinished'])
    view[method] = store[method].bind(store);
  view.put = async (key, ...rest) => {
    note(key);
    await store.put(key, ...rest);
  };
  view.get = async function* (key, call) {
    note(key);
    yield* store.get(key, call);
  };
  return view;
}
