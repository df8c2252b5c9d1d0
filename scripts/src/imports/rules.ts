/** The rules for imports between packages and between the folders of a package. */
import { posix } from 'node:path';

/** For each package, the packages that its source may import. */
export type Allowed = ReadonlyMap<string, readonly string[]>;

const IMPORT = /(?:\bfrom |\bimport ?\(?|\bimport\.meta\.resolve\()\s*'(\.[^']*|@radondb\/[^']*)'/g;

/** Reads the table under "Packages" in ARCHITECTURE.md. */
export function allowedImports(architecture: string): Allowed {
  const table = /^## Packages\n([\s\S]*?)^## /m.exec(architecture)?.[1] ?? '';
  const namesIn = (cell = ''): string[] =>
    [...cell.matchAll(/`([a-z-]+)`/g)].map(([, name]) => name ?? '');
  return new Map(
    table.split('\n').flatMap((row) => {
      const [, name, , imports] = row.split('|');
      return namesIn(name).map((it) => [it, namesIn(imports)] as const);
    }),
  );
}

/** @param sources the text of each source file, by its path from the repository's root */
export function importProblems(sources: ReadonlyMap<string, string>, allowed: Allowed): string[] {
  const problems: string[] = [];
  const unused = new Set([...allowed].flatMap(([from, all]) => all.map((to) => `${from} ${to}`)));
  const inPackage: (readonly [file: string, target: string])[] = [];
  const topLevel = new Set(sources.keys().map((file) => file.split('/')[0]));
  const programs = topLevel.difference(new Set(['lib', 'raft']));
  for (const [file, text] of sources) {
    const [folder = ''] = file.split('/src/');
    const own = posix.basename(folder);
    for (const [, specifier = ''] of text.matchAll(IMPORT)) {
      const other = /^@radondb\/([^/]+)/.exec(specifier)?.[1];
      const target = posix.join(posix.dirname(file), specifier);
      if (other === undefined && target.startsWith(`${folder}/`)) inPackage.push([file, target]);
      else if (other === undefined) problems.push(`${file}: import ${specifier} by package name`);
      else if (folder.startsWith('lib/') && programs.has(other))
        problems.push(`${file}: a library must not import the program ${other}`);
      else if (allowed.get(own)?.includes(other)) unused.delete(`${own} ${other}`);
      else problems.push(`${file}: ARCHITECTURE.md does not allow ${own} to import ${other}`);
    }
  }
  for (const pair of unused)
    problems.push(`ARCHITECTURE.md: ${pair.replace(' ', ' does not import ')}`);
  const folders: FolderImports = new Map();
  for (const [file, target] of inPackage) {
    problems.push(...crossedBoundaries(file, target));
    record(folders, file, target);
  }
  return [...problems, ...cycles(folders)];
}

const AGENT_FEATURE = /^agent\/src\/features\/[^/]+\//;
const BELOW_HA = /^agent\/src\/(?:ha|config|http|metrics|workers)\//;
const FEATURE_LISTS = ['agent/src/features.ts', 'agent/src/worker-table.ts'];

/** Keeps the failover code independent of the agent's features, and each feature removable. */
function crossedBoundaries(file: string, target: string): string[] {
  if (BELOW_HA.test(file) && !BELOW_HA.test(target))
    return [`${file} imports ${target}: the failover code must not depend on features`];
  const feature = AGENT_FEATURE.exec(target)?.[0];
  if (feature !== undefined && !file.startsWith(feature) && !FEATURE_LISTS.includes(file))
    return [`${file} imports ${target}: only agent/src/features.ts may import a feature`];
  return [];
}

/** For each folder, the sibling folders that it imports, each with one example. */
type FolderImports = Map<string, Map<string, string>>;

function record(folders: FolderImports, file: string, target: string): void {
  const [from, to] = [posix.dirname(file).split('/'), posix.dirname(target).split('/')];
  const depth = from.findIndex((name, index) => name !== to[index]) + 1;
  // A folder is part of its parent, so the two may import each other.
  if (depth === 0 || depth > to.length) return;
  const folder = from.slice(0, depth).join('/');
  const imports = folders.getOrInsert(folder, new Map<string, string>());
  imports.set(to.slice(0, depth).join('/'), `${file} imports ${target}`);
}

function cycles(folders: FolderImports): string[] {
  const found: string[] = [];
  const visited = new Set<string>();
  const visit = (folder: string, path: readonly string[], examples: readonly string[]): void => {
    if (path.includes(folder))
      found.push(`Folders import each other: ${examples.slice(path.indexOf(folder)).join(', ')}`);
    if (visited.has(folder)) return;
    visited.add(folder);
    for (const [next, example] of folders.get(folder) ?? [])
      visit(next, [...path, folder], [...examples, example]);
  };
  for (const folder of folders.keys()) visit(folder, [], []);
  return found;
}
