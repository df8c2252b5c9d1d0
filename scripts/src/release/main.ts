// `npm run release`: builds every file of a release into one folder. It publishes nothing.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { DEFAULT_REGISTRY } from '@radondb/api';
import { ToolMissingError, thisArchitecture } from '@radondb/binaries';
import { findStale } from '../generated/generator.ts';
import { GENERATORS } from '../generators.ts';
import { productVersion, ROOT } from '../images/build.ts';
import { ImageInputError } from '../images/lock.ts';
import { parseRegistry } from '../images/pushed.ts';
import { readCommit } from './checkout.ts';
import { checkTag, ReleaseError } from './checks.ts';
import { buildChart, buildImagesAndManifest } from './kubernetes.ts';
import { buildPackages, type Files } from './packages.ts';

const USAGE = `npm run release -- [OPTION…]
  --registry REGISTRY  HOST[:PORT][/PATH] where the images will be published; default ${DEFAULT_REGISTRY}
  --repository URL     the Git repository that the npm packages name as their source
  --tag TAG            refuse unless TAG is v and the version, and everything is committed
  --out FOLDER         a new or empty folder; default .build/release, which is replaced
`;

const OPTIONS = {
  registry: { type: 'string', default: DEFAULT_REGISTRY },
  repository: { type: 'string' },
  tag: { type: 'string' },
  out: { type: 'string' },
  help: { type: 'boolean' },
} as const;

async function main(): Promise<void> {
  const { values: flags } = parseArgs({ options: OPTIONS });
  if (flags.help === true) return void process.stdout.write(USAGE);
  const version = await productVersion();
  const target = { version, registry: parseRegistry(flags.registry, '--registry') };
  if (flags.repository !== undefined && !/^https:\/\/[^\s@]+$/.test(flags.repository))
    throw new ReleaseError('--repository must be an https:// URL without credentials.');
  const out = resolve(flags.out ?? join(ROOT, '.build/release'));
  if (flags.out !== undefined && existsSync(out) && (await readdir(out)).length > 0)
    throw new ReleaseError(`Cannot write the release to ${out}: the folder is not empty.`);
  const commit = await readCommit();
  const hasUncommittedChanges = commit.revision === null;
  if (flags.tag !== undefined) {
    const upgradeNotes = await readFile(join(ROOT, 'docs/upgrade-notes.md'), 'utf8');
    checkTag(flags.tag, { version, hasUncommittedChanges, upgradeNotes });
  }
  const stale = await findStale(ROOT, GENERATORS);
  if (stale.length > 0)
    throw new ReleaseError(
      `These files are out of date: ${stale.join(', ')}. Run npm run generate.`,
    );
  if (thisArchitecture() === null)
    throw new ReleaseError('A release is built on Debian, for amd64 or arm64.');
  if (hasUncommittedChanges) report('The release includes uncommitted changes.');

  report(`Building the images of ${version} for amd64 and arm64`);
  const images = await buildImagesAndManifest(target, commit);
  report('Building the charts and the npm packages');
  const files = [
    ...images,
    ...(await buildChart('radondb-mysql', target)),
    ...(await buildChart('radondb-mysql-cluster', target)),
    ...(await buildPackages(flags.repository)),
  ];

  if (flags.out === undefined) await rm(out, { recursive: true, force: true });
  await mkdir(out, { recursive: true });
  for (const [name, content] of files) await writeFile(join(out, name), content);
  // Written last, so that a folder with this file is complete.
  const checksums = checksumsOf(files);
  await writeFile(join(out, 'SHA256SUMS'), checksums);
  process.stdout.write(`${checksums}${out}\n`);
}

/** In the format of `sha256sum`. */
function checksumsOf(files: Files): string {
  return files
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, content]) => `${createHash('sha256').update(content).digest('hex')}  ${name}\n`)
    .join('');
}

function report(text: string): void {
  process.stderr.write(`${text}\n`);
}

try {
  await main();
} catch (error) {
  const isExplained =
    error instanceof ReleaseError ||
    error instanceof ImageInputError ||
    error instanceof ToolMissingError ||
    (error instanceof Error && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS'));
  if (!isExplained) throw error;
  report(error.message);
  process.exitCode = 1;
}
