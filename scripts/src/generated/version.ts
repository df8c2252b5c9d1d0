/** The version is set in the root package.json, and copied from there to every file that states it. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Generator } from './generator.ts';

interface Manifest {
  readonly version: string;
  readonly workspaces: readonly string[];
}

interface Lock {
  readonly packages: Readonly<Record<string, object>>;
}

/** Hand-written files that name our images or the package file. */
const TEXTS = [
  'README.md',
  'docs/getting-started/kind.md',
  'docs/getting-started/local.md',
  'manifests/base/controller-deployment.yaml',
  'manifests/base/kustomization.yaml',
];
const STATED =
  /(?<=\/mysql-(?:operator|agent):|\/mysql-operator\n +newTag: |radondb-mysql-kubernetes-|\*\*Version )\d+\.\d+\.\d+/g;

/** @throws Error unless the version is MAJOR.MINOR.PATCH */
export async function versionGenerators(root: string): Promise<readonly Generator[]> {
  const read = async (path: string): Promise<string> => await readFile(join(root, path), 'utf8');
  const { version, workspaces } = JSON.parse(await read('package.json')) as Manifest;
  if (!/^\d+\.\d+\.\d+$/.test(version))
    throw new Error(`The version in package.json must be MAJOR.MINOR.PATCH, not ${version}.`);
  const edit = (output: string, change: (text: string) => string): Generator => ({
    output,
    produce: async () => change(await read(output)),
  });
  const withVersion = (value: object): string =>
    `${JSON.stringify({ ...value, version }, null, 2)}\n`;
  return [
    ...TEXTS.map((path) => edit(path, (text) => text.replaceAll(STATED, version))),
    ...workspaces.map((folder) =>
      edit(`${folder}/package.json`, (text) => withVersion(JSON.parse(text) as object)),
    ),
    edit('package-lock.json', (text) => {
      const lock = JSON.parse(text) as Lock;
      const packages = { ...lock.packages };
      for (const folder of ['', ...workspaces]) packages[folder] = { ...packages[folder], version };
      return withVersion({ ...lock, packages });
    }),
  ];
}
