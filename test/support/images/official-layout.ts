/** Debian's MySQL, moved to the paths of the official image, which the tests do not download. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { ARCH, aLayer, LOADER } from '../../../lib/binaries/test/registry/loopback.ts';

const MOVES = [
  [`usr/lib/${ARCH.triplet}/${ARCH.loader}`, LOADER],
  [`usr/lib/${ARCH.triplet}/libprotobuf`, 'usr/lib64/mysql/private/libprotobuf'],
  [`usr/lib/${ARCH.triplet}`, 'usr/lib64'],
  ['usr/lib/mysql', 'usr/lib64/mysql'],
  ['usr/share/mysql', 'usr/share/mysql-9.7'],
];

export async function officialLayers(debianRoot: string): Promise<Buffer[]> {
  const layer = async (...paths: string[]) => {
    const moves = MOVES.map(([from, to]) => `--transform=s,^${from},${to},`);
    // Oracle Linux has read-only directories.
    const args = ['-c', '-I', 'gzip -1', '--mode=a-w', ...moves, '-C', debianRoot, ...paths];
    return (await promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: 2 ** 30 }))
      .stdout;
  };
  const links = ['bin', 'sbin', 'lib', 'lib64'];
  return [
    await aLayer(...links.map((name) => ({ name, type: 'symlink', linkname: `usr/${name}` }))),
    await layer(`usr/lib/${ARCH.triplet}`),
    await layer(
      'usr/sbin/mysqld',
      'usr/bin/mysql',
      'usr/bin/mysqldump',
      'usr/lib/mysql',
      'usr/share/mysql',
    ),
  ];
}
