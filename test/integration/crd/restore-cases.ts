import type { Kind, RuleCase, Spec } from './case.ts';

const FROM = { cluster: { name: 'demo' } };
const TIME = '2026-03-14T09:30:00Z';
const RESTORE = { clusterRef: { name: 'demo' }, clusterId: 'c.1' };
const BUCKET = { bucket: 'abc', kmsKeyId: 'k' };

function elsewhere(namespace: string): Spec {
  return { from: { cluster: { name: 'demo', namespace }, store: { s3: BUCKET } } };
}

function badS3(name: string, message: string) {
  const store = { s3: { ...BUCKET, [name]: 'a b' } };
  return [`from.store.s3.${name}`, { from: { ...FROM, store } }, message];
}

function badCloud(kind: 'azure' | 'gcs', name: string, value: string, message: string) {
  const good = { azure: { account: 'shop', container: 'abc' }, gcs: { bucket: 'abc' } }[kind];
  const store = { [kind]: { ...good, [name]: value } };
  return [`from.store.${kind}.${name}`, { from: { ...FROM, store } }, message];
}

/** `spec.bootstrap.restore` and the spec of a Restore have the same `from` and `to`. */
function sharedCases(kind: Kind, field: string, specOf: (fields: Spec) => Spec): RuleCase[] {
  return [
    ['to.time', { to: { time: '2026-03-14T09:30:00' } }, 'with a time zone'],
    ['to.beforeGtid', { to: { beforeGtid: '1-5' } }, 'must be a single GTID'],
    ['to', { to: { time: TIME, end: 'archive' } }, 'at most one of'],
    ['from', { from: { timeline: 'c' } }, 'exactly one of cluster and backupRef'],
    ['from.backupRef', { from: { backupRef: { name: 'b' }, timeline: 'c' } }, 'cannot be combined'],
    ['from.store', { from: { ...FROM, store: {} } }, 'exactly one of s3, azure, gcs and volume'],
    [
      'from.store.s3.kmsKeyId',
      { from: { ...FROM, store: { s3: { ...BUCKET, serverSideEncryption: 'AES256' } } } },
      'requires serverSideEncryption',
    ],
    ['from.cluster.name', { from: { cluster: { name: 'a/b' } } }, 'must be a DNS label'],
    ['from.cluster.namespace', elsewhere('A'), 'must be the name of a namespace'],
    ['from.asOf', { from: { ...FROM, asOf: 'yesterday' } }, 'with a time zone'],
    ['from.timeline', { from: { ...FROM, timeline: '../c' } }, 'must be the ID of a timeline'],
    ['from.backup', { from: { ...FROM, backup: 'latest' } }, 'must be a backup ID'],
    badS3('bucket', 'must be a bucket name'),
    badS3('prefix', 'must be a relative path'),
    badS3('endpoint', 'must be a URL'),
    badS3('region', 'must be a region'),
    badS3('caSecret', 'must be lower case letters'),
    badS3('kmsKeyId', 'must be the ID, alias or ARN'),
    badCloud('azure', 'account', 'a-b', 'must be a storage account name'),
    badCloud('azure', 'container', 'a--b', 'must be a container name'),
    badCloud('azure', 'endpoint', 'a b', 'must be a URL'),
    badCloud('gcs', 'bucket', 'gs://abc', 'must be a bucket name'),
    badCloud('gcs', 'endpoint', 'a b', 'must be a URL'),
  ].map(([path, bad, message]) => ({
    kind,
    name: `a restore with an invalid ${path}`,
    good: specOf({ from: { ...FROM, store: { s3: BUCKET } }, to: { time: TIME } }),
    bad: specOf({ from: FROM, ...bad }),
    refused: [{ field: `${field}.${path}`, message }],
  }));
}

const BACKUP = { store: { s3: { bucket: 'abc' } } };

function optional(fields: Spec = {}): Spec {
  return { backup: BACKUP, bootstrap: { restore: { optional: true, ...fields } } };
}

const OPTIONAL_CASES: readonly RuleCase[] = [
  ['no store', { bootstrap: optional().bootstrap }, 'requires spec.backup'],
  ['a target', optional({ to: { time: TIME } }), 'cannot be combined with to'],
  ['another cluster', optional({ from: { cluster: { name: 'other' } } }), 'own backups'],
  ['a Backup', optional({ from: { backupRef: { name: 'b' } } }), 'own backups'],
].map(([name, bad, message]) => ({
  kind: 'MysqlCluster',
  name: `an optional restore with ${name}`,
  good: { ...optional(), initSql: { sql: 'DO 1' } },
  bad,
  refused: [{ field: 'spec.bootstrap.restore.optional', message }],
}));

export const RESTORE_CASES: readonly RuleCase[] = [
  ...OPTIONAL_CASES,
  {
    kind: 'MysqlCluster',
    name: 'a restore without a source',
    good: optional(),
    bad: optional({ optional: false }),
    refused: [{ field: 'spec.bootstrap.restore.from', message: 'unless optional is true' }],
  },
  ...sharedCases('MysqlCluster', 'spec.bootstrap.restore', (restore) => ({
    bootstrap: { restore },
  })),
  ...sharedCases('Restore', 'spec', (fields) => ({ ...RESTORE, ...fields })),
  {
    kind: 'MysqlCluster',
    name: 'a bootstrap for an existing cluster',
    before: {},
    good: { replicas: 5 },
    bad: { bootstrap: { restore: { from: FROM } } },
    refused: [{ field: 'spec.bootstrap', message: 'only when the cluster is created' }],
  },
  {
    kind: 'Restore',
    name: 'a change of the cluster, the timeline or the target',
    before: { ...RESTORE, to: { time: TIME } },
    good: { ...RESTORE, to: { time: TIME }, outcome: 'Undo' },
    bad: { clusterRef: { name: 'other' }, clusterId: 'c.2', to: { end: 'archive' } },
    refused: ['spec.clusterRef', 'spec.clusterId', 'spec.to'].map((field) => ({
      field,
      message: 'cannot be changed',
    })),
  },
  {
    kind: 'Restore',
    name: 'a cluster name with a namespace in it',
    good: RESTORE,
    bad: { ...RESTORE, clusterRef: { name: 'bank/ledger' } },
    refused: [{ field: 'spec.clusterRef.name', message: 'must be the name of a MysqlCluster' }],
  },
  {
    kind: 'Restore',
    name: 'an undo after a confirmation',
    before: { ...RESTORE, outcome: 'Confirm' },
    good: { ...RESTORE, outcome: 'Confirm' },
    bad: { ...RESTORE, outcome: 'Undo' },
    refused: [{ field: 'spec.outcome', message: 'after Confirm or Undo' }],
  },
];
