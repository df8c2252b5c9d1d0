import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createWorkDir, userCacheDir } from '../cache.ts';
import { chooseDebianMirror, readAptSources } from './debian-mirror.ts';
import { LOCK_FILE, lockedPackages, type MysqlLock, readLock } from './lock-file.ts';
import { ARCHITECTURES } from './platform.ts';
import { createPrivateApt, resolvePackages, updateLists } from './private-apt.ts';
import { ToolMissingError } from './tool-missing-error.ts';

/**
 * Regenerates the lock file from the mirror, for every architecture. A maintainer must review the
 * diff, because the new digests are trusted from then on.
 * @throws ToolMissingError
 */
export async function updateLock(env: NodeJS.ProcessEnv): Promise<void> {
  const mirror = chooseDebianMirror(await readAptSources('/etc/apt'));
  if (mirror === null) {
    const problem = 'No Debian mirror is configured';
    throw new ToolMissingError({ code: 'debian-mirror-missing', problem });
  }
  const { series } = await readLock();
  const architectures: Record<string, ReturnType<typeof lockedPackages>> = {};
  await using work = await createWorkDir(userCacheDir(env));
  for (const arch of Object.values(ARCHITECTURES)) {
    const dir = join(work.path, arch.name);
    await mkdir(dir);
    const apt = await createPrivateApt({ dir, mirror, arch, env });
    await updateLists(apt);
    architectures[arch.name] = lockedPackages(await resolvePackages(apt));
  }
  const lock: MysqlLock = { format: 1, series, architectures };
  await writeFile(LOCK_FILE, `${JSON.stringify(lock, null, 2)}\n`);
}
