/** A layer of an image: the same tree gives the same bytes, on any day and on any machine. */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { file, type Tree, treeOf } from './tree.ts';

export interface Blob {
  readonly mediaType: string;
  /** `sha256:…` of the content. */
  readonly digest: string;
  readonly content: Buffer;
}

export interface Layer extends Blob {
  /** Digest of the tar within. */
  readonly diffId: string;
  /** Bytes of its files. */
  readonly unpackedBytes: number;
  readonly tree: Tree;
  /** What is in it, for the image's history. */
  readonly comment: string;
}

const LAYER = 'application/vnd.oci.image.layer.v1.tar+gzip';
/** Unix time 0: whatever is later differs from build to build. */
const EPOCH = new Date(0);
const gzipped = promisify(gzip);

export async function layerOf(tree: Tree, comment: string): Promise<Layer> {
  const tar = await tarOf(tree);
  // Node writes no time and no name into the header.
  const content = await gzipped(tar, { level: 6 });
  const files = [...tree.values()].map((it) => (it.type === 'file' ? it.content.length : 0));
  return {
    mediaType: LAYER,
    digest: digestOf(content),
    content,
    diffId: digestOf(tar),
    unpackedBytes: files.reduce((sum, bytes) => sum + bytes, 0),
    tree,
    comment,
  };
}

/** Everything belongs to root: whoever runs the image can read it and change nothing. */
async function tarOf(tree: Tree): Promise<Buffer> {
  const archive = pack();
  const read = buffer(archive);
  const common = { mtime: EPOCH, uid: 0, gid: 0, uname: '', gname: '' };
  for (const [name, node] of tree) {
    switch (node.type) {
      case 'directory':
        archive.entry({ ...common, name: `${name}/`, type: 'directory', mode: node.mode });
        break;
      case 'link':
        archive.entry({ ...common, name, type: 'symlink', linkname: node.target, mode: 0o777 });
        break;
      case 'file':
        archive.entry({ ...common, name, mode: node.mode }, node.content);
        break;
    }
  }
  archive.finalize();
  return await read;
}

/** Plain files as one archive. */
export async function tarOfFiles(files: ReadonlyMap<string, Buffer>): Promise<Buffer> {
  return await tarOf(treeOf([...files].map(([path, content]) => [path, file(content)])));
}

export function digestOf(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}
