/** Invalid MysqlClusters, each with the fields that must be reported. */
import { BAD_SETTINGS, type BadCluster } from './bad-settings.ts';
import { aCluster } from './builders.ts';
import { at, NODE_TERM, onNodes, spec } from './cluster-with.ts';

const named = (name: unknown): Record<string, unknown> => ({ ...aCluster(), metadata: { name } });

export const BAD: readonly BadCluster[] = [
  ['nothing', null, ['']],
  ['a text', 'MysqlCluster', ['']],
  ['a list', [aCluster()], ['']],
  ['an empty object', {}, ['apiVersion', 'kind', 'metadata', 'spec']],
  ['another version', { ...aCluster(), apiVersion: 'radondb.com/v2' }, ['apiVersion']],
  [
    'the earlier group',
    { ...aCluster(), apiVersion: 'mysql.radondb.com/v1alpha1' },
    ['apiVersion'],
  ],
  ['another kind', { ...aCluster(), kind: 'MySQLCluster' }, ['kind']],
  ['a field beside spec', { ...aCluster(), data: {} }, ['data']],
  ['no name', { ...aCluster(), metadata: {} }, ['metadata.name']],
  ['an empty name', named(''), ['metadata.name']],
  ['a name with capitals', named('Demo'), ['metadata.name']],
  ['a name with a dot', named('de.mo'), ['metadata.name']],
  ['a name that begins with a digit', named('1demo'), ['metadata.name']],
  ['a name that ends with a dash', named('demo-'), ['metadata.name']],
  ['a name of 41 characters', named('d'.repeat(41)), ['metadata.name']],
  ['a name with a line break', named('demo\n'), ['metadata.name']],
  ['a number as name', named(7), ['metadata.name']],
  ['spec null', spec(null), ['spec']],
  ['less than no members', spec({ replicas: -1 }), ['spec.replicas']],
  ['eight members', spec({ replicas: 8 }), ['spec.replicas']],
  ['half a member', spec({ replicas: 2.5 }), ['spec.replicas']],
  ['replicas as text', spec({ replicas: '3' }), ['spec.replicas']],
  ['a misspelt field', spec({ replica: 3 }), ['spec.replica']],
  ['a field with the wrong case', spec({ mySQL: {} }), ['spec.mySQL']],
  ['backups without a store', spec({ backup: {} }), ['spec.backup.store']],
  ['an unknown version', spec({ mysql: { version: '5.7' } }), ['spec.mysql.version']],
  ['the version as number', spec({ mysql: { version: 9.7 } }), ['spec.mysql.version']],
  ['an unknown field of mysql', spec({ mysql: { conf: {} } }), ['spec.mysql.conf']],
  ['config as list', spec({ mysql: { config: ['a=b'] } }), ['spec.mysql.config']],
  ['an unknown durability', spec({ ha: { durability: 'Strict' } }), ['spec.ha.durability']],
  ['failover as text', spec({ ha: { failover: 'off' } }), ['spec.ha.failover']],
  [
    'enabled as text and a delay without unit',
    spec({ ha: { failover: { enabled: 'true', delay: '5' } } }),
    ['spec.ha.failover.enabled', 'spec.ha.failover.delay'],
  ],
  ['a delay of a day', spec({ ha: { failover: { delay: '24h' } } }), ['spec.ha.failover.delay']],
  ...BAD_SETTINGS,
  [
    'requirements of nodes that Kubernetes refuses, or never finds a node for',
    onNodes({
      matchExpressions: [
        { key: 'disk', operator: 'In' },
        { key: 'disk', operator: 'Exists', values: ['ssd'] },
        { key: 'cores', operator: 'Gt', values: ['many'] },
        { key: 'cores', operator: 'Lt', values: ['4', '8'] },
        { key: 'cores', operator: 'Gt' },
      ],
    }),
    [0, 1, 2, 3, 4].map((index) => `${NODE_TERM}.matchExpressions[${index}].values`),
  ],
  [
    'fields of nodes other than the name of one',
    onNodes({
      matchFields: [
        { key: 'spec.unschedulable', operator: 'In', values: ['a'] },
        { key: 'metadata.name', operator: 'Exists' },
        { key: 'metadata.name', operator: 'NotIn', values: ['a', 'b'] },
      ],
    }),
    [
      'matchFields[0].key',
      'matchFields[1].operator',
      'matchFields[1].values',
      'matchFields[2].values',
    ].map((it) => `${NODE_TERM}.${it}`),
  ],
  [
    'mistakes everywhere, all at once',
    {
      apiVersion: 'v1',
      kind: 'MysqlCluster',
      metadata: { name: 'A' },
      spec: {
        replicas: 9,
        mysql: { versoin: '9.7', config: { 'sync-binlog': 0, nonsense: [] } },
        ha: { durability: 1 },
      },
    },
    [
      'apiVersion',
      'metadata.name',
      'spec.replicas',
      'spec.mysql.versoin',
      'spec.ha.durability',
      ...at('sync-binlog', 'nonsense'),
    ],
  ],
];
