/** Creates folders that replace the root file systems of images, with links to local programs. */
import { chmod, mkdir, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { seriesOf } from '@radondb/api';
import {
  type FetchProgress,
  findMysqld,
  type MysqlInstallation,
  ToolMissingError,
} from '@radondb/binaries';
import { quote } from '@radondb/runtime/command';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { seriesOfImage } from '../image-series.ts';
import type { Programs } from '../programs.ts';
import { UnsupportedPodError } from './container-process.ts';

export interface ImageOptions {
  /** The parent of the image folders. */
  readonly folder: string;
  readonly mysqld: MysqlInstallation;
  /** Used to find mysqld for other MySQL release series. */
  readonly env: NodeJS.ProcessEnv;
  /** Cancels a download of MySQL. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: FetchProgress) => void;
  /**
   * The path of setpriv, or null if it is not installed. It kills mysqld when the agent exits, as a
   * container does when PID 1 exits.
   */
  readonly setpriv: string | null;
  readonly agentImage: string;
  readonly programs: Programs;
}

/**
 * Returns a function that maps an image name to its folder. That function throws
 * UnsupportedPodError if the image's MySQL series is not available.
 */
export async function prepareImages(
  options: ImageOptions,
): Promise<(image: string) => Promise<string>> {
  const { folder, agentImage, mysqld } = options;
  const agent = join(folder, 'agent');
  await link(process.execPath, join(agent, 'radondb', 'node'));
  for (const name of ['agent', 'worker', 'install'] as const)
    await link(options.programs[name], join(agent, 'radondb', `${name}.mjs`));
  const roots = new Map<string | undefined, Promise<string>>();
  const failures = new Map<string, string>();
  const own = seriesOf(mysqld.version);
  roots.set(own, Promise.resolve(await mysqlRoot(join(folder, 'mysql'), mysqld, options)));
  return async (image) => {
    if (image === agentImage) return agent;
    const series = seriesOfImage(image) ?? own ?? '';
    const root = roots.getOrInsertComputed(series, () =>
      serverOf(series, options, failures).then((it) =>
        mysqlRoot(join(folder, `mysql-${series}`), it, options),
      ),
    );
    // Do not cache a failure: the user may install the server before the kubelet retries.
    root.catch(() => roots.delete(series));
    return await root;
  };
}

async function mysqlRoot(
  root: string,
  mysqld: MysqlInstallation,
  { setpriv }: ImageOptions,
): Promise<string> {
  const program = join(root, 'usr', 'sbin', 'mysqld');
  await mkdir(dirname(program), { recursive: true });
  await writeFileAtomic(program, wrapper(mysqld, setpriv));
  await chmod(program, 0o755);
  return root;
}

async function link(target: string, path: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await rm(path, { force: true });
  await symlink(target, path);
}

/**
 * A script that starts mysqld, because a downloaded MySQL needs its own dynamic loader and folders.
 * With `exec`, mysqld keeps the PID of the script.
 */
function wrapper(mysqld: MysqlInstallation, setpriv: string | null): string {
  const before = setpriv === null ? [] : [setpriv, '--pdeathsig', 'KILL'];
  const command = [...before, mysqld.mysqld.file, ...mysqld.mysqld.args].map(quote).join(' ');
  return `#!/bin/sh\nexec ${command} "$@" ${mysqld.serverArgs.map(quote).join(' ')}\n`;
}

/**
 * A cluster gets only its own series: another one would upgrade or refuse its data. A download
 * in `failures` is not repeated, because the kubelet retries for as long as the pod exists.
 *
 * @throws UnsupportedPodError if no server of that series can be found or downloaded
 */
async function serverOf(
  series: string,
  { env, signal, onProgress }: ImageOptions,
  failures: Map<string, string>,
): Promise<MysqlInstallation> {
  try {
    const fetch = failures.has(series) ? 'never' : 'when-missing';
    return await findMysqld({ env, series, fetch, signal, onProgress });
  } catch (error) {
    if (!(error instanceof ToolMissingError)) throw error;
    if (!failures.has(series)) failures.set(series, error.message);
    throw new UnsupportedPodError(`the image needs MySQL ${series}. ${failures.get(series)}`);
  }
}
