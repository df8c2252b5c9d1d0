import { AUTOMATIC_CASES } from './automatic-cases.ts';
import { BACKUP_STORE_CASES } from './backup-store-cases.ts';
import type { RuleCase, Spec } from './case.ts';
import { SITES_CASES } from './sites-cases.ts';
import { TLS_CASES } from './tls-cases.ts';

type ClusterCase = Omit<RuleCase, 'kind'>;

const limits = (requests: Spec, most: Spec): Spec => ({
  mysql: { resources: { requests, limits: most } },
});
const pod = (value: Spec): Spec => ({ pod: value });
const toleration = (value: Spec): Spec => pod({ tolerations: [value] });
const near = (requirement: Spec): Spec =>
  pod({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: 'zone', labelSelector: { matchExpressions: [requirement] } },
        ],
      },
    },
  });

const NODE_TERM =
  'spec.pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0]';
const onNodes = (term: Spec): Spec => {
  const requiredDuringSchedulingIgnoredDuringExecution = { nodeSelectorTerms: [term] };
  return pod({ affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution } } });
};

const sidecar = (securityContext: Spec): Spec =>
  pod({ sidecars: [{ name: 'shipper', image: 'shipper:1', securityContext }] });

const NEW: readonly ClusterCase[] = [
  {
    name: 'a switch-back delay without a unit',
    good: { primary: { preferred: { zones: ['a'] }, switchBack: { delay: '5m' } } },
    bad: { primary: { preferred: { zones: ['a'] }, switchBack: { delay: '5' } } },
    refused: [{ field: 'spec.primary.switchBack.delay', message: 'like 30s, 5m or 1h' }],
  },
  {
    name: 'a host path',
    good: pod({ volumes: [{ name: 'files', emptyDir: {} }] }),
    bad: pod({ volumes: [{ name: 'files', hostPath: { path: '/srv' } }] }),
    refused: [{ field: 'spec.pod.volumes[0].hostPath', message: 'gives access to the node' }],
  },
  ...['privileged', 'allowPrivilegeEscalation'].map((flag) => ({
    name: `a sidecar with ${flag}`,
    good: sidecar({ [flag]: false }),
    bad: sidecar({ [flag]: true }),
    refused: [{ field: `spec.pod.sidecars[0].securityContext.${flag}`, message: 'must be false' }],
  })),
  {
    name: 'more than seven members',
    good: { replicas: 7 },
    bad: { replicas: 8 },
    refused: [{ field: 'spec.replicas', message: '7' }],
  },
  {
    name: 'a binlog age in days',
    good: { binlog: { maxAge: '168h' } },
    bad: { binlog: { maxAge: '7d' } },
    refused: [{ field: 'spec.binlog.maxAge', message: 'must be a duration in hours or minutes' }],
  },
  {
    name: 'a binlog age of seconds',
    good: { binlog: { maxAge: '1m' } },
    bad: { binlog: { maxAge: '59s' } },
    refused: [{ field: 'spec.binlog.maxAge', message: 'must be at least 1m' }],
  },
  {
    name: 'a single consumer account is a user name',
    good: { binlog: { singleConsumerAccounts: ['gh-ost'] } },
    bad: { binlog: { singleConsumerAccounts: ['gh ost'] } },
    refused: [{ field: 'spec.binlog.singleConsumerAccounts[0]', message: 'must be 1 to 32' }],
  },
  {
    name: 'a slow query threshold without a unit',
    good: { logs: { slow: { threshold: '500ms' } } },
    bad: { logs: { slow: { threshold: '0.5' } } },
    refused: [{ field: 'spec.logs.slow.threshold', message: 'must be a duration' }],
  },
  {
    name: 'an exporter image with a blank',
    good: { monitoring: { exporter: { image: 'prom/mysqld-exporter:v0.18.0' } } },
    bad: { monitoring: { exporter: { image: 'prom/mysqld exporter' } } },
    refused: [{ field: 'spec.monitoring.exporter.image', message: 'must be the name of an image' }],
  },
  {
    name: 'less than no members',
    good: { replicas: 0 },
    bad: { replicas: -1 },
    refused: [{ field: 'spec.replicas', message: '0' }],
  },
  {
    name: 'members as text',
    good: { replicas: 3 },
    bad: { replicas: '3' },
    refused: [{ field: 'spec.replicas', message: 'integer' }],
  },
  {
    name: 'a version that there is no engine for',
    good: { mysql: { version: '8.4' } },
    bad: { mysql: { version: '5.7' } },
    refused: [{ field: 'spec.mysql.version', message: '"8.4"' }],
  },
  {
    name: 'an image with a blank',
    good: { mysql: { image: 'registry.example.com:5000/team/mysql:9.7' } },
    bad: { mysql: { image: 'mysql:9.7; reboot' } },
    refused: [{ field: 'spec.mysql.image', message: 'must be the name of an image' }],
  },
  {
    name: 'a volume that MySQL does not fit into',
    good: { storage: { size: '1Gi' } },
    bad: { storage: { size: '500Mi' } },
    refused: [{ field: 'spec.storage.size', message: 'must be at least 1Gi' }],
  },
  {
    name: 'a size that is no amount',
    good: { storage: { size: '1.5Gi' } },
    bad: { storage: { size: '20GB' } },
    refused: [{ field: 'spec.storage.size', message: 'must be an amount of bytes' }],
  },
  {
    name: 'a maximum below the size',
    good: { storage: { size: '20Gi', expand: { maximum: '20480Mi' } } },
    bad: { storage: { expand: { maximum: '9Gi' } } },
    refused: [{ field: 'spec.storage.expand.maximum', message: 'must be at least' }],
  },
  {
    name: 'expansion settings that are no amounts',
    good: { storage: { expand: { threshold: '90%', step: '5Gi', maximum: '1.5Ti' } } },
    bad: { storage: { expand: { threshold: '95%', step: '0%', maximum: '1TB' } } },
    refused: [
      { field: 'spec.storage.expand.threshold', message: 'from 10% to 90%' },
      { field: 'spec.storage.expand.step', message: 'must be a percentage' },
      { field: 'spec.storage.expand.maximum', message: 'must be an amount of bytes' },
    ],
  },
  {
    name: 'a lost member that is replaced at once',
    good: { ha: { replaceLostMembers: { enabled: true, after: '10s' } } },
    bad: { ha: { replaceLostMembers: { enabled: true, after: '9s' } } },
    refused: [{ field: 'spec.ha.replaceLostMembers.after', message: 'must be at least 10s' }],
  },
  {
    name: 'a wait for a lost member that is no duration',
    good: { ha: { replaceLostMembers: { after: '1h30m' } } },
    bad: { ha: { replaceLostMembers: { after: '1 day' } } },
    refused: [{ field: 'spec.ha.replaceLostMembers.after', message: 'must be a duration' }],
  },
  {
    name: 'a storage class with a blank',
    good: { storage: { storageClassName: 'local-path.v2' } },
    bad: { storage: { storageClassName: 'local path' } },
    refused: [
      { field: 'spec.storage.storageClassName', message: 'must be the name of a StorageClass' },
    ],
  },
  {
    name: 'an unknown reclaim policy',
    good: { storage: { reclaimPolicy: 'Delete' } },
    bad: { storage: { reclaimPolicy: 'Recycle' } },
    refused: [{ field: 'spec.storage.reclaimPolicy', message: '"Retain"' }],
  },
  {
    name: 'less memory than MySQL starts with',
    good: limits({ memory: '512Mi' }, { memory: '1Gi' }),
    bad: limits({ memory: '100M' }, { memory: 104857600 }),
    refused: [
      { field: 'spec.mysql.resources.requests.memory', message: 'must be at least 512Mi' },
      { field: 'spec.mysql.resources.limits.memory', message: 'must be at least 512Mi' },
    ],
  },
  {
    name: 'memory that is no amount',
    good: limits({ memory: '1.5Gi', cpu: '0.5' }, {}),
    bad: limits({ memory: '2GB', cpu: 'two' }, {}),
    refused: [
      { field: 'spec.mysql.resources.requests.memory', message: 'must be an amount like 500m' },
      { field: 'spec.mysql.resources.requests.cpu', message: 'must be an amount like 500m' },
    ],
  },
  {
    name: 'more asked for than allowed',
    good: limits({ cpu: '500m', memory: '1Gi' }, { cpu: 1, memory: '1024Mi' }),
    bad: limits({ cpu: '1500m', memory: '2Gi' }, { cpu: 1, memory: '1Gi' }),
    refused: [
      { field: 'spec.mysql.resources.requests.cpu', message: 'must be at most limits.cpu' },
      { field: 'spec.mysql.resources.requests.memory', message: 'must be at most limits.memory' },
    ],
  },
  {
    name: 'a delay of more than an hour',
    good: { ha: { failover: { delay: '59m60s' } } },
    bad: { ha: { failover: { delay: '61m' } } },
    refused: [{ field: 'spec.ha.failover.delay', message: 'must be at most 1h' }],
  },
  {
    name: 'a delay without a unit',
    good: { ha: { failover: { delay: '500ms' } } },
    bad: { ha: { failover: { delay: '5' } } },
    refused: [{ field: 'spec.ha.failover.delay', message: 'must be a duration like 30s' }],
  },
  {
    name: 'a lag that nobody could see',
    good: { ha: { maxLag: '1s' } },
    bad: { ha: { maxLag: '999ms' } },
    refused: [{ field: 'spec.ha.maxLag', message: 'must be at least 1s' }],
  },
  {
    name: 'a flow control target without a unit',
    good: { ha: { flowControl: { maxCatchUp: '2s' } } },
    bad: { ha: { flowControl: { maxCatchUp: '2' } } },
    refused: [{ field: 'spec.ha.flowControl.maxCatchUp', message: 'must be a duration like 1s' }],
  },
  {
    name: 'a flow control target that is too short to measure',
    good: { ha: { flowControl: { enabled: true, maxCatchUp: '500ms' } } },
    bad: { ha: { flowControl: { maxCatchUp: '499ms' } } },
    refused: [{ field: 'spec.ha.flowControl.maxCatchUp', message: 'must be at least 500ms' }],
  },
  {
    name: 'a majority that is given up while it restarts',
    good: { ha: { quorumLossTimeout: '30s' } },
    bad: { ha: { quorumLossTimeout: '29s' } },
    refused: [{ field: 'spec.ha.quorumLossTimeout', message: 'must be at least 30s' }],
  },
  {
    name: 'a time for the majority without a unit',
    good: { ha: { quorumLossTimeout: '600s' } },
    bad: { ha: { quorumLossTimeout: '600' } },
    refused: [{ field: 'spec.ha.quorumLossTimeout', message: 'must be a duration like 30s' }],
  },
  {
    name: 'more readers than eight',
    good: { readers: { replicas: 8 } },
    bad: { readers: { replicas: 9 } },
    refused: [{ field: 'spec.readers.replicas', message: '8' }],
  },
  {
    name: 'readers that are late by a part of a second',
    good: { readers: { delay: '1h30m' } },
    bad: { readers: { delay: '500ms' } },
    refused: [{ field: 'spec.readers.delay', message: 'duration of whole seconds' }],
  },
  {
    name: 'readers that are late by more than a month',
    good: { readers: { delay: '720h' } },
    bad: { readers: { delay: '721h' } },
    refused: [{ field: 'spec.readers.delay', message: 'must be at most 720h' }],
  },
  {
    name: 'readers with less memory than MySQL starts with and more than is allowed',
    good: { readers: { resources: { limits: { memory: '1Gi' } } } },
    bad: {
      readers: { resources: { requests: { cpu: 2, memory: '100M' }, limits: { cpu: 1 } } },
    },
    refused: [
      { field: 'spec.readers.resources.requests.memory', message: 'must be at least 512Mi' },
      { field: 'spec.readers.resources.requests.cpu', message: 'must be at most limits.cpu' },
    ],
  },
  {
    name: 'a name that the readers of another cluster have',
    objectName: 'shop-reader',
    goodName: 'shop-readers',
    good: {},
    bad: {},
    refused: [{ field: 'metadata.name', message: 'must not end with -reader' }],
  },
  {
    name: 'an unknown durability',
    good: { ha: { durability: 'strict' } },
    bad: { ha: { durability: 'Strict' } },
    refused: [{ field: 'spec.ha.durability', message: '"standard"' }],
  },
  {
    name: 'namespaces by selector without a selector',
    good: { accounts: { namespaces: { from: 'Selector', selector: { matchLabels: { a: 'b' } } } } },
    bad: { accounts: { namespaces: { from: 'Selector' } } },
    refused: [{ field: 'spec.accounts.namespaces.selector', message: 'from: Selector' }],
  },
  {
    name: 'a selector that nobody asks',
    good: { accounts: { namespaces: { from: 'All' } } },
    bad: { accounts: { namespaces: { selector: { matchLabels: { a: 'b' } } } } },
    refused: [{ field: 'spec.accounts.namespaces.selector', message: 'from: Selector' }],
  },
  {
    name: 'a Service of an unknown type',
    good: { routing: { service: { type: 'LoadBalancer', annotations: { a: 'b' } } } },
    bad: { routing: { service: { type: 'ExternalName' } } },
    refused: [{ field: 'spec.routing.service.type', message: '"ClusterIP"' }],
  },
  {
    name: 'a proxy without pods',
    good: { routing: { proxy: { enabled: true, replicas: 1, resources: { limits: { cpu: 1 } } } } },
    bad: { routing: { proxy: { enabled: true, replicas: 0 } } },
    refused: [{ field: 'spec.routing.proxy.replicas', message: '1' }],
  },
  {
    name: 'a proxy with the label of a member',
    good: { routing: { proxy: { labels: { team: 'shop' } } } },
    bad: { routing: { proxy: { labels: { 'radondb.com/cluster': 'demo' } } } },
    refused: [{ field: 'spec.routing.proxy.labels', message: 'set by the operator' }],
  },
  {
    name: "the operator's own labels and annotations",
    good: pod({ labels: { team: 'shop' }, annotations: { 'example.com/a': 'b' } }),
    bad: pod({
      labels: { 'app.kubernetes.io/name': 'x' },
      annotations: { 'radondb.com/role': 'primary' },
    }),
    refused: [
      { field: 'spec.pod.labels', message: 'are set by the operator' },
      { field: 'spec.pod.annotations', message: 'are set by the operator' },
    ],
  },
  {
    name: 'labels and annotations that no object can have',
    good: pod({
      labels: { 'example.com/team': 'a_B.c-1', empty: '' },
      annotations: { 'example.com/note': 'any text; at all' },
      nodeSelector: { 'kubernetes.io/os': 'linux' },
    }),
    bad: {
      ...pod({
        labels: { 'two words': 'x', team: 'a b' },
        annotations: { '/x': 'y' },
        nodeSelector: { a: '-' },
      }),
      routing: { service: { annotations: { 'a/b/c': 'd' } } },
    },
    refused: [
      { field: 'spec.pod.labels', message: 'keys must be at most 63 letters' },
      { field: 'spec.pod.labels[team]', message: 'must be a label value' },
      { field: 'spec.pod.annotations', message: 'keys must be at most 63 letters' },
      { field: 'spec.pod.nodeSelector[a]', message: 'must be a label value' },
      { field: 'spec.routing.service.annotations', message: 'keys must be at most 63 letters' },
    ],
  },
  {
    name: 'a taint and a topology that no node can have',
    good: toleration({ key: 'example.com/dedicated', value: 'mysql' }),
    bad: pod({
      tolerations: [{ key: 'a b', value: 'c d' }],
      topologySpreadConstraints: [
        { topologyKey: 'my zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 1 },
      ],
    }),
    refused: [
      { field: 'spec.pod.tolerations[0].key', message: 'must be at most 63 letters' },
      { field: 'spec.pod.tolerations[0].value', message: 'must be a label value' },
      {
        field: 'spec.pod.topologySpreadConstraints[0].topologyKey',
        message: 'must be at most 63 letters',
      },
    ],
  },
  {
    name: 'a toleration that exists and has a value',
    good: toleration({ key: 'a', operator: 'Exists' }),
    bad: toleration({ key: 'a', operator: 'Exists', value: 'b' }),
    refused: [{ field: 'spec.pod.tolerations[0].value', message: 'Exists takes no value' }],
  },
  {
    name: 'a toleration of nothing',
    good: toleration({ key: 'a', value: 'b' }),
    bad: toleration({ value: 'b' }),
    refused: [{ field: 'spec.pod.tolerations[0].key', message: 'unless the operator is Exists' }],
  },
  {
    name: 'a toleration with seconds and without NoExecute',
    good: toleration({ key: 'a', effect: 'NoExecute', tolerationSeconds: 30 }),
    bad: toleration({ key: 'a', tolerationSeconds: 30 }),
    refused: [
      {
        field: 'spec.pod.tolerations[0].tolerationSeconds',
        message: 'only with the effect NoExecute',
      },
    ],
  },
  {
    name: 'a priority class with a quote',
    good: pod({ priorityClassName: 'system-node-critical' }),
    bad: pod({ priorityClassName: "high'" }),
    refused: [
      { field: 'spec.pod.priorityClassName', message: 'must be the name of a PriorityClass' },
    ],
  },
  {
    name: 'minDomains in a constraint that is only a preference',
    good: pod({
      topologySpreadConstraints: [
        { topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', maxSkew: 1, minDomains: 3 },
      ],
    }),
    bad: pod({
      topologySpreadConstraints: [
        { topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 1, minDomains: 3 },
      ],
    }),
    refused: [
      {
        field: 'spec.pod.topologySpreadConstraints[0].minDomains',
        message: 'only with DoNotSchedule',
      },
    ],
  },
  {
    name: 'two spreads over one kind of place',
    good: pod({
      topologySpreadConstraints: [
        { topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 1 },
        { topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule', maxSkew: 2 },
      ],
    }),
    bad: pod({
      topologySpreadConstraints: [
        { topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 1 },
        { topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 2 },
      ],
    }),
    refused: [{ field: 'spec.pod.topologySpreadConstraints[1]', message: 'zone' }],
  },
  {
    name: 'a requirement of a label without values',
    good: near({ key: 'a', operator: 'In', values: ['b'] }),
    bad: near({ key: 'a', operator: 'In' }),
    refused: [
      {
        field:
          'spec.pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].labelSelector.matchExpressions[0].values',
        message: 'In and NotIn need values',
      },
    ],
  },
  {
    name: 'requirements of nodes that no pod may have',
    good: onNodes({
      matchExpressions: [
        { key: 'disk', operator: 'NotIn', values: ['hdd'] },
        { key: 'disk', operator: 'Exists' },
        { key: 'cores', operator: 'Gt', values: ['4'] },
      ],
    }),
    bad: onNodes({
      matchExpressions: [
        { key: 'disk', operator: 'Exists', values: ['ssd'] },
        { key: 'cores', operator: 'Gt', values: ['many'] },
      ],
    }),
    refused: [
      { field: `${NODE_TERM}.matchExpressions[0].values`, message: 'In and NotIn need values' },
      { field: `${NODE_TERM}.matchExpressions[1].values`, message: 'need one whole number' },
    ],
  },
  {
    name: 'fields of nodes other than the name',
    good: onNodes({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a.b'] }] }),
    bad: onNodes({ matchFields: [{ key: 'spec.podCIDR', operator: 'In', values: ['a', 'b'] }] }),
    refused: [
      { field: `${NODE_TERM}.matchFields[0].key`, message: '"metadata.name"' },
      { field: `${NODE_TERM}.matchFields[0].values`, message: '1' },
    ],
  },
  {
    name: 'a node that cannot be called so',
    good: onNodes({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['node-1'] }] }),
    bad: onNodes({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['Node 1'] }] }),
    refused: [
      { field: `${NODE_TERM}.matchFields[0].values[0]`, message: 'must be the name of a node' },
    ],
  },
  {
    name: 'a name that members cannot have',
    objectName: 'a-name-of-more-than-forty-characters-is-too-long',
    goodName: 'a-name-of-forty-characters-is-just-short',
    good: {},
    bad: {},
    refused: [{ field: 'metadata.name', message: '40' }],
  },
];

const CHANGES: readonly ClusterCase[] = [
  {
    name: 'a volume that shrinks because its size is left out',
    before: { storage: { size: '20Gi' } },
    good: { storage: { size: '5Gi' } },
    bad: {},
    refused: [{ field: 'spec.storage.size', message: 'cannot be removed' }],
  },
  {
    name: 'a storage class that is left out',
    before: { storage: { storageClassName: 'fast' } },
    good: { storage: { storageClassName: 'slow' } },
    bad: { storage: { size: '10Gi' } },
    refused: [{ field: 'spec.storage.storageClassName', message: 'cannot be removed' }],
  },
  {
    name: 'an older version',
    before: { mysql: { version: '9.7' } },
    good: { mysql: { version: '9.7', config: { max_connections: 100 } } },
    bad: { mysql: { version: '8.4' } },
    refused: [{ field: 'spec.mysql.version', message: 'cannot be downgraded' }],
  },
  {
    name: 'a version that is no longer said',
    before: { mysql: { version: '8.4' } },
    good: { mysql: { version: '9.7' } },
    bad: {},
    refused: [{ field: 'spec.mysql.version', message: 'cannot be removed' }],
  },
  {
    name: 'another version with the image of the former one',
    before: { mysql: { version: '8.4', image: 'mysql:8.4' } },
    good: { mysql: { version: '9.7', image: 'mysql:9.7' } },
    bad: { mysql: { version: '9.7', image: 'mysql:8.4' } },
    refused: [{ field: 'spec.mysql.image', message: 'set an image of the new version' }],
  },
];

export const CLUSTER_CASES: readonly RuleCase[] = [
  ...NEW,
  ...CHANGES,
  ...BACKUP_STORE_CASES,
  ...SITES_CASES,
  ...TLS_CASES,
  ...AUTOMATIC_CASES,
].map((it) => ({
  ...it,
  kind: 'MysqlCluster',
}));
