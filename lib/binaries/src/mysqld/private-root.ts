import { existsSync } from 'node:fs';
import { lstat, mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandSpec } from '../command.ts';
import type { DebianArchitecture } from './platform.ts';
import type { MysqlInstallation } from './types.ts';
import { SUPPORTED_SERIES } from './version.ts';

/**
 * The commands and paths inside a folder into which Debian's packages or an image were unpacked.
 */
export type PrivateRoot = Pick<
  MysqlInstallation,
  'mysqld' | 'mysql' | 'mysqlbinlog' | 'mysqldump' | 'pluginDir' | 'serverArgs'
>;

/**
 * Everything runs through the root's own dynamic loader: its C library differs from the host's,
 * and the paths that are compiled in (`/usr/share/mysql`, …) are not there on the host.
 */
export function describePrivateRoot(root: string, arch: DebianArchitecture): PrivateRoot {
  const usr = join(root, 'usr');
  const isOracle = existsSync(join(usr, 'lib64/mysql'));
  const { loader, pluginDir, shareDir } = (isOracle ? oracleLayout : debianLayout)(usr, arch);
  const command = (path: string): CommandSpec => ({
    file: loader.file,
    args: [...loader.args, join(root, path)],
  });
  const client = (path: string): CommandSpec | null =>
    existsSync(join(root, path)) ? command(path) : null;
  return {
    mysqld: command('usr/sbin/mysqld'),
    mysql: client('usr/bin/mysql'),
    mysqlbinlog: client('usr/bin/mysqlbinlog'),
    mysqldump: client('usr/bin/mysqldump'),
    pluginDir,
    serverArgs: [
      '--secure-file-priv=NULL',
      `--lc-messages-dir=${shareDir}`,
      `--character-sets-dir=${join(shareDir, 'charsets')}`,
      `--plugin-dir=${pluginDir}`,
    ],
  };
}

type Layout = {
  readonly loader: CommandSpec;
  readonly pluginDir: string;
  readonly shareDir: string;
};

function debianLayout(usr: string, arch: DebianArchitecture): Layout {
  const libraries = join(usr, 'lib', arch.triplet);
  return {
    loader: { file: join(libraries, arch.loader), args: ['--library-path', libraries] },
    pluginDir: join(usr, 'lib/mysql/plugin'),
    shareDir: join(usr, 'share/mysql'),
  };
}

/** The official image: Oracle Linux with the package mysql-community-server-minimal. */
function oracleLayout(usr: string, arch: DebianArchitecture): Layout {
  const loader = join(usr, arch.name === 'arm64' ? 'lib' : 'lib64', arch.loader);
  const libraries = `${join(usr, 'lib64/mysql/private')}:${join(usr, 'lib64')}`;
  const shareDirs = SUPPORTED_SERIES.map((series) => join(usr, `share/mysql-${series}`));
  return {
    // On Fedora, the image's OpenSSL would read the configuration of the host's newer one.
    loader: {
      file: '/usr/bin/env',
      args: ['OPENSSL_CONF=/dev/null', loader, '--library-path', libraries],
    },
    pluginDir: join(usr, 'lib64/mysql/plugin'),
    shareDir: shareDirs.find((it) => existsSync(it)) ?? join(usr, 'share/mysql'),
  };
}

/**
 * Makes `bin`, `sbin`, `lib`, `lib64` links into `usr/`. Debian's packages put their files under
 * `usr/` and leave these links to base-files, which is not among them; with the links the folder
 * also works as a container image's root, where the loader is asked for under /lib64.
 */
export async function linkMergedUsr(root: string): Promise<void> {
  for (const name of ['bin', 'sbin', 'lib', 'lib64']) {
    await mkdir(join(root, 'usr', name), { recursive: true });
    const present = await lstat(join(root, name)).catch(() => null);
    if (present === null) await symlink(join('usr', name), join(root, name));
  }
}
