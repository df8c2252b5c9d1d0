/** A changed default applies to new clusters only, whatever happens to the controller's records. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { CLUSTER_CONFIG_FILE, parseClusterConfig } from '@radondb/api';
import { CONFIG_MAPS, PERSISTENT_VOLUME_CLAIMS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster, restarts } from './support/a-running-cluster.ts';
import { converge } from './support/reconcile-once.ts';
import { at, type World } from './support/world.ts';

function configOf(world: World) {
  const text = at(world.get(CONFIG_MAPS, 'demo-config'), 'data', CLUSTER_CONFIG_FILE);
  return parseClusterConfig(JSON.parse(String(text)));
}

/** A running cluster whose objects record no defaults version, as the first release wrote them. */
async function anEarlierCluster(): Promise<World> {
  const world = await aRunningCluster();
  const { defaultsVersion: _, ...earlier } = configOf(world);
  const data = { [CLUSTER_CONFIG_FILE]: JSON.stringify(earlier) };
  world.edit(CONFIG_MAPS, 'demo-config', { data });
  world.remove(STATEFUL_SETS, 'demo');
  for (const { metadata } of world.all(PERSISTENT_VOLUME_CLAIMS)) {
    const labels = { 'radondb.com/defaults-version': null };
    world.edit(PERSISTENT_VOLUME_CLAIMS, metadata.name, { metadata: { labels } });
  }
  await converge(world);
  world.writes.length = 0;
  return world;
}

