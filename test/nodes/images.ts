/** The images that the nodes are given: the operator's and the agent's of this checkout, and MySQL's. Made while the program still has the machine's network. */
import { access, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DEFAULT_MYSQL_IMAGES } from '@radondb/api';
import { findMysqld, findMysqlSeries, howToInstall, runCommand } from '@radondb/binaries';
import { layoutArchive } from './layout-archive.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const FOLDER = join(ROOT, '.build/nodes');
export const MYSQL_IMAGE = DEFAULT_MYSQL_IMAGES['9.7'];
/** The defaults of earlier releases. */
export const RELEASED_MYSQL_IMAGES = [
  'docker.io/library/mysql:9.7',
  'docker.io/library/mysql:9.7.4',
];
/** Every node unpacks what is in the image. */
const UNUSED = ['usr/share/perl', 'usr/share/doc', 'usr/share/man'];
const BUILD_WITHIN_MS = 240_000;

/** @returns archives for `importImages` */
export async function prepareImages(): Promise<readonly string[]> {
  await mkdir(FOLDER, { recursive: true });
  return [await ownImages(), await mysqlImage()];
}

async function ownImages(): Promise<string> {
  const file = join(FOLDER, 'images.tar');
  const part = `${file}.${process.pid}`;
  const args = [join(ROOT, 'scripts/src/images/main.ts'), '--out', join(FOLDER, 'images')];
  const built = await runCommand(
    { file: process.execPath, args },
    { args: ['--tar', part], timeoutMs: BUILD_WITHIN_MS },
  );
  if (built.code !== 0) throw new Error(`the images cannot be built: ${built.stderr}`);
  await rename(part, file);
  return file;
}

/** What an upgrade comes from: the images of another revision of this repository, under the version `previous`, and what installs them. */
export interface PreviousVersion {
  readonly archive: string;
  readonly manifest: string;
}

/** @param revision a commit, tag or branch. @throws Error with what git or its own build said */
export async function previousVersion(revision: string): Promise<PreviousVersion> {
  const run = async (file: string, args: readonly string[]): Promise<string> => {
    const command = { file, args: [...args] };
    const { code, stdout, stderr } = await runCommand(command, { timeoutMs: BUILD_WITHIN_MS });
    if (code !== 0) throw new Error(`${file} ${args.join(' ')}: ${stderr.trim()}`);
    return stdout;
  };
  const commit = (await run('git', ['-C', ROOT, 'rev-parse', `${revision}^{commit}`])).trim();
  const folder = join(FOLDER, `revision-${commit.slice(0, 12)}`);
  const archive = `${folder}.tar`;
  const manifest = join(folder, 'manifests/install.yaml');
  const isThere = await access(archive).then(
    () => true,
    () => false,
  );
  if (isThere) return { archive, manifest };
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  // An earlier agent may not work with today's dependencies, so npm replaces those that differ.
  // It rewrites .package-lock.json in place, which must therefore not stay a hard link.
  const script = `git -C "$0" archive "$1" | tar -x -C "$2" && cp -al "$0/node_modules" "$2" &&
    cd "$2" && rm -f node_modules/.package-lock.json &&
    exec npm install --no-save --prefer-offline --no-audit --no-fund`;
  await run('sh', ['-c', script, ROOT, commit, folder]);
  const built = ['scripts/src/images/main.ts', '--out', join(folder, '.build/images')];
  await run(process.execPath, [
    join(folder, built[0] ?? ''),
    ...built.slice(1),
    '--tar',
    `${archive}.part`,
  ]);
  await rename(`${archive}.part`, archive);
  return { archive, manifest };
}

/** A quarter of a gigabyte that changes with its version only: kept. */
export async function mysqlImage(): Promise<string> {
  await mkdir(FOLDER, { recursive: true });
  const tree = await debianRoot();
  const file = join(FOLDER, `${basename(tree)}-with-client-as-${MYSQL_IMAGE.split(':')[1]}.tar`);
  const isThere = await access(file).then(
    () => true,
    () => false,
  );
  if (isThere) return file;
  const part = `${file}.${process.pid}`;
  const entrypoint = ['/usr/sbin/mysqld'];
  // `helm test` runs the client.
  const programs = (await readdir(join(tree, 'usr/bin'))).filter((name) => name !== 'mysql');
  await layoutArchive({
    file: part,
    name: MYSQL_IMAGE,
    aliases: RELEASED_MYSQL_IMAGES,
    entrypoint,
    tree,
    without: [...UNUSED, ...programs.map((name) => `usr/bin/${name}`)],
  });
  await rename(part, file);
  return file;
}

/** Stands for the newest official image: the same server, edited to report the fourth part of that tag. */
export async function updatedMysqlImage(): Promise<string> {
  const [tree, file] = [join(FOLDER, 'mysql-updated'), join(FOLDER, 'mysql-updated.tar')];
  const version = MYSQL_IMAGE.split(':')[1] ?? '';
  const built = version.replace(/\d+$/, '0').replaceAll('.', '[.]');
  const script = 'cp -al "$1" "$0" && LC_ALL=C sed -i "s/$2/$3/g" "$0/usr/sbin/mysqld"';
  const args = ['-c', script, tree, await debianRoot(), built, version];
  try {
    const { code, stderr } = await runCommand({ file: 'sh', args });
    if (code !== 0) throw new Error(`the image ${MYSQL_IMAGE} cannot be built: ${stderr}`);
    const [entrypoint, without] = [['/usr/sbin/mysqld'], [...UNUSED, 'usr/bin']];
    await layoutArchive({ file, name: MYSQL_IMAGE, entrypoint, tree, without });
    return file;
  } finally {
    await rm(tree, { recursive: true, force: true });
  }
}

async function debianRoot(): Promise<string> {
  const { mysqld } = await findMysqld({ env: process.env, fetch: 'never' });
  const tree = /^(\/.+)\/usr\/sbin\/mysqld$/.exec(mysqld.args.at(-1) ?? '')?.[1];
  if (tree === undefined)
    throw new Error(
      'the MySQL of this machine is no root of its own: npm run tools -- --fetch, without RADONDB_MYSQLD',
    );
  return tree;
}

/** Stands for the official image of 8.4: conda-forge's server in /usr of the Debian root. */
export async function mysql84Image(): Promise<string> {
  const server = await findMysqlSeries('8.4', process.env);
  if (server === null) throw new Error(`MySQL 8.4 is missing: ${howToInstall('8.4')}`);
  const [tree, file] = [join(FOLDER, 'mysql-8.4'), join(FOLDER, 'mysql-8.4.tar')];
  const script = `mkdir -p "$0" && cp -a "$1/." "$0" && cd "$0/usr" && rm -rf share/mysql sbin/mysqld &&
    cp -a "$2/lib/plugin" "$2"/lib/*.so* lib && cp -a "$2/share/mysql" share && cp "$2/bin/mysqld" sbin`;
  const args = ['-c', script, tree, await debianRoot(), dirname(dirname(server.mysqld.file))];
  try {
    const { code, stderr } = await runCommand({ file: 'sh', args });
    if (code !== 0) throw new Error(`the image of MySQL 8.4 cannot be built: ${stderr}`);
    const name = `docker.io/library/mysql:${DEFAULT_MYSQL_IMAGES['8.4'].split(':')[1]}`;
    const without = [...UNUSED, 'usr/bin', 'usr/lib/mysql'];
    await layoutArchive({ file, name, entrypoint: ['/usr/sbin/mysqld'], tree, without });
    return file;
  } finally {
    await rm(tree, { recursive: true, force: true });
  }
}
