// `npm run images`: builds the operator's and the agent's image, and optionally pushes them.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  ARCHITECTURES,
  type DebianArchitecture,
  ToolMissingError,
  thisArchitecture,
} from '@radondb/binaries';
import { type Built, buildImages, productVersion, ROOT } from './build.ts';
import { tarOfFiles } from './layer.ts';
import { ImageInputError } from './lock.ts';
import { type BuiltImage, layoutEntries, layoutFiles, writeFiles } from './oci.ts';
import { pushLayout, pushWithDocker, requireProgram } from './push.ts';
import { helmValuesFor, manifestFor, parseRegistry } from './pushed.ts';
import { writeRoot } from './root-folder.ts';
import { updateLock } from './update-lock.ts';

const USAGE = `npm run images -- [--push REGISTRY [--insecure] [--docker]] [--arch LIST] [OPTION…]
  --push REGISTRY  push to HOST[:PORT][/PATH] and print the manifest that installs these images
  --insecure       allow a registry with plain HTTP or a certificate that cannot be verified
  --docker         build and push with docker buildx, for systems other than Debian
  --arch LIST      amd64, arm64 or amd64,arm64; default: both with --push, otherwise this machine's
  --out FOLDER     where the OCI layout goes; default .build/images
  --tar FILE       the layout as one archive besides: ctr -n k8s.io images import, docker load, podman load
  --roots FOLDER   each image's root file system as a folder, for the Dockerfile
  --revision SHA   the commit, for the label org.opencontainers.image.revision
  --created TIME   ISO 8601, for the label org.opencontainers.image.created; default SOURCE_DATE_EPOCH, else 1970
  --update-lock    rewrite scripts/images.lock.json from the mirror and npm (for maintainers)
`;