suite('versioned defaults', () => {
  test('a new cluster gets the latest defaults, and its spec is not written to', async () => {
    const world = await aRunningCluster();
    const { config } = configOf(world).mysql;
    assert.equal(config['log_bin_trust_function_creators'], 'ON');
    assert.doesNotMatch(String(config['sql_mode']), /NO_ENGINE_SUBSTITUTION/);
    assert.deepEqual(world.cluster['spec'], {});
  });

  test('only an earlier cluster is warned that its limit has no room for the archiver', async () => {
    const backup = { store: { s3: { bucket: 'backups' } }, automatic: false };
    const warnings = [];
    for (const world of [await aRunningCluster(), await anEarlierCluster()]) {
      world.spec({ backup, mysql: { resources: { limits: { memory: '1Gi' } } } });
      await converge(world);
      warnings.push(
        at(world.cluster, 'status', 'conditions').find((it) => it.type === 'MemoryLow'),
      );
    }
    assert.equal(warnings[0], undefined);
    assert.match(warnings[1].message, /leaves 129 MiB .* the binlog archiver .* raise it to \d+Mi/);
  });

  test('a setting in the spec replaces the default, in any spelling', async () => {
    const config = {
      'SQL-MODE': 'ANSI',
      'binlog-row-event-max-size': '8K',
      log_bin_trust_function_creators: false,
      'loose-innodb-native-foreign-keys': 0,
    };
    assert.deepEqual(configOf(await aRunningCluster({ mysql: { config } })).mysql.config, config);
  });

  test('an earlier cluster keeps its defaults until its owner opts in', async () => {
    const world = await anEarlierCluster();
    assert.deepEqual(configOf(world).mysql.config, {});
    const config = { log_bin_trust_function_creators: 'ON' };
    world.spec({ mysql: { config } });
    await converge(world);
    assert.deepEqual(configOf(world).mysql.config, config);
  });

  test('only a new cluster has large row events, of at most a quarter of a packet', async () => {
    const sizeIn = (world: World) => configOf(world).mysql.config['binlog_row_event_max_size'];
    const world = await aRunningCluster();
    assert.equal(sizeIn(world), 1024 ** 2);
    for (const [packet, expected, restarted] of [
      ['1g', 1024 ** 2, 0],
      ['2M', 512 * 1024, 3],
    ] as const) {
      world.spec({ mysql: { config: { 'max-allowed-packet': packet } } });
      await converge(world);
      assert.equal(sizeIn(world), expected);
      assert.equal(restarts(world).filter((it) => it.startsWith('delete')).length, restarted);
    }
    const small = await aRunningCluster({ mysql: { resources: { limits: { memory: '768Mi' } } } });
    assert.equal(sizeIn(small), 256 * 1024);
    const earlier = await anEarlierCluster();
    assert.equal(sizeIn(earlier), undefined);
    earlier.spec({ mysql: { config: { binlog_row_event_max_size: '1M' } } });
    await converge(earlier);
    assert.equal(sizeIn(earlier), '1M');
    assert.equal(restarts(earlier).filter((it) => it.startsWith('delete')).length, 3);
  });

  test('only a new cluster refuses stale reads as a standby, unless the spec decides', async () => {
    const sites = { self: 'a', peer: { name: 'b' }, secretName: 'link', active: 'a', term: 1 };
    for (const [make, byDefault] of [
      [aRunningCluster, true],
      [anEarlierCluster, undefined],
    ] as const) {
      const world = await make();
      world.spec({ sites });
      await converge(world);
      assert.equal(configOf(world).sites.refusesStaleReads, byDefault);
      world.writes.length = 0;
      world.spec({ sites: { ...sites, staleReads: byDefault === true } });
      await converge(world);
      assert.equal(configOf(world).sites.refusesStaleReads, byDefault ? undefined : true);
      assert.deepEqual(restarts(world), []);
    }
  });

  test('only a new site waits for its peer, and an earlier one says that it does not', async () => {
    const sites = { self: 'a', peer: { name: 'b' }, secretName: 'link', active: 'a', term: 1 };
    for (const [make, change, waits, isReported] of [
      [aRunningCluster, {}, true, false],
      [aRunningCluster, { waitForPeer: false }, undefined, false],
      [anEarlierCluster, {}, undefined, true],
      [anEarlierCluster, { waitForPeer: true }, true, false],
      [anEarlierCluster, { waitForPeer: false }, undefined, false],
      [anEarlierCluster, { term: 2 }, undefined, false],
    ] as const) {
      const world = await make();
      world.spec({ sites: { ...sites, ...change } });
      await converge(world);
      const types = at(world.cluster, 'status', 'conditions').map(({ type }) => type);
      assert.deepEqual(
        [configOf(world).sites.waitForPeer, types.includes('EmptySiteUnsafe')],
        [waits, isReported],
        `${make.name} ${JSON.stringify(change)}`,
      );
    }
  });

  test('only a new cluster skips the delay after a crash, and changing that restarts nothing', async () => {
    for (const [make, byDefault] of [
      [aRunningCluster, true],
      [anEarlierCluster, undefined],
    ] as const) {
      const world = await make();
      assert.equal(configOf(world).failover.immediateOnCrash, byDefault);
      world.spec({ ha: { failover: { immediateOnCrash: !byDefault } } });
      await converge(world);
      assert.equal(configOf(world).failover.immediateOnCrash, byDefault ? undefined : true);
      assert.deepEqual(restarts(world), []);
    }
  });

  test('only a new cluster leaves a slow disk and guards its memory, and changing that restarts nothing', async () => {
    for (const [make, byDefault, changed] of [
      [aRunningCluster, true, undefined],
      [anEarlierCluster, undefined, true],
    ] as const) {
      const world = await make();
      const settings = () => [configOf(world).failover.onSlowDisk, configOf(world).memoryGuard];
      assert.deepEqual(settings(), [byDefault, byDefault]);
      world.spec({ ha: { failover: { onSlowDisk: !byDefault }, memoryGuard: !byDefault } });
      await converge(world);
      assert.deepEqual(settings(), [changed, changed]);
      assert.deepEqual(restarts(world), []);
    }
  });

  test('only a new cluster shortens the TCP keepalive, unless the spec decides', async () => {
    for (const [make, byDefault] of [
      [aRunningCluster, true],
      [anEarlierCluster, false],
    ] as const) {
      const world = await make();
      const hasSysctls = () =>
        'sysctls' in world.get(STATEFUL_SETS, 'demo').spec.template.spec.securityContext;
      assert.equal(hasSysctls(), byDefault);
      world.spec({ pod: { tcpKeepalive: !byDefault } });
      await converge(world);
      assert.equal(hasSysctls(), !byDefault);
    }
  });

  test('only a new cluster limits its evidence', async () => {
    assert.equal(configOf(await aRunningCluster()).maxEvidenceBytes, 512 * 1024 ** 2);
    assert.equal(configOf(await anEarlierCluster()).maxEvidenceBytes, undefined);
  });

  test('only a new cluster closes blocking sessions, and an earlier one can adopt that', async () => {
    assert.equal(configOf(await aRunningCluster()).endBlockingSessions, 'all');
    const world = await anEarlierCluster();
    assert.equal(configOf(world).endBlockingSessions, undefined);
    world.spec({ ha: { endBlockingSessions: 'voters' } });
    await converge(world);
    assert.equal(configOf(world).endBlockingSessions, 'voters');
    assert.deepEqual(restarts(world), []);
  });

  test('only a new cluster has MD5(), and an earlier one adopts it with a restart', async () => {
    assert.equal(configOf(await aRunningCluster()).classicHashing, true);
    const declined = await aRunningCluster({ mysql: { classicHashing: false } });
    assert.equal(configOf(declined).classicHashing, undefined);
    const world = await anEarlierCluster();
    world.spec({ mysql: { classicHashing: true } });
    await converge(world);
    assert.equal(configOf(world).classicHashing, true);
    assert.equal(restarts(world).filter((it) => it.startsWith('delete')).length, 3);
  });

  test('only a new cluster has a read fallback', async () => {
    assert.equal(configOf(await aRunningCluster()).readFallback, 'primary');
    assert.equal(configOf(await anEarlierCluster()).readFallback, undefined);
  });

  test('only a new cluster tells its members their CPU request', async () => {
    const world = await aRunningCluster();
    world.spec({ mysql: { resources: { requests: { cpu: '2500m' } } } });
    await converge(world);
    assert.equal(configOf(world).cpuRequests.voters, 3);
    assert.equal(configOf(await anEarlierCluster()).cpuRequests, undefined);
  });

  test('only a new cluster warms its replicas, and changing that restarts nothing', async () => {
    for (const [make, byDefault] of [
      [aRunningCluster, true],
      [anEarlierCluster, undefined],
    ] as const) {
      const world = await make();
      assert.equal(configOf(world).warmReplicas, byDefault);
      world.spec({ ha: { warmReplicas: !byDefault } });
      await converge(world);
      assert.equal(configOf(world).warmReplicas, byDefault ? undefined : true);
      assert.deepEqual(restarts(world), []);
    }
  });

  for (const [kind, make] of [
    ['a new', aRunningCluster],
    ['an earlier', anEarlierCluster],
  ] as const) {
    test(`${kind} cluster keeps its defaults when its ConfigMap is deleted`, async () => {
      const world = await make();
      const before = configOf(world);
      world.remove(CONFIG_MAPS, 'demo-config');
      await converge(world);
      assert.deepEqual(configOf(world), before);
      assert.deepEqual(restarts(world), []);
    });
  }
});

