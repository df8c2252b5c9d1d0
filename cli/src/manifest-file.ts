import { API_VERSION, type Manifest, parseManifest, recordOf } from '@radondb/api';
import { codeOf, messageOf } from '@radondb/runtime';
import { readInputFile } from '@radondb/runtime/files';
import { UsageError } from './exit-codes.ts';
import { decodeYaml, parseYaml } from './yaml-documents.ts';

export interface ClusterFile extends Pick<Manifest, 'clusters' | 'accountObjects'> {
  /** Sentences for a person; nothing is wrong. */
  readonly warnings: readonly string[];
}

/** Reads a file of clusters. @throws UsageError that lists everything that is wrong with it. */
export async function readClusterFile(path: string): Promise<ClusterFile> {
  return parseClusterFile(path, await readManifestText(path));
}

/** @throws UsageError as above; `path` is for the messages. */
export function parseClusterFile(path: string, text: string): ClusterFile {
  const manifest = parseManifest(parseYaml(path, text));
  if (manifest.problems.length > 0) throw new UsageError(describeProblems(path, manifest));
  if (manifest.clusters.length === 0) {
    throw new UsageError(`${path} defines no cluster: see manifests/samples/cluster.yaml`);
  }
  const warnings = manifest.warnings.map((it) => `${it.object}: ${it.field} ${it.message}`);
  return { clusters: manifest.clusters, accountObjects: manifest.accountObjects, warnings };
}

function describeProblems(path: string, manifest: Manifest): string {
  const { problems } = manifest;
  const lines = problems.map((it) => {
    const field = it.field === '' ? '' : `${it.field}: `;
    return `  ${it.object}: ${field}${it.message}`;
  });
  const count = problems.length === 1 ? 'One thing is' : `${problems.length} things are`;
  return `${count} wrong in ${path}:\n${lines.join('\n')}`;
}

/** The MysqlClusters of a file, not validated. Other objects are skipped. */
export async function readClusterDocuments(
  file: string,
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  return parseYaml(file, await readManifestText(file))
    .map(recordOf)
    .flatMap((it) => (Array.isArray(it['items']) ? it['items'].map(recordOf) : [it]))
    .filter(({ apiVersion, kind }) => apiVersion === API_VERSION && kind === 'MysqlCluster');
}

const UNREADABLE: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
};

/** @param stream replaces the file @throws UsageError that says why it cannot be read */
export async function readManifestText(
  path: string,
  stream?: AsyncIterable<Buffer>,
): Promise<string> {
  const bytes = await readInputFile(path, stream).catch((cause: unknown) => {
    if (codeOf(cause) === 'EFBIG') throw new UsageError(messageOf(cause), { cause });
    const why = UNREADABLE[codeOf(cause)] ?? String(cause);
    throw new UsageError(`${path} cannot be read: ${why}`, { cause });
  });
  return decodeYaml(path, bytes);
}
