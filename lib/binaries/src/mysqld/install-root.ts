import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nullIfMissing } from '@radondb/runtime/files';
import { createWorkDir, markerPath } from '../cache.ts';
import { inspectMysqld } from './inspect.ts';
import { describePrivateRoot } from './private-root.ts';
import type { FetchContext } from './types.ts';

type Unpacked = {
  /** Tells builds of one MySQL version apart. */
  readonly revision: string;
  readonly notes: readonly string[];
};

/** Creates `CACHE/mysql-VERSION-REVISION-ARCH` with a working server, or leaves nothing behind. */
export async function installRoot(
  { cacheDir, arch, series, onProgress, signal }: FetchContext,
  unpack: (root: string, work: string) => Promise<Unpacked>,
): Promise<void> {
  await using work = await createWorkDir(cacheDir);
  const root = join(work.path, 'root');
  await mkdir(root);
  const { revision, notes } = await unpack(root, work.path);
  onProgress({ step: 'verify', detail: 'starting mysqld --version' });
  const { mysqld, pluginDir } = describePrivateRoot(root, arch);
  const inspection = await inspectMysqld(mysqld, { pluginDir, series, signal });
  if (!inspection.ok) throw new Error(`The downloaded mysqld cannot be used: ${inspection.reason}`);
  const version = `${inspection.version}-${revision}`;
  await writeFile(markerPath(root), `${JSON.stringify({ version, notes }, null, 2)}\n`);
  const target = join(cacheDir, `mysql-${version}-${arch.name}`);
  // An existing folder of that name is damaged, or the search would have taken it.
  await rename(target, join(work.path, 'damaged')).catch(nullIfMissing);
  await rename(root, target);
}
