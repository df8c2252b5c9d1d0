/** The parts of the manifests that are derived from the descriptors of the kinds. */
import type { KindDescription } from '@radondb/api/crd';
import { API_GROUP } from '@radondb/api/v1';
import { stringify } from 'yaml';

type Kinds = readonly KindDescription[];

const REGION = /^( *)(# BEGIN kinds: (\w+).*)\n(?:.*\n)*?\1# END kinds$/gm;
const READ = ['get', 'list', 'watch'];
const WRITE = ['create', 'update', 'patch', 'delete'];
const PARTS: Readonly<Record<string, (kinds: Kinds) => readonly string[]>> = {
  rules,
  view: (kinds) => userRules(kinds, READ, ['get']),
  edit: (kinds) => userRules(kinds, [...READ, ...WRITE], ['get', 'patch', 'update']),
  // Kubernetes' own admin role also includes everything in edit.
  admin: (kinds) => userRules(kinds, [...READ, ...WRITE], ['get', 'patch', 'update']),
  resources: (kinds) => [`resources: ${list(kinds.map(({ plural }) => plural))}`],
  files: (kinds) => kinds.map(({ plural }) => `- ${plural}.yaml`).toSorted(),
};

/** Kubernetes reads YAML 1.1, in which `on` and `no` are booleans unless they are quoted. */
export function renderYaml(value: unknown): string {
  return stringify(value, { compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false });
}

/** Rewrites the lines between `# BEGIN kinds: PART` and `# END kinds` in a hand-written file. */
export function fillKinds(text: string, kinds: Kinds): string {
  if (text.search(REGION) < 0) throw new Error('the manifest has no "# BEGIN kinds" region');
  return text.replaceAll(REGION, (_all, margin: string, begin: string, part: string) => {
    const lines = PARTS[part]?.(kinds);
    if (lines === undefined) throw new Error(`"${begin}" names an unknown part`);
    return [begin, ...lines, '# END kinds'].map((line) => margin + line).join('\n');
  });
}

function userRules(kinds: Kinds, verbs: readonly string[], scaleVerbs: readonly string[]) {
  const all = kinds.map(({ plural }) => plural);
  const scalable = kinds.filter(({ scale }) => scale).map(({ plural }) => `${plural}/scale`);
  return [...rule([API_GROUP], all, verbs), ...rule([API_GROUP], scalable, scaleVerbs)];
}

function rules(kinds: Kinds): readonly string[] {
  const ours = (some: Kinds, subresource: string, verbs: readonly string[]) => {
    const resources = some.map(({ plural }) => plural + subresource);
    return { apiGroups: [API_GROUP], resources, verbs };
  };
  const finalized = kinds.filter(({ controller }) => controller.setsFinalizer);
  const others = kinds.filter((kind) => !finalized.includes(kind));
  const owners = kinds.filter(({ controller }) => controller.ownsObjects);
  return [
    ours(others, '', ['get', 'list', 'watch']),
    ours(finalized, '', ['get', 'list', 'watch', 'patch']),
    ours(kinds, '/status', ['patch']),
    ours(owners, '/finalizers', ['update']),
    ...kinds.flatMap(({ controller }) => controller.rules ?? []),
  ]
    .filter(({ resources }) => resources.length > 0)
    .flatMap(({ apiGroups, resources, verbs }) => rule(apiGroups, resources, verbs));
}

function rule(groups: readonly string[], resources: readonly string[], verbs: readonly string[]) {
  return [`- apiGroups: ${list(groups)}`, ...resourceLines(resources), `  verbs: ${list(verbs)}`];
}

/** The formatter would rewrap a long line, and the file would then count as stale. */
function resourceLines(resources: readonly string[]): readonly string[] {
  const line = `  resources: ${list(resources)}`;
  return line.length <= 96 ? [line] : ['  resources:', ...resources.map((it) => `    - ${it}`)];
}

function list(items: readonly string[]): string {
  return `[${items.map((item) => item || '""').join(', ')}]`;
}
