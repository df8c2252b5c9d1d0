/**
 * What each command needs of RBAC: the one list that docs/reference/cli.md shows, `doctor` asks about, and a test runs the commands with. Rights marked as
 * optional make an answer better; without them the command says what it could not see.
 */

import { OPERATIONS } from '@radondb/api';
import { KINDS, MYSQL_CLUSTER } from '@radondb/api/crd';

export interface Right {
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly verbs: readonly string[];
  /** Only objects of these names, where that can be said. */
  readonly names?: readonly string[];
  /** In the operator's namespace rather than the cluster's. */
  readonly ofOperator?: true;
  /** Not in a namespace. */
  readonly clusterWide?: true;
  readonly optional?: true;
}

const CLUSTERS = { group: 'radondb.com', resource: 'mysqlclusters' } as const;
const read = (verbs: readonly string[]): Right => ({ ...CLUSTERS, verbs });
const core = (resource: string, verbs: readonly string[], subresource?: string): Right => ({
  ...{ group: '', resource, verbs },
  ...(subresource === undefined ? {} : { subresource }),
});
const optional = (right: Right): Right => ({ ...right, optional: true });
const EVENTS: Right = { group: 'events.k8s.io', resource: 'events', verbs: ['list'] };
const LIST_BACKUPS: Right = { group: 'radondb.com', resource: 'backups', verbs: ['list'] };
const CONNECT: readonly Right[] = [
  read(['get']),
  core('secrets', ['get']),
  core('pods', ['get', 'create'], 'portforward'),
];
/** `backup find` and `restore --dry-run` have a member read the store. */
const ASK_AGENT: readonly Right[] = [
  core('secrets', ['get']),
  core('pods', ['get']),
  core('pods', ['get', 'create'], 'portforward'),
].map(optional);

