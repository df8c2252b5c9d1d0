import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkLocal, validateMysqlCluster, validateMysqlClusterUpdate } from '../src/index.ts';

const cluster = (spec) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec,
});
const FILES = [{ name: 'files', emptyDir: {} }];
const sidecar = (fields) => ({
  pod: { volumes: FILES, sidecars: [{ name: 'a', image: 'a:1', ...fields }] },
});
const volume = (fields) => ({ pod: { volumes: [{ name: 'files', ...fields }] } });
const mountAt = (mountPath) => ({
  pod: { volumes: FILES, volumeMounts: [{ name: 'files', mountPath }] },
});
const variable = (name) => ({ pod: { env: [{ name, value: '1' }] } });
const clients = (peer) => ({ networkPolicy: { clients: [peer] } });
const SQL = { sql: 'DO 1' };

const REFUSED = [
  [sidecar({ name: 'mysql' }), 'pod.sidecars[0].name', /reserved/],
  [sidecar({ ports: [{ containerPort: 9104 }] }), 'pod.sidecars[0].ports[0].containerPort', /9104/],
  [
    sidecar({ ports: [{ name: 'metrics', containerPort: 1 }] }),
    'pod.sidecars[0].ports[0].name',
    /reserved/,
  ],
  [
    sidecar({ ports: [{ containerPort: 80 }, { containerPort: 80 }] }),
    'pod.sidecars[0].ports[1]',
    /repeats/,
  ],
  [
    sidecar({ ports: [{ containerPort: 80, hostPort: 80 }] }),
    'pod.sidecars[0].ports[0].hostPort',
    /no field/,
  ],
  [
    sidecar({ volumeMounts: [{ name: 'tls', mountPath: '/keys' }] }),
    'pod.sidecars[0].volumeMounts[0].name',
    /own volumes/,
  ],
  [
    sidecar({ volumeMounts: [{ name: 'files', mountPath: '/var/run/secrets' }] }),
    'pod.sidecars[0].volumeMounts[0].mountPath',
    /overlaps/,
  ],
  [
    sidecar({ securityContext: { privileged: true } }),
    'pod.sidecars[0].securityContext.privileged',
    /false/,
  ],
  [
    sidecar({ securityContext: { runAsUser: 0 } }),
    'pod.sidecars[0].securityContext.runAsUser',
    />= 1/,
  ],
  [
    sidecar({ securityContext: { runAsNonRoot: false } }),
    'pod.sidecars[0].securityContext.runAsNonRoot',
    /root/,
  ],
  [
    sidecar({ securityContext: { capabilities: { add: ['SYS_ADMIN'] } } }),
    'pod.sidecars[0].securityContext.capabilities.add[0]',
    /SYS_ADMIN/,
  ],
  [
    sidecar({ envFrom: [{ secretRef: { name: 'demo-internal' } }] }),
    'pod.sidecars[0].envFrom[0].secretRef.name',
    /private/,
  ],
  [
    sidecar({ resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } }),
    'pod.sidecars[0].resources.requests.cpu',
    /at most/,
  ],
  [volume({ hostPath: { path: '/srv', type: 'Directory' } }), 'pod.volumes[0].hostPath', /node/],
  [volume({}), 'pod.volumes[0]', /exactly one/],
  [volume({ name: 'data', emptyDir: {} }), 'pod.volumes[0].name', /reserved/],
  [volume({ secret: { secretName: 'demo-ca' } }), 'pod.volumes[0].secret.secretName', /private/],
  [
    volume({ persistentVolumeClaim: { claimName: 'data-demo-1' } }),
    'pod.volumes[0].persistentVolumeClaim.claimName',
    /private/,
  ],
  [{ pod: { volumes: [...FILES, ...FILES] } }, 'pod.volumes[1].name', /twice/],
  [{ pod: { hostNetwork: true } }, 'pod.hostNetwork', /no field/],
  ...['/etc/radondb/tls', '/var', '/usr/lib64/', '/var/lib/radondb/mysql', '/mnt/../etc', '/'].map(
    (path) => [mountAt(path), 'pod.volumeMounts[0].mountPath', /overlaps|pattern/],
  ),
  ...['RADONDB_DATA_DIR', 'LD_PRELOAD', 'NODE_OPTIONS', 'MYSQL_ROOT_PASSWORD'].map((name) => [
    variable(name),
    'pod.env[0].name',
    /reserved/,
  ]),
  [
    { storage: { labels: { 'radondb.com/cluster-id': 'a' } } },
    'storage.labels[radondb.com/cluster-id]',
    /operator/,
  ],
  [
    { storage: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } } },
    'storage.annotations[pv.kubernetes.io/bind-completed]',
    /Kubernetes/,
  ],
  [{ routing: { proxy: { shutdownDelaySeconds: 4 } } }, 'routing.proxy.shutdownDelaySeconds', /5/],
  [
    { routing: { proxy: { podAnnotations: { 'radondb.com/a': 'b' } } } },
    'routing.proxy.podAnnotations[radondb.com/a]',
    /set by the operator/,
  ],
  [{ routing: { proxy: { nodePort: 30_000 } } }, 'routing.proxy.nodePort', /requires type/],
  [
    { routing: { proxy: { resources: { limits: { memory: '64Mi' } } } } },
    'routing.proxy.resources.limits.memory',
    /at least 128Mi/,
  ],
  [
    { routing: { proxy: { resources: { requests: { cpu: 2 }, limits: { cpu: 1 } } } } },
    'routing.proxy.resources.requests.cpu',
    /at most/,
  ],
  [{ routing: { any: { nodePort: 30_000 } } }, 'routing.any.nodePort', /requires type/],
  [
    {
      routing: {
        service: { type: 'NodePort' },
        primary: { nodePort: 30_000 },
        any: { nodePort: 30_000 },
      },
    },
    'routing.any.nodePort',
    /already used/,
  ],
  [
    { routing: { service: { loadBalancerSourceRanges: ['10.0.0.0/8'] } } },
    'routing.service.loadBalancerSourceRanges',
    /LoadBalancer/,
  ],
  [clients({}), 'networkPolicy.clients[0]', /either/],
  [
    clients({ ipBlock: { cidr: '10.0.0.0/33' } }),
    'networkPolicy.clients[0].ipBlock.cidr',
    /network/,
  ],
  [{ initSql: {} }, 'initSql', /exactly one/],
  [
    { initSql: SQL, bootstrap: { restore: { from: { backupRef: { name: 'a' } } } } },
    'initSql',
    /bootstrap/,
  ],
];

