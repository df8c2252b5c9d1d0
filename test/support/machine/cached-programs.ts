/** Programs that only tests need. They are downloaded into the tool cache on first use. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as tools from '@radondb/binaries';
import { createWorkDir, userCacheDir } from '@radondb/binaries/cache';

const run = promisify(execFile);

/**
 * Returns the cache folder for `name` and `pins`. If there is none, `fill(folder, work)` creates its
 * contents, and may use `work` for temporary files.
 */
export async function cached(name: string, pins: unknown, fill): Promise<string> {
  const cache = userCacheDir(process.env);
  const digest = createHash('sha256').update(JSON.stringify(pins)).digest('hex');
  const folder = join(cache, `test-${name}-${digest.slice(0, 12)}`);
  if (existsSync(folder)) return folder;
  await using work = await createWorkDir(cache);
  await mkdir(join(work.path, 'result'));
  await fill(join(work.path, 'result'), work.path);
  await rename(join(work.path, 'result'), folder).catch((error) => {
    // Another test may have been faster.
    if (!existsSync(folder)) throw error;
  });
  return folder;
}

/**
 * Unpacks Debian packages, without their dependencies, and returns the folder that contains `usr`.
 * Debian removes superseded versions, so a pin that is gone falls back to the suite's current one.
 *
 * @param pins the version of each package
 */
export function debianPackages(suite: string, pins: Record<string, string>): Promise<string> {
  const names = Object.keys(pins);
  return cached(names[0], [suite, pins], (root, dir) =>
    unpack(suite, root, dir, async (apt) => {
      const files = await tools.namedPackages(apt, names);
      for (const { name, version } of files.filter((it) => it.version !== pins[it.name]))
        process.emitWarning(
          `Debian ${suite} no longer has ${name} ${pins[name]}; using ${version}`,
        );
      return files;
    }),
  );
}

/**
 * Unpacks programs of the host's own Debian release, which run with its C library, and returns the
 * folder that contains `usr`. The libraries that the host lacks come along.
 *
 * @param included the other dependencies to unpack, even if the host has them
 */
export async function debianPrograms(names: string[], included: RegExp): Promise<string> {
  const suite = /^VERSION_CODENAME=(\w+)/m.exec(await readFile('/etc/os-release', 'utf8'))?.[1];
  if (suite === undefined) throw new Error(`Cannot download ${names[0]}: unknown Debian release`);
  return await cached(names[0], [suite, names, included.source], (root, dir) =>
    unpack(suite, root, dir, async (apt) => {
      const install = ['-c', apt.configFile, 'install', '--simulate', '--no-install-recommends'];
      const plan = await run('apt-get', [...install, ...names], { env: apt.env });
      const host = await run('dpkg', ['--get-selections']);
      const installed = new Set(host.stdout.match(/^[^\s:]+(?=\S*\s+(install|hold)$)/gm));
      const wanted = (plan.stdout.match(/(?<=^Inst )\S+/gm) ?? []).filter(
        (name) => included.test(name) || (/^lib(?!js)/.test(name) && !installed.has(name)),
      );
      return await tools.namedPackages(apt, [...new Set([...names, ...wanted])]);
    }),
  );
}

/** Downloads the packages that `choose` finds with a private apt in `dir`, and unpacks them in `root`. */
async function unpack(suite: string, root: string, dir: string, choose): Promise<void> {
  const mirror = tools.chooseDebianMirror(await tools.readAptSources('/etc/apt'));
  if (mirror === null) throw new Error('Cannot download packages: apt has no Debian mirror');
  const [arch, env] = [tools.thisArchitecture(), process.env];
  const apt = await tools.createPrivateApt({ dir, mirror, arch, env, suites: [suite] });
  await tools.updateLists(apt);
  const files = await choose(apt);
  await tools.downloadAll({ apt, files, dir, onBytes() {} });
  for (const { fileName } of files) await run('dpkg-deb', ['-x', join(dir, fileName), root]);
}