const OPTIONS = {
  push: { type: 'string' },
  insecure: { type: 'boolean' },
  docker: { type: 'boolean' },
  arch: { type: 'string' },
  out: { type: 'string' },
  tar: { type: 'string' },
  roots: { type: 'string' },
  revision: { type: 'string' },
  created: { type: 'string' },
  'update-lock': { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

type Flags = ReturnType<typeof parseArgs<{ options: typeof OPTIONS }>>['values'];

async function main(args: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const { values: flags } = parseArgs({ args: [...args], options: OPTIONS });
  if (flags.help === true) {
    process.stdout.write(USAGE);
  } else if (flags['update-lock'] === true) {
    await updateLock(env);
    process.stdout.write('scripts/images.lock.json is written; read its difference\n');
  } else if (flags.push === undefined) {
    if (flags.docker === true || flags.insecure === true)
      throw new ImageInputError('--docker and --insecure need --push REGISTRY.');
    await build(flags, env, (text) => process.stdout.write(text));
    process.stdout.write(`${outFolder(flags)}\n`);
  } else {
    process.stdout.write(await push(parseRegistry(flags.push), flags, env));
  }
  return 0;
}

/** Writes the layout, and the archive and root folders if requested. */
async function build(
  flags: Flags,
  env: NodeJS.ProcessEnv,
  report: (text: string) => void,
): Promise<readonly BuiltImage[]> {
  if (thisArchitecture() === null)
    throw new ImageInputError(
      'The images are built on Debian. On other systems, use --push REGISTRY --docker.',
    );
  const chosen = architectures(flags);
  if (flags.roots !== undefined && chosen.length > 1)
    throw new ImageInputError('--roots needs one architecture: add --arch amd64 or --arch arm64.');
  const metadata = { revision: flags.revision ?? null, created: createdAt(flags.created, env) };
  const onUpdated = (warning: string): void => void process.stderr.write(`Warning: ${warning}\n`);
  const images: BuiltImage[] = [];
  const sboms = new Map<string, Buffer>();
  for (const arch of chosen) {
    process.stderr.write(`Building the images for ${arch.name}\n`);
    const built = await buildImages({ env, arch, onUpdated, ...metadata });
    images.push(...built.images);
    const suffix = chosen.length > 1 ? `-${arch.name}` : '';
    for (const [name, sbom] of built.sboms)
      sboms.set(`${name}${suffix}.cdx.json`, Buffer.from(sbom));
    report(describe(built, arch.name));
  }
  const files = layoutFiles(images);
  await rm(outFolder(flags), { recursive: true, force: true });
  await writeFiles(outFolder(flags), new Map([...files, ...sboms]));
  if (flags.tar !== undefined) await writeFile(flags.tar, await tarOfFiles(files));
  for (const { spec, layers } of flags.roots === undefined ? [] : images)
    await writeRoot(join(resolve(flags.roots ?? ''), spec.name), layers);
  return images;
}

/** @returns the manifest. Everything else goes to standard error, so that it can be piped. */
async function push(registry: string, flags: Flags, env: NodeJS.ProcessEnv): Promise<string> {
  const { tar, roots, revision, created } = flags;
  if (flags.docker === true && (tar ?? roots ?? revision ?? created) !== undefined)
    throw new ImageInputError('--docker does not support --tar, --roots, --revision or --created.');
  await requireProgram(flags.docker === true ? 'docker' : 'skopeo', env);
  const onProgress = (text: string): void => void process.stderr.write(text);
  const version = await productVersion();
  const options = { registry, isInsecure: flags.insecure === true, version, env, onProgress };
  const out = outFolder(flags);
  const pushed =
    flags.docker === true
      ? await pushWithDocker(ROOT, architectures(flags), options)
      : await pushLayout(out, layoutEntries(await build(flags, env, onProgress)), options);
  const values = join(out, 'values.json');
  await mkdir(out, { recursive: true });
  await writeFile(values, helmValuesFor(pushed));
  onProgress(`To install with Helm instead, pass --values ${values}\n`);
  return manifestFor(await readFile(join(ROOT, 'manifests/install.yaml'), 'utf8'), version, pushed);
}

function outFolder(flags: Flags): string {
  return resolve(flags.out ?? join(ROOT, '.build/images'));
}

function architectures({ arch, push: registry }: Flags): readonly DebianArchitecture[] {
  const all = Object.values(ARCHITECTURES);
  if (arch === undefined)
    return registry === undefined ? all.filter((it) => it === thisArchitecture()) : all;
  const names = arch.split(',').map((name) => name.trim().replace(/^linux\//, ''));
  if (!names.every((name) => Object.hasOwn(ARCHITECTURES, name)))
    throw new ImageInputError(`--arch ${arch} is not supported. Use amd64, arm64 or amd64,arm64.`);
  return all.filter(({ name }) => names.includes(name));
}

/** @throws TypeError naming what is no time */
function createdAt(told: string | undefined, env: NodeJS.ProcessEnv): string {
  const epoch = env['SOURCE_DATE_EPOCH'];
  const text = told ?? (epoch === undefined ? 0 : Number(epoch) * 1_000);
  const time = new Date(text);
  if (Number.isNaN(time.getTime()))
    throw new TypeError(
      told === undefined
        ? `SOURCE_DATE_EPOCH=${epoch} is no number of seconds`
        : `--created ${told} is no time`,
    );
  return time.toISOString().replace('.000Z', 'Z');
}

function describe({ images }: Built, architecture: string): string {
  const mebibytes = (bytes: number) => `${(bytes / 1024 ** 2).toFixed(1)} MiB`;
  const lines = images.flatMap(({ reference, layers, manifest }) => {
    const sum = (of: (layer: (typeof layers)[number]) => number) =>
      layers.reduce((total, layer) => total + of(layer), 0);
    const packed = sum((it) => it.content.length);
    const unpacked = sum((it) => it.unpackedBytes);
    return [
      `${reference}  ${architecture}  ${manifest.digest}  ${mebibytes(packed)} to pull, ${mebibytes(unpacked)} unpacked`,
      ...layers.map(
        (it) => `  ${mebibytes(it.content.length).padStart(9)}  ${it.digest}  ${it.comment}`,
      ),
    ];
  });
  return `${lines.join('\n')}\n`;
}

try {
  process.exitCode = await main(process.argv.slice(2), process.env);
} catch (error) {
  const isForPeople =
    error instanceof ImageInputError ||
    error instanceof ToolMissingError ||
    error instanceof TypeError;
  if (!isForPeople) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
