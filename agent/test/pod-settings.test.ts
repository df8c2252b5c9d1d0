import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { ADMIN_PORT, type ClusterConfig, MEMBER_PORTS } from '@radondb/api';
import { ConfigError } from '@radondb/runtime';
import { RouteTable } from '../../lib/proxy/src/route-table.ts';
import { readSettings } from '../src/config/config.ts';
import { saveStartedConfig } from '../src/config/started-with.ts';
import { EMPTY_CLUSTER } from '../src/ha/core/cluster-log.ts';
import { keepPodRoles, rolesToWrite } from '../src/ha/kube/pod-roles.ts';
import { eventually, SILENT } from './member/fakes/a-member.ts';

const CLUSTER: ClusterConfig = {
  formatVersion: 1,
  clusterId: 'id-1',
  clusterName: 'demo',
  bootstrap: true,
  members: [0, 1, 2].map((i) => ({
    name: `demo-${i}`,
    raftId: i + 1,
    serverId: 100 + i,
    host: `demo-${i}.demo-members.shop.svc`,
  })),
  ports: MEMBER_PORTS,
  failover: { enabled: true, delayMs: 0 },
  durability: 'strict',
  restartRevision: 's1',
  online: { restartRevision: 'os1', dynamicRevision: 'or1' },
  dynamicRevision: 'r1',
  mysql: { version: '9.7', config: { max_connections: 77 }, memoryBytes: 2 * 1024 ** 3 },
};

async function aPod(t: TestContext, cluster: unknown = CLUSTER) {
  const root = await mkdtemp(join(tmpdir(), 'pod-settings-'));
  t.after(async () => await rm(root, { recursive: true, force: true }));
  const files = {
    'config/cluster.json': JSON.stringify(cluster),
    'internal/agent': 'agent-password',
    'internal/replication': 'replication-password',
    'credentials/username': 'app',
    'credentials/password': 'app-password',
    'credentials/database': 'shop',
  };
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(root, name, '..'), { recursive: true });
    await writeFile(join(root, name), text);
  }
  const env = {
    RADONDB_MEMBER: 'demo-1',
    RADONDB_DATA_DIR: join(root, 'data'),
    RADONDB_TLS_DIR: join(root, 'tls'),
    RADONDB_INTERNAL_DIR: join(root, 'internal'),
    RADONDB_CREDENTIALS_DIR: join(root, 'credentials'),
    RADONDB_MYSQLD: '/usr/sbin/mysqld',
  };
  const read = (more: NodeJS.ProcessEnv = {}) =>
    readSettings(['--cluster-config', join(root, 'config', 'cluster.json')], { ...env, ...more });
  return { root, read };
}

suite('a restarted container', () => {
  const config = { max_connections: 90, table_open_cache: 9, innodb_log_buffer_size: '32M' };
  const newer: ClusterConfig = {
    ...CLUSTER,
    ...{ restartRevision: 's2', dynamicRevision: 'r2', durability: 'standard' },
    online: { restartRevision: 'os2', dynamicRevision: 'or2' },
    mysql: { version: '9.7', config, memoryBytes: 8 * 1024 ** 3 },
  };

  test('keeps the static settings of its pod, and takes the new dynamic ones', async (t) => {
    const { root, read } = await aPod(t, newer);
    const folder = { RADONDB_POD_DIR: root };
    assert.equal((await read(folder)).pod?.cluster.restartRevision, 'os2', 'it is the first');
    const started = { ...CLUSTER, mysql: { ...CLUSTER.mysql, config: { max_connections: 77 } } };
    await saveStartedConfig(root, started);
    const { pod } = await read(folder);
    assert.equal(pod?.cluster.restartRevision, 'os1');
    assert.equal(pod?.cluster.dynamicRevision, 'or2');
    assert.equal(pod?.cluster.durability, 'strict');
    assert.equal(pod?.cluster.mysql.memoryBytes, 2 * 1024 ** 3);
    assert.match(pod?.myCnf ?? '', /max[-_]connections *= *90/u);
    assert.doesNotMatch(pod?.myCnf ?? '', /innodb[-_]log[-_]buffer[-_]size *= *32M/u);
  });

  test('uses the newest settings if the cluster ID has changed or the saved ones are damaged', async (t) => {
    const { root, read } = await aPod(t, newer);
    await saveStartedConfig(root, { ...CLUSTER, clusterId: 'id-0' });
    const revision = async () =>
      (await read({ RADONDB_POD_DIR: root })).pod?.cluster.restartRevision;
    assert.equal(await revision(), 'os2');
    await writeFile(join(root, 'started-with.json'), '{"half"');
    assert.equal(await revision(), 'os2');
  });
});

