/** The real helm, and the chart of a cluster as a release packages it. */
import { execFile } from 'node:child_process';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DEFAULT_REGISTRY } from '@radondb/api';
import { findKubeParts } from '@radondb/binaries';
import { parseAllDocuments } from 'yaml';
import { productVersion, ROOT } from '../../../scripts/src/images/build.ts';
import { buildChart } from '../../../scripts/src/release/kubernetes.ts';

export const CLUSTER_CHART = join(ROOT, 'manifests/helm/radondb-mysql-cluster');

const findHelm = async (): Promise<string> =>
  (await findKubeParts(['helm'], { env: process.env, build: 'never' })).helm.file;

/** The reason to skip a test. CI skips none. */
export async function whyNoHelm(): Promise<string | false> {
  return process.env['CI'] !== 'true' && (await findHelm().then(() => false as const, String));
}

/** Ignores the user's own configuration. @throws Error with what helm printed */
export async function runHelm(home: string, args: readonly string[]): Promise<string> {
  const file = await findHelm();
  return await new Promise((resolve, reject) =>
    execFile(file, args, { env: { HOME: home }, timeout: 360_000 }, (error, stdout) =>
      error === null ? resolve(stdout) : reject(new Error(`${error.message}${stdout}`)),
    ),
  );
}

export function objectsOf(manifest: string) {
  return parseAllDocuments(manifest, { version: '1.1' }).flatMap((it) => it.toJS() ?? []);
}

/** Copies test/e2e/parent-chart into the folder, with its dependency, and returns its path. */
export async function parentChartIn(folder: string): Promise<string> {
  const parent = join(folder, 'store');
  await cp(join(ROOT, 'test/e2e/parent-chart'), parent, { recursive: true });
  await mkdir(join(parent, 'charts'));
  const target = { version: await productVersion(), registry: DEFAULT_REGISTRY };
  for (const [name, content] of await buildChart('radondb-mysql-cluster', target))
    await writeFile(join(parent, 'charts', name), content);
  return parent;
}