test('an earlier cluster keeps the short name of the exporter image', async () => {
  const world = await anEarlierCluster();
  world.spec({ monitoring: { exporter: { enabled: true } } });
  await converge(world);
  const { containers } = world.get(STATEFUL_SETS, 'demo').spec.template.spec;
  assert.equal(containers[1].image, 'prom/mysqld-exporter:v0.18.0');
});

suite('durability and foreign keys', () => {
  function safetyOf(world: World) {
    const { durability, mysql } = configOf(world);
    const conditions = at(world.cluster, 'status', 'conditions');
    const warning = conditions.find(({ type }) => type === 'ForeignKeysUnsafe');
    if (warning) assert.match(warning.message, /spec.mysql.config.innodb_native_foreign_keys/);
    return [durability, mysql.config['innodb_native_foreign_keys'], warning !== undefined];
  }

  for (const [spec, expected] of [
    [{}, ['strict', 'ON', false]],
    [{ ha: { durability: 'standard' } }, ['standard', 'ON', false]],
    [{ mysql: { version: '8.4' } }, ['strict', undefined, false]],
    [{ mysql: { config: { enable_cascade_triggers: true } } }, ['strict', undefined, true]],
  ]) {
    test(`a new cluster with the spec ${JSON.stringify(spec)}`, async () => {
      assert.deepEqual(safetyOf(await aRunningCluster(spec)), expected);
    });
  }

  test('an earlier cluster stays standard when the field is removed', async () => {
    const world = await anEarlierCluster();
    for (const durability of ['standard', null]) {
      world.spec({ ha: { durability } });
      await converge(world);
      assert.deepEqual(safetyOf(world), ['standard', undefined, true]);
    }
    assert.deepEqual(restarts(world), []);
  });

  test('either value of the setting ends the warning', async () => {
    for (const value of [true, false]) {
      const world = await anEarlierCluster();
      world.spec({ mysql: { config: { innodb_native_foreign_keys: value } } });
      await converge(world);
      assert.deepEqual(safetyOf(world), ['standard', value, false]);
    }
  });
});
