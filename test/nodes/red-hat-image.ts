/**
 * MySQL 8.4 on the C and C++ libraries of the official image, which is based on Oracle Linux 9. All
 * parts come from conda-forge, whose sysroot repackages glibc from a rebuild of Red Hat's system.
 */
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';
import { findMysqlSeries, howToInstall, runCommand } from '@radondb/binaries';
import { installFromConda } from '../../lib/binaries/src/conda.ts';
import { cached } from '../support/machine/cached-programs.ts';
import { layoutArchive } from './layout-archive.ts';

export const RED_HAT_IMAGE = join(import.meta.dirname, '../../.build/nodes/mysql-8.4-red-hat.tar');
const SYSTEM = ['sysroot_linux-64=2.34', 'libstdcxx-ng=11', 'libgcc-ng=11'];

/** Only mysqld looks into /usr/lib, through its RPATH. Like the official image, it lacks libatomic. */
const ASSEMBLE = `mkdir -p "$0" && cd "$0" && mkdir -p etc usr/lib usr/sbin usr/share var/lib/mysql &&
  mkdir -m 1777 tmp && cp -a "$1/lib64" usr && ln -s usr/lib64 lib64 &&
  cp -a "$2/lib/plugin" "$2"/lib/*.so* usr/lib && rm -f usr/lib*/libatomic* &&
  cp -a "$2/share/mysql" usr/share && cp "$2/bin/mysqld" usr/sbin &&
  echo mysql:x:999:999::/var/lib/mysql:/bin/bash >etc/passwd && echo mysql:x:999: >etc/group`;
const COPY_SYSTEM = `mkdir "$0/lib64" && cp -a "$1"/x86_64-conda-linux-gnu/sysroot/lib64/. "$0/lib64" &&
  cp -L "$1/lib/libstdc++.so.6" "$1/lib/libgcc_s.so.1" "$0/lib64" && find "$0" -name '*.a' -delete`;

/** Writes `RED_HAT_IMAGE`, with the name of the default image of 8.4. */
export async function buildRedHatImage(): Promise<void> {
  const server = await findMysqlSeries('8.4', process.env);
  if (server === null) throw new Error(`MySQL 8.4 is missing: ${howToInstall('8.4')}`);
  const system = await cached('red-hat-libraries', [SYSTEM, COPY_SYSTEM], async (folder, work) => {
    const problem = await installFromConda(join(work, 'prefix'), SYSTEM, process.env);
    if (problem !== null) throw new Error(`Cannot install ${SYSTEM.join(', ')}: ${problem}`);
    await shell(COPY_SYSTEM, folder, join(work, 'prefix'));
  });
  const tree = `${RED_HAT_IMAGE}.${process.pid}`;
  await mkdir(dirname(tree), { recursive: true });
  try {
    await shell(ASSEMBLE, tree, system, dirname(dirname(server.mysqld.file)));
    const [name, entrypoint] = [DEFAULT_MYSQL_IMAGES['8.4'], ['/usr/sbin/mysqld']];
    await layoutArchive({ file: RED_HAT_IMAGE, name, entrypoint, tree });
  } finally {
    await rm(tree, { recursive: true, force: true });
  }
}

async function shell(script: string, ...args: string[]): Promise<void> {
  const { code, stderr } = await runCommand({ file: 'sh', args: ['-c', script, ...args] });
  if (code !== 0) throw new Error(`Cannot build the image of MySQL 8.4: ${stderr}`);
}
