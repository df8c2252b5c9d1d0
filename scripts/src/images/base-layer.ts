/** The layer beneath node: shared libraries, certificates of authorities, a user. No shell, no package manager, nothing setuid. */
import { readdir, readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import type { DebianArchitecture, LockedPackage } from '@radondb/binaries';
import { CERTIFICATES, LIBRARIES, LOADERS, NONROOT } from './product.ts';
import { file, link, type Node, type Tree, treeOf } from './tree.ts';

/** @param root where the packages are unpacked */
export async function baseTree(
  root: string,
  arch: DebianArchitecture,
  packages: readonly LockedPackage[],
): Promise<Tree> {
  const entries: [string, Node][] = [
    ['etc/passwd', file(passwd())],
    ['etc/group', file(group())],
    ['etc/nsswitch.conf', file('passwd: files\ngroup: files\nhosts: files dns\n')],
    // What says to scanners where the libraries come from; the list of packages is the SBOM.
    [
      'etc/os-release',
      file('ID=debian\nVERSION_ID="13"\nPRETTY_NAME="Debian 13, libraries only"\n'),
    ],
    ['lib', link('usr/lib')],
    ['lib64', link('usr/lib64')],
    // Any runtime mounts something here; a read-only root has no place to make them.
    ['dev', { type: 'directory', mode: 0o755 }],
    ['proc', { type: 'directory', mode: 0o555 }],
    ['sys', { type: 'directory', mode: 0o555 }],
    ['tmp', { type: 'directory', mode: 0o1777 }],
    ['payload', { type: 'directory', mode: 0o755 }],
    ['etc/radondb', { type: 'directory', mode: 0o755 }],
    ['var/run/secrets/kubernetes.io/serviceaccount', { type: 'directory', mode: 0o755 }],
    [CERTIFICATES, file(await authorities(root))],
    ['usr/lib64', { type: 'directory', mode: 0o755 }],
  ];
  const folder = `usr/lib/${arch.triplet}`;
  for (const name of LIBRARIES)
    entries.push([
      `${folder}/${name}`,
      file(await readFile(await realpath(join(root, folder, name))), 0o755),
    ]);
  // A link in the package whose target is absolute on some architectures: here it is the file itself.
  entries.push([LOADERS[arch.name], file(await readFile(join(root, folder, arch.loader)), 0o755)]);
  for (const { name } of packages) {
    const copyright = await readFile(join(root, `usr/share/doc/${name}/copyright`)).catch(
      () => null,
    );
    // The libraries of GCC have theirs in gcc-14-base, by a link.
    if (copyright !== null) entries.push([`usr/share/doc/${name}/copyright`, file(copyright)]);
  }
  return treeOf(entries);
}

/** As update-ca-certificates does: Debian's own list, one after the other. */
async function authorities(root: string): Promise<Buffer> {
  const folder = join(root, 'usr/share/ca-certificates/mozilla');
  const names = (await readdir(folder)).filter((it) => it.endsWith('.crt')).toSorted();
  return Buffer.concat(await Promise.all(names.map((name) => readFile(join(folder, name)))));
}

function passwd(): string {
  const { name, id } = NONROOT;
  return `root:x:0:0:root:/:/nonexistent\n${name}:x:${id}:${id}:${name}:/:/nonexistent\n`;
}

function group(): string {
  return `root:x:0:\n${NONROOT.name}:x:${NONROOT.id}:\n`;
}