export const RIGHTS: Readonly<Record<string, readonly Right[]>> = Object.freeze({
  status: [read(['get', 'list']), optional(core('pods', ['list'])), optional(EVENTS), ...ASK_AGENT],
  explain: [read(['get']), ...ASK_AGENT.map(optional)],
  dashboard: [read(['get', 'list']), ...ASK_AGENT.map(optional), optional(LIST_BACKUPS)],
  // Each operation has a command of its name; `restart` also restarts a single member.
  ...Object.fromEntries(
    OPERATIONS.filter((it) => it !== 'restart-member').map((it) => [it, [read(['get', 'patch'])]]),
  ),
  fence: [read(['get', 'patch'])],
  unfence: [read(['get', 'patch'])],
  separate: [read(['get', 'patch'])],
  pause: [read(['get', 'patch'])],
  resume: [read(['get', 'patch'])],
  scale: [read(['get']), { ...CLUSTERS, subresource: 'scale', verbs: ['patch'] }],
  'reset-passwords': [
    read(['get']),
    core('pods', ['list']),
    core('configmaps', ['get']),
    core('secrets', ['get', 'create', 'patch']),
  ],
  credentials: [core('secrets', ['get'])],
  mysql: CONNECT,
  import: CONNECT,
  dump: CONNECT,
  backup: [
    read(['get']),
    { ...CLUSTERS, resource: 'backups', verbs: ['get', 'list', 'create', 'patch', 'delete'] },
    ...ASK_AGENT,
  ],
  restore: [
    read(['get', 'create']),
    // `--table` and `--database` renew and delete their scratch cluster, and run in a Job.
    optional(read(['patch', 'delete'])),
    optional({ group: 'batch', resource: 'jobs', verbs: ['get', 'create', 'delete'] }),
    { ...CLUSTERS, resource: 'restores', verbs: ['get', 'list', 'create', 'patch'] },
    { ...CLUSTERS, resource: 'backups', verbs: ['get', 'list'] },
    core('persistentvolumeclaims', ['get']),
    optional(core('services', ['list'])),
    ...ASK_AGENT,
  ],
  drill: [
    read(['get', 'create', 'patch', 'delete']),
    { ...CLUSTERS, resource: 'backups', verbs: ['get', 'list', 'create', 'delete'] },
    ...['backupschedules', 'restores', 'mysqlusers', 'mysqldatabases'].map((resource) => ({
      ...read(['list']),
      resource,
    })),
    { group: 'apps', resource: 'statefulsets', verbs: ['get', 'list', 'delete'] },
    core('pods', ['get', 'list', 'create', 'delete']),
    core('pods', ['get', 'create'], 'portforward'),
    // The webhook requires `update` of whoever restores from another cluster.
    core('persistentvolumeclaims', ['get', 'list', 'update', 'delete']),
    core('secrets', ['get']),
    core('services', ['list']),
    { group: 'policy', resource: 'poddisruptionbudgets', verbs: ['list'] },
    EVENTS,
    optional(core('resourcequotas', ['list'])),
    optional({ ...core('persistentvolumes', ['get']), clusterWide: true }),
  ],
  undo: [...CONNECT, core('pods', ['get'])],
  top: [...CONNECT, optional(core('pods', ['get'])), optional(LIST_BACKUPS)],
  'kill-session': [...CONNECT, core('pods', ['get'])],
  upgrade: [...CONNECT, core('pods', ['get'])],
  logs: [read(['get']), core('pods', ['get'], 'log')],
  doctor: [
    read(['list', 'create']),
    ...(
      [
        ['apiextensions.k8s.io', 'customresourcedefinitions', ['get']],
        ['admissionregistration.k8s.io', 'validatingwebhookconfigurations', ['get']],
        ['admissionregistration.k8s.io', 'mutatingwebhookconfigurations', ['get']],
        ['admissionregistration.k8s.io', 'validatingadmissionpolicybindings', ['get']],
        ['storage.k8s.io', 'storageclasses', ['list']],
        ['rbac.authorization.k8s.io', 'clusterroles', ['get']],
        ['rbac.authorization.k8s.io', 'clusterrolebindings', ['get']],
      ] as const
    ).map(
      ([group, resource, verbs]): Right => ({
        ...{ group, resource, verbs, clusterWide: true },
        optional: true,
      }),
    ),
    {
      ...{ group: 'coordination.k8s.io', resource: 'leases', verbs: ['get'] },
      ...{ names: ['radondb-controller'], ofOperator: true, optional: true },
    },
    {
      ...{ group: 'apps', resource: 'deployments', verbs: ['get'] },
      ...{ names: ['radondb-controller'], ofOperator: true, optional: true },
    },
    optional({ group: 'rbac.authorization.k8s.io', resource: 'rolebindings', verbs: ['get'] }),
    optional({ ...core('pods', ['list']), ofOperator: true }),
    optional(core('pods', ['list'])),
    optional(core('persistentvolumeclaims', ['list'])),
    optional(EVENTS),
    optional({ ...read(['list']), resource: 'backupschedules' }),
    ...ASK_AGENT,
  ],
  report: [
    read(['get', 'list']),
    ...[
      core('pods', ['list']),
      core('pods', ['get'], 'log'),
      core('secrets', ['list']),
      core('services', ['list']),
      core('configmaps', ['list']),
      core('persistentvolumeclaims', ['list']),
      { group: 'apps', resource: 'statefulsets', verbs: ['list'] },
      { group: 'policy', resource: 'poddisruptionbudgets', verbs: ['list'] },
      { group: 'networking.k8s.io', resource: 'networkpolicies', verbs: ['list'] },
      ...KINDS.filter((kind) => kind !== MYSQL_CLUSTER).map(({ plural }) => ({
        ...CLUSTERS,
        resource: plural,
        verbs: ['list'],
      })),
      EVENTS,
      { ...core('pods', ['list']), ofOperator: true } as const,
      { ...core('pods', ['get'], 'log'), ofOperator: true } as const,
    ].map(optional),
  ],
});

/** `patch mysqlclusters.radondb.com/scale`, as a person reads it. */
export function describeRight({ group, resource, subresource, verbs }: Right): string {
  const of = group === '' ? '' : `.${group}`;
  const below = subresource === undefined ? '' : `/${subresource}`;
  return `${verbs.join(', ')} ${resource}${of}${below}`;
}