suite('an agent in a pod', () => {
  test('selects its settings from cluster.json by member name', async (t) => {
    const { root, read } = await aPod(t);
    const { config, credentials, pod } = await read();
    assert.equal(config.member, 'demo-1');
    assert.deepEqual([config.raftId, config.mysqld.serverId], [2, 101]);
    assert.deepEqual(config.listen.raft, { host: '0.0.0.0', port: MEMBER_PORTS.raft });
    assert.deepEqual(config.listen.admin, { host: '127.0.0.1', port: ADMIN_PORT });
    assert.ok(pod?.myCnf.includes(`admin_port = ${ADMIN_PORT}\n`));
    assert.equal(config.peers[2]?.host, 'demo-2.demo-members.shop.svc');
    assert.equal(config.tls.certFile, join(root, 'tls', 'demo-1.crt'));
    assert.deepEqual(config.mysqld.command, { file: '/usr/sbin/mysqld', args: [] });
    assert.equal(config.mysqld.setpriv, null);
    assert.deepEqual(credentials.application, {
      user: 'app',
      password: 'app-password',
      database: 'shop',
    });
    assert.equal(credentials.agent.password, 'agent-password');
    assert.equal(pod?.identity, null, 'there is no Kubernetes API in this environment');
  });

  test('renders its own my.cnf from the shared ConfigMap', async (t) => {
    const { root, read } = await aPod(t);
    const { pod } = await read();
    const lines = pod?.myCnf.split('\n') ?? [];
    for (const line of [
      'server_id = 101',
      'report_host = demo-1.demo-members.shop.svc',
      `datadir = ${join(root, 'data', 'mysql')}`,
      'sync_relay_log = 1',
      'innodb_buffer_pool_size = 1024M',
      'max_connections = 77',
    ])
      assert.ok(lines.includes(line), line);
  });

  test("as a reader, joins the peers, does not bootstrap, and uses the readers' memory size", async (t) => {
    const [first] = CLUSTER.members;
    const reader = { ...first, name: 'demo-reader-0', raftId: 101, serverId: 200 };
    const readers = { members: [reader], memoryBytes: 2 ** 30 };
    const { read } = await aPod(t, { ...CLUSTER, bootstrap: true, readers });
    const { config, pod } = await read({ RADONDB_MEMBER: 'demo-reader-0' });
    assert.deepEqual([config.bootstrap, config.raftId], [false, 101]);
    assert.deepEqual(
      config.peers.map(({ raftId }) => raftId),
      [1, 2, 3, 101],
    );
    assert.ok(pod?.myCnf.includes('innodb_buffer_pool_size = 384M'));
    const voter = await read();
    assert.equal(voter.config.bootstrap, true);
    assert.deepEqual(
      voter.config.peers.map(({ raftId }) => raftId),
      [1, 2, 3],
    );
  });

  test('takes addresses from its environment where there is no cluster DNS', async (t) => {
    const { read } = await aPod(t);
    const { config } = await read({
      RADONDB_ADDRESSES: '{"demo-0":"127.0.2.1"}',
      RADONDB_LISTEN_HOST: '127.0.2.2',
      RADONDB_LOOPBACK_HOST: '127.0.2.2',
    });
    assert.deepEqual(
      config.peers.map((peer) => peer.host),
      ['127.0.2.1', 'demo-1.demo-members.shop.svc', 'demo-2.demo-members.shop.svc'],
    );
    assert.equal(config.listen.mysql.host, '127.0.2.2');
    assert.equal(config.listen.admin.host, '127.0.2.2');
  });

  test('reads the address of the API server from its environment', async (t) => {
    const { read } = await aPod(t);
    const { pod } = await read({ KUBERNETES_SERVICE_HOST: '10.0.0.1', RADONDB_NAMESPACE: 'shop' });
    assert.deepEqual(pod?.identity?.apiServer, { host: '10.0.0.1', port: 443 });
  });

  for (const [what, cluster, env, expected] of [
    ['another member', CLUSTER, { RADONDB_MEMBER: 'demo-7' }, /cluster\.json.*demo-7.*demo-0/],
    ['no member', CLUSTER, { RADONDB_MEMBER: '' }, /RADONDB_MEMBER is not set/],
    ['a wrong file', { ...CLUSTER, members: [] }, {}, /cluster\.json.*members must name a member/],
    ['wrong arguments', CLUSTER, { RADONDB_MYSQLD_ARGS: '{}' }, /RADONDB_MYSQLD_ARGS must be JSON/],
    ['no password', CLUSTER, { RADONDB_INTERNAL_DIR: '/nowhere' }, /cannot read \/nowhere/],
  ] as const)
    test(`does not start with ${what}, and says what is wrong`, async (t) => {
      const { read } = await aPod(t, cluster);
      await assert.rejects(read(env), (error) => {
        assert.ok(error instanceof ConfigError);
        assert.match(error.message, expected);
        return true;
      });
    });
});

