/** Publishes the images in the user's registry, with skopeo or with Docker. */
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type DebianArchitecture, findOnPath, runCommand } from '@radondb/binaries';
import { ImageInputError } from './lock.ts';
import type { LayoutEntry } from './oci.ts';
import { IMAGES } from './product.ts';
import { type PushedImage, repositoryIn } from './pushed.ts';

export interface PushOptions {
  /** `HOST[:PORT][/PATH]` */
  readonly registry: string;
  /** Allows plain HTTP and certificates that cannot be verified. */
  readonly isInsecure: boolean;
  readonly version: string;
  readonly env: NodeJS.ProcessEnv;
  readonly onProgress: (text: string) => void;
}

/** @throws ImageInputError, so that a missing program is reported before the build */
export async function requireProgram(
  name: 'skopeo' | 'docker',
  env: NodeJS.ProcessEnv,
): Promise<void> {
  if ((await findOnPath(name, env)).length > 0) return;
  throw new ImageInputError(
    name === 'skopeo'
      ? 'Cannot push the images: skopeo is not on PATH. Run apt-get install skopeo, or add --docker to build with Docker.'
      : 'Cannot build with --docker: docker is not on PATH.',
  );
}

/**
 * Each build gets a tag of its own. A running cluster keeps its agent image until it restarts, and
 * a registry may delete an image whose tag has moved.
 */
export async function pushLayout(
  layout: string,
  entries: readonly LayoutEntry[],
  options: PushOptions,
): Promise<readonly PushedImage[]> {
  const pushed: PushedImage[] = [];
  for (const { spec, reference, root } of entries) {
    const repository = repositoryIn(options.registry, spec);
    const tag = `${options.version}-${root.digest.slice('sha256:'.length).slice(0, 12)}`;
    const flags = ['--all', '--preserve-digests', '--retry-times=2'];
    if (options.isInsecure) flags.push('--dest-tls-verify=false');
    const copy = ['copy', ...flags, `oci:.:${reference}`, `docker://${repository}:${tag}`];
    options.onProgress(`Pushing ${repository}:${tag}\n`);
    const { env } = options;
    const { code, stderr } = await runCommand({ file: 'skopeo', args: copy }, { env, cwd: layout });
    if (code !== 0) throw pushError(repository, stderr, options.registry);
    pushed.push({ spec, repository, tag, digest: root.digest });
  }
  return pushed;
}

/** For systems other than Debian: the Dockerfile runs the same builder in a container. */
export async function pushWithDocker(
  checkout: string,
  architectures: readonly DebianArchitecture[],
  options: PushOptions,
): Promise<readonly PushedImage[]> {
  const { env, onProgress } = options;
  const tag = `${options.version}-${new Date().toISOString().replaceAll(/\D/g, '').slice(0, 14)}`;
  const platforms = architectures.map(({ name }) => `linux/${name}`).join(',');
  const advice =
    architectures.length > 1
      ? '\nIf it cannot build several platforms, run docker buildx create --use, or add --arch amd64 or --arch arm64.'
      : '';
  await using folder = await mkdtempDisposable(join(tmpdir(), 'radondb-push-'));
  const pushed: PushedImage[] = [];
  for (const spec of IMAGES) {
    const repository = repositoryIn(options.registry, spec);
    const metadata = join(folder.path, `${spec.name}.json`);
    const args = [
      'buildx',
      'build',
      `--platform=${platforms}`,
      `--target=${spec.name}`,
      `--tag=${repository}:${tag}`,
      `--metadata-file=${metadata}`,
      `--output=type=image,push=true,registry.insecure=${options.isInsecure}`,
      checkout,
    ];
    const { code } = await runCommand({ file: 'docker', args }, { env, onStderr: onProgress });
    if (code !== 0)
      throw new ImageInputError(`Docker could not build and push ${repository}.${advice}`);
    const written = JSON.parse(await readFile(metadata, 'utf8')) as Record<string, string>;
    const digest = written['containerimage.digest'];
    if (digest === undefined)
      throw new ImageInputError(`Docker reported no digest for ${repository}:${tag}.`);
    pushed.push({ spec, repository, tag, digest });
  }
  return pushed;
}

function pushError(repository: string, stderr: string, registry: string): ImageInputError {
  const cause = stderr.trim().split('\n').at(-1) ?? '';
  const advice = /unauthorized|denied|authentication required|invalid username/i.test(cause)
    ? `\nLog in first: skopeo login ${registry.split('/')[0]}`
    : /HTTP response to HTTPS|x509/.test(cause)
      ? '\nFor a registry with plain HTTP or a self-signed certificate, add --insecure.'
      : '';
  return new ImageInputError(`Cannot push ${repository}: ${cause}${advice}`);
}
