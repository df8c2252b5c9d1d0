import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { chooseDebianMirror, readAptSources } from './debian-mirror.ts';
import { APT_HELPER, downloadAll } from './download.ts';
import { installRoot } from './install-root.ts';
import { compareWithLock, readLock } from './lock-file.ts';
import { createPrivateApt, resolvePackages, updateLists } from './private-apt.ts';
import { linkMergedUsr } from './private-root.ts';
import type { FetchContext } from './types.ts';
import { unpackAll } from './unpack.ts';

/** Unpacks Debian's packages, from the mirror that the host's apt uses. */
export async function fetchFromDebian(context: FetchContext): Promise<void> {
  const { arch, env, onProgress, signal } = context;
  const lock = await readLock();
  if ((context.series ?? lock.series) !== lock.series)
    throw new Error(`This source provides only MySQL ${lock.series}`);
  for (const tool of ['/usr/bin/apt-get', '/usr/bin/dpkg-deb', APT_HELPER])
    if (!existsSync(tool)) throw new Error(`${tool} is not installed`);
  const mirror = chooseDebianMirror(await readAptSources('/etc/apt'));
  if (mirror === null) throw new Error('/etc/apt names no Debian mirror');
  await installRoot(context, async (root, work) => {
    onProgress({ step: 'lists', detail: 'reading the package lists of Debian' });
    const apt = await createPrivateApt({ dir: work, mirror, arch, env, signal });
    await updateLists(apt);
    onProgress({ step: 'resolve', detail: 'choosing the packages' });
    const files = await resolvePackages(apt);
    const notes = compareWithLock(files, lock, arch);
    for (const note of notes) onProgress({ step: 'note', detail: note });
    const dir = join(work, 'packages');
    await mkdir(dir);
    const bytesTotal = files.reduce((sum, file) => sum + file.size, 0);
    const detail = `${files.length} packages`;
    const onBytes = (bytesDone: number): void =>
      onProgress({ step: 'download', bytesDone, bytesTotal, detail });
    onBytes(0);
    await downloadAll({ apt, files, dir, onBytes });
    const onPackage = (done: number): void =>
      onProgress({ step: 'unpack', detail: `${done} of ${detail}` });
    await unpackAll({ files, dir, root, onPackage, signal });
    await linkMergedUsr(root);
    const server = files.find((file) => file.name === 'mysql-server-core');
    return { revision: server?.version.split('-').at(-1) ?? 'debian', notes };
  });
}
