/** The install guide's own commands for an operator that is limited to some namespaces. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');

function fromGuide(pattern: RegExp): string {
  const found = pattern.exec(readFileSync(join(ROOT, 'docs/getting-started/install.md'), 'utf8'));
  assert.ok(found?.[1], `the install guide has nothing that matches ${pattern}`);
  return found[1];
}

/** The arguments of kubectl. */
export function bindingCommand(namespace: string): string[] {
  const words = fromGuide(/^kubectl (create rolebinding [^`]+)\n```/m).split(/[\s\\]+/);
  return words.map((word) => (word === 'shop' ? namespace : word));
}

/** Prepares a folder for `kubectl apply -k`. */
export async function writeKustomization(
  folder: string,
  namespaces: readonly string[],
): Promise<void> {
  const text = fromGuide(/^(resources: \[install\.yaml\][^`]+)```/m);
  const components = 'manifests/components';
  await cp(join(ROOT, 'manifests/install.yaml'), join(folder, 'install.yaml'));
  await cp(join(ROOT, components), join(folder, components), { recursive: true });
  const kustomization = text.replace('shop,billing', namespaces.join());
  await writeFile(join(folder, 'kustomization.yaml'), kustomization);
}