for (const [spec, field, message] of REFUSED) {
  test(`refuses ${JSON.stringify(spec)}`, () => {
    const { problems } = validateMysqlCluster(cluster(spec));
    assert.deepEqual(
      problems.map((it) => it.field),
      [`spec.${field}`],
    );
    assert.match(problems[0].message, message);
  });
}

test('accepts ordinary settings', () => {
  for (const spec of [
    variable('TZ'),
    variable('RADONDB_LOG_LEVEL'),
    mountAt('/mnt/files'),
    mountAt('/var/log/audit'),
    volume({ secret: { secretName: 'demo-credentials' } }),
    sidecar({
      env: [{ name: 'MYSQL_HOST', value: '::1' }],
      volumeMounts: [{ name: 'files', mountPath: '/etc/a' }],
    }),
    clients({ namespaceSelector: {} }),
    clients({ ipBlock: { cidr: 'fd00::/64' } }),
  ])
    assert.deepEqual(validateMysqlCluster(cluster(spec)).problems, []);
});

test('initSql can be corrected and removed, but not added', () => {
  const problems = (before, after) =>
    validateMysqlClusterUpdate(cluster(before), cluster(after)).problems;
  assert.match(problems({}, { initSql: SQL })[0].message, /only when the cluster is created/);
  assert.deepEqual(problems({ initSql: SQL }, { initSql: { sql: 'DO 2' } }), []);
  assert.deepEqual(problems({ initSql: SQL }, {}), []);
});

test('a new user ID gets a warning, and a new load balancer class is refused', () => {
  const after = cluster({ pod: { securityContext: { runAsUser: 1234 } } });
  assert.match(
    validateMysqlClusterUpdate(cluster({}), after).warnings[0].message,
    /keep their owner/,
  );
  const balanced = (more) => cluster({ routing: { any: { type: 'LoadBalancer', ...more } } });
  const { problems } = validateMysqlClusterUpdate(
    balanced({}),
    balanced({ loadBalancerClass: 'a' }),
  );
  assert.deepEqual(
    problems.map((it) => it.field),
    ['spec.routing.any.loadBalancerClass'],
  );
});

test('a local cluster refuses what needs containers', () => {
  assert.deepEqual(
    checkLocal(cluster(sidecar({}))).map((it) => it.field),
    ['spec.pod.volumes', 'spec.pod.sidecars'],
  );
});

test("a sidecar on the relay's port, which an earlier release accepted, stays valid", () => {
  const found = validateMysqlCluster(cluster(sidecar({ ports: [{ containerPort: 6448 }] })));
  assert.deepEqual(found.problems, []);
  assert.match(found.warnings[0].message, /6448, which the agent's relay also needs/);
});

test("the proxy's Secret, which has private keys, is reserved while the proxy is enabled", () => {
  const secretName = 'demo-proxy';
  for (const spec of [volume({ secret: { secretName } }), { tls: { secretName } }]) {
    assert.deepEqual(validateMysqlCluster(cluster(spec)).problems, []);
    const withProxy = cluster({ ...spec, routing: { proxy: { enabled: true } } });
    assert.match(validateMysqlCluster(withProxy).problems[0].field, /secretName$/);
  }
});