suite('role labels', () => {
  const open = {
    ...EMPTY_CLUSTER,
    epoch: 2,
    phase: 'open' as const,
    config: { version: 1, voters: ['a', 'b', 'c'], w: 1 },
    lineage: [{ epoch: 2, primary: 'b', uuid: 'u', base: '', barrier: 'u:1' }],
  };

  const serves = { open: true, epoch: 2 };

  test('the primary labels itself first, and then all others, which may be unreachable', () => {
    assert.deepEqual(
      [...rolesToWrite(open, 'b', serves)],
      [
        ['b', 'primary'],
        ['a', 'replica'],
        ['c', 'replica'],
      ],
    );
  });

  test('a replica labels only itself', () => {
    assert.deepEqual([...rolesToWrite(open, 'a', serves)], [['a', 'replica']]);
  });

  test('a delayed reader gets a separate label, which no Service selects', () => {
    const { lineage, ...rest } = open;
    const reading = (delaySeconds: number) => ({
      ...{ ...rest, lineage },
      settings: {
        ...{ version: 1, wanted: ['a', 'b', 'c'], directory: [] },
        readers: [{ name: 'r', delaySeconds }],
      },
    });
    assert.deepEqual([...rolesToWrite(reading(0), 'r', serves)], [['r', 'replica']]);
    assert.deepEqual([...rolesToWrite(reading(60), 'r', serves)], [['r', 'delayed']]);
  });

  test('a primary writes no labels until it holds the lease', async (t) => {
    const written: string[] = [];
    const end = new AbortController();
    let holdsLease = false;
    let asked = 0;
    const kept = keepPodRoles({
      cluster: { state: open },
      routes: new RouteTable({ ...serves, primary: null, replicas: [] }),
      member: 'b',
      holdsLease: () => {
        asked += 1;
        return holdsLease;
      },
      ...{ identity: {} as never, log: SILENT, signal: end.signal },
      patch: async (_, { pod }) => {
        written.push(pod);
        await Promise.resolve();
      },
    });
    t.after(async () => {
      end.abort();
      await kept;
    });
    await eventually('it has asked twice', () => asked > 1);
    assert.deepEqual(written, []);
    holdsLease = true;
    await eventually('written', () => written.length === 3);
  });

  test('an unreachable former primary loses its label and its readiness in one write', async () => {
    const written = new Map();
    const end = new AbortController();
    await keepPodRoles({
      cluster: { state: open },
      routes: new RouteTable({ ...serves, primary: null, replicas: [] }),
      member: 'b',
      holdsLease: () => true,
      deposed: () => 'a',
      ...{ identity: {}, log: SILENT, signal: end.signal },
      patch: async (_, { pod, of, value }) => {
        const [ready] = value.status?.conditions ?? [];
        written.set(pod, [of, value.metadata.labels['radondb.com/role'], ready?.status]);
        end.abort();
      },
    });
    assert.deepEqual(written.get('a'), ['status', 'replica', 'False']);
    assert.deepEqual(written.get('c'), [undefined, 'replica', undefined]);
  });

  test('no labels are written while there is no open primary', () => {
    assert.equal(rolesToWrite({ ...open, phase: 'revoked' }, 'b', serves).size, 0);
  });

  test('a former primary writes no labels while it is partitioned or its log is stale', () => {
    assert.equal(rolesToWrite(open, 'b', { open: false, epoch: 2 }).size, 0);
    assert.equal(rolesToWrite(open, 'b', { open: true, epoch: 3 }).size, 0);
  });
});
