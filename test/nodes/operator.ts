/** The operator as it is shipped: manifests/install.yaml. */
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import { bindingCommand, writeKustomization } from '../support/install/namespace-list.ts';
import type { NodeCluster } from './cluster.ts';
import type { PreviousVersion } from './images.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
export const IMAGES = ['registry.invalid/mysql-operator', 'registry.invalid/mysql-agent'];
export const OPERATOR_NAMESPACE = 'radondb-system';

/** Settles when its Deployments are Available. @param file of another version. @throws Error with what kubectl said */
export async function installOperator(
  cluster: NodeCluster,
  file = join(ROOT, 'manifests/install.yaml'),
): Promise<void> {
  const objects = parseAllDocuments(await readFile(file, 'utf8')).map((it) => it.toJS());
  if (objects.length < 20) throw new Error(`${file} has ${objects.length} objects`);
  await ok(cluster, ['apply', '-f', file]);
  const all = ['deployment', '--all', '--for=condition=Available', '--timeout=300s'];
  await ok(cluster, ['wait', '-n', OPERATOR_NAMESPACE, ...all], 310_000);
}

/** Limits the installed operator to existing namespaces, as the install guide does. Null lifts the limit. */
export async function limitOperator(
  nodes: NodeCluster,
  namespaces: readonly string[] | null,
): Promise<void> {
  const selector = '--field-selector=metadata.name=radondb-controller-namespace';
  if (namespaces === null) await ok(nodes, ['apply', '-f', join(ROOT, 'manifests/install.yaml')]);
  await ok(nodes, ['delete', 'rolebindings', '--all-namespaces', selector]);
  if (namespaces !== null) {
    for (const namespace of namespaces) await ok(nodes, bindingCommand(namespace));
    const folder = await mkdtemp(join(nodes.folder, 'limited-'));
    await writeKustomization(folder, namespaces);
    await ok(nodes, ['apply', '-k', folder]);
  }
  const rollout = ['rollout', 'status', '-n', OPERATOR_NAMESPACE, '--timeout=300s'];
  for (const name of ['controller', 'webhook'])
    await ok(nodes, [...rollout, `deployment/radondb-${name}`], 310_000);
}

/** @returns what kubectl printed. @throws Error with what it said when it ends with another code than 0 */
export async function ok(
  { kubectl, signal }: Pick<NodeCluster, 'kubectl' | 'signal'>,
  args: readonly string[],
  timeoutMs = 90_000,
): Promise<string> {
  const { code, stdout, stderr } = await kubectl(args, { timeoutMs, signal });
  if (code === 0) return stdout;
  throw new Error(`kubectl ${args.join(' ')}: ${stderr.trim()}`);
}

export async function installPrevious(
  nodes: NodeCluster,
  previous: PreviousVersion,
): Promise<void> {
  const file = join(nodes.folder, 'previous.yaml');
  await writeFile(file, await importPrevious(nodes, previous));
  await installOperator(nodes, file);
}

/**
 * Its images may have the names of this version's, so they get the tag `previous`.
 * @returns the manifest that installs them
 */
export async function importPrevious(
  nodes: NodeCluster,
  { archive, manifest }: PreviousVersion,
): Promise<string> {
  await nodes.importImages(archive);
  const text = await readFile(manifest, 'utf8');
  // The first release named its images radondb/mysql-*, which containerd reads as docker.io.
  const registry = text.includes('registry.invalid/') ? 'registry.invalid' : 'docker.io/radondb';
  const version = /\/mysql-operator:([\w.]+)/.exec(text)?.[1];
  for (const node of nodes.nodes)
    for (const image of IMAGES)
      await node.nameImage(
        `${image.replace('registry.invalid', registry)}:${version}`,
        `${image}:previous`,
      );
  return text.replaceAll(/[\w.]+(\/mysql-[a-z]+):[\w.]+/g, 'registry.invalid$1:previous');
}
