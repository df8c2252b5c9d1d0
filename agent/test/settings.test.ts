import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { type ClusterConfig, MEMBER_PORTS } from '@radondb/api';
import { MysqlStatementError, MysqlUnreachableError } from '@radondb/mysql/client';
import { DAMAGED, IN_USE, MysqldStartError } from '@radondb/mysql/server';
import { untilEnabled } from '../src/config/until-enabled.ts';
import { CheckedConfig } from '../src/ha/settings/checked-config.ts';
import { settingChanges } from '../src/ha/settings/setting-changes.ts';
import { Settings, SettingsRefusedError, withSettings } from '../src/ha/settings/settings.ts';
import { aConfig } from './member/fakes/a-member.ts';

function aCluster(config: ClusterConfig['mysql']['config']): ClusterConfig {
  return {
    formatVersion: 1,
    ...{ clusterId: 'c', clusterName: 'demo', bootstrap: false, dynamicRevision: 'r1' },
    restartRevision: 's1',
    members: [{ name: 'demo-0', raftId: 1, serverId: 1, host: 'demo-0' }],
    ports: MEMBER_PORTS,
    failover: { enabled: true, delayMs: 0 },
    durability: 'standard',
    mysql: { version: '9.7', config, memoryBytes: null },
  };
}

/** Settings over a mysqld that rejects every value named "bad", "unstartable" only in a real start. */
function theSettings(config, lastGood = config) {
  const done = [];
  const disk = { myCnf: config, lastGood };
  const has = (word) => Object.values(disk.myCnf).includes(word);
  const checked = new CheckedConfig({
    version: '9.7',
    wanted: config,
    lastGood: lastGood && { version: '9.7', config: lastGood },
    write: async (written) => {
      disk.myCnf = written;
      done.push(`write ${JSON.stringify(written)}`);
    },
    save: async (saved) => {
      disk.lastGood = saved.config;
    },
    validate: async () => {
      done.push('validate');
      return has('bad') ? 'T 0 [ERROR] [MY-000077] [Server] /bin/mysqld: Bad value.' : null;
    },
    log: { warn: () => {} },
  });
  const settings = new Settings({ cluster: aCluster(config), checked });
  const setGlobals = async (changes) => {
    for (const { name, value } of changes) {
      if (value?.text === 'bad') throw new MysqlStatementError(`settings: Bad ${name}`, 1231);
      done.push(`set ${name} ${value?.text ?? 'DEFAULT'}`);
    }
  };
  const start = async (failure: Error | null = null) =>
    await settings.guard.start(async () => {
      done.push('start');
      if (failure !== null) throw failure;
      if (has('unstartable')) throw new MysqldStartError('ended', null, ['Cannot start']);
    });
  const why = () => settings.findings.map(({ message }) => message).join();
  return { settings, set: { state: 'up', sql: { setGlobals } }, done, disk, start, why };
}

const unreachable = {
  state: 'up',
  sql: { setGlobals: () => Promise.reject(new MysqlUnreachableError('refused')) },
};

suite('settings at a start', () => {
  test('unchanged settings are neither validated nor written again', async () => {
    const { start, done } = theSettings({ 'back-log': '9' }, { back_log: 9 });
    await start();
    assert.deepEqual(done, ['start']);
  });

  test('changed settings are validated once and become the last good ones', async () => {
    const { start, done, disk } = theSettings({ back_log: 9 }, {});
    await start();
    await start();
    assert.deepEqual(done, ['validate', 'start', 'start']);
    assert.deepEqual(disk.lastGood, { back_log: 9 });
  });

  test('settings that fail validation are never used for a start', async () => {
    const { start, done, disk, why } = theSettings({ lc_messages: 'bad' }, { back_log: 9 });
    await start();
    await start();
    assert.deepEqual(done, ['validate', 'write {"back_log":9}', 'start', 'start']);
    assert.deepEqual([why(), disk.lastGood], ['Bad value', { back_log: 9 }]);
  });

  test('settings that only a real start rejects are replaced by the last good ones', async () => {
    const { start, disk, why } = theSettings({ lc_messages: 'unstartable' }, {});
    await start();
    assert.deepEqual([why(), disk.myCnf], ['Cannot start', {}]);
  });

  test('without last good settings the start fails with the message of MySQL', async () => {
    const { start, disk } = theSettings({ lc_messages: 'unstartable' }, null);
    await assert.rejects(start(), /Cannot start/);
    assert.equal(disk.lastGood, null);
  });

  for (const [cause, failure] of [
    ['damaged data', () => new MysqldStartError('ended', DAMAGED, ['corrupt'])],
    ['a port in use', () => new MysqldStartError('ended', [...IN_USE][0], ['bind'])],
    ['a kill', () => new MysqldStartError('ended (SIGKILL)', null, [])],
  ])
    test(`new settings are not blamed for ${cause}`, async () => {
      const { start, disk, why } = theSettings({ back_log: 9 }, {});
      await assert.rejects(start(failure()), { hint: failure().hint });
      await start();
      assert.deepEqual([why(), disk.myCnf], ['', { back_log: 9 }]);
    });

  test('correcting a dynamic setting restarts a member that fell back as a whole', async () => {
    const { settings, set, start, why } = theSettings({ back_log: 9, sql_mode: 'bad' }, {});
    await start();
    assert.equal(settings.restartRevision, 's1');
    await settings.apply({ revision: 'r2', config: {} }, set);
    assert.deepEqual([why(), settings.restartRevision], ['', '']);
  });
});

suite('settings without a restart', () => {
  test('are set, then written for the next start; what needs a restart stays as it was', async () => {
    const { settings, set, done } = theSettings({ max_connections: 5, table_open_cache: 9 });
    await settings.apply({ revision: 'r2', config: { wait_timeout: 30 } }, set);
    assert.deepEqual(done, [
      'set max_connections DEFAULT',
      'set wait_timeout 30',
      'write {"table_open_cache":9,"wait_timeout":30}',
    ]);
    assert.equal(settings.revision, 'r2');
  });

  test('in `online` replace the others, of which a controller of 0.6.0 sends fewer', async () => {
    const { settings, set, done } = theSettings({ big_tables: true });
    const online = { revision: 'or2', config: { connection_memory_limit: '2M' } };
    const request = { revision: 'r1', config: {}, online };
    await assert.rejects(settings.apply(request, unreachable), MysqlUnreachableError);
    assert.equal(settings.revision, 'r1');
    await settings.apply(request, set);
    assert.deepEqual(done, [
      'set big_tables DEFAULT',
      'set connection_memory_limit 2097152',
      'write {"connection_memory_limit":"2M"}',
    ]);
    assert.equal(settings.revision, 'or2');
  });

  test('are kept for this pod once mysqld has come up with them', () => {
    const kept: string[] = [];
    const settings = new Settings({
      cluster: aCluster({}),
      keep: async ({ restartRevision }) => void kept.push(restartRevision),
    });
    settings.hasStarted();
    settings.hasStarted();
    assert.deepEqual(kept, ['s1']);
  });

  test('are set once if they are requested twice', async () => {
    const { settings, set, done } = theSettings({});
    const request = { revision: 'r2', config: { wait_timeout: 30 } };
    await Promise.all([settings.apply(request, set), settings.apply(request, set)]);
    assert.equal(done.filter((it) => it.startsWith('set')).length, 1);
  });

  test('of the agent apply at once, even if mysqld rejects its own', async () => {
    const { settings } = theSettings({});
    const config = withSettings({ ...aConfig('A') }, settings);
    assert.deepEqual(config.failover, { enabled: true, delayMs: 0 });
    const ha = { failover: { enabled: false, delayMs: 7 }, maxLagMs: 9 };
    await assert.rejects(
      settings.apply({ revision: 'r2', config: { wait_timeout: 1 }, ha }, unreachable),
      MysqlUnreachableError,
    );
    assert.deepEqual([config.failover, config.maxLagMs], [ha.failover, 9]);
  });

  test('resume the loop of the feature that they enable, without a timer', async () => {
    const { settings, set } = theSettings({});
    const config = withSettings({ ...aConfig('A') }, settings);
    const end = new AbortController();
    const resumed: string[] = [];
    for (const key of ['binlogEndpoint', 'sites', 'autoscale'])
      void untilEnabled(config, () => Boolean(config[key]), end.signal).then(() =>
        resumed.push(key),
      );
    const changes = [
      () => settings.apply({ revision: 'r2', config: {}, ha: { binlogEndpoint: true } }, set),
      () => Object.assign(settings, { sites: { name: 'east' } }),
      () => end.abort(),
    ];
    for (const [index, change] of changes.entries()) {
      await change();
      await new Promise(setImmediate);
      assert.equal(resumed.length, index + 1);
    }
    assert.deepEqual(resumed, ['binlogEndpoint', 'sites', 'autoscale']);
  });

  test('that the server rejects are undone, reported and never written', async () => {
    const { settings, set, done, why } = theSettings({});
    await settings.apply({ revision: 'r2', config: { max_connections: 99, sql_mode: 'bad' } }, set);
    assert.deepEqual(done, [
      'set max_connections 99',
      'set max_connections DEFAULT',
      'set sql_mode DEFAULT',
    ]);
    assert.equal(why(), 'Bad sql_mode');
    await settings.apply({ revision: 'r1', config: {} }, set);
    assert.deepEqual([why(), settings.restartRevision], ['', 's1']);
  });

  test('that arrive while the server is down are validated before its start', async () => {
    const { settings, set, start, disk, why } = theSettings({});
    await settings.apply(
      { revision: 'r2', config: { sql_mode: 'bad' } },
      { ...set, state: 'down' },
    );
    await start();
    assert.deepEqual([why(), disk.myCnf], ['Bad value', {}]);
  });

  test('that do not reach the server are not reported as applied', async () => {
    const { settings, set } = theSettings({});
    const request = { revision: 'r2', config: { wait_timeout: 30 } };
    await assert.rejects(settings.apply(request, unreachable), /refused/);
    assert.equal(settings.revision, 'r1');
    await settings.apply(request, set);
    assert.equal(settings.revision, 'r2');
  });

  for (const [what, config, expected] of [
    ['need a restart', { table_open_cache: 1 }, /table_open_cache needs a restart/],
    ['nobody knows', { no_such: 1 }, /no_such/],
    ['are of another type', { max_connections: 'many' }, /whole number/],
  ] as const)
    test(`that ${what} are refused, and nothing is written`, async () => {
      const { settings, set, done } = theSettings({});
      await assert.rejects(settings.apply({ revision: 'r2', config }, set), (error) => {
        assert.ok(error instanceof SettingsRefusedError);
        assert.match(error.details.join('; '), expected);
        return true;
      });
      assert.deepEqual(done, []);
    });

  test('only what differs is set', () => {
    const changes = settingChanges({ a: 1, b: 2, c: 3 }, { a: 1, b: 4 });
    assert.deepEqual(
      changes.map(({ name, value }) => [name, value?.text ?? null]),
      [
        ['b', '4'],
        ['c', null],
      ],
    );
  });
});

test('dynamic settings that lock clients out are undone, unless clients were locked out before', async () => {
  for (const [refuses, expected] of [
    [
      (done) => done.at(-1) === 'set sql_mode ANSI',
      /^with these settings, mysqld refuses client logins \(why\)$/,
    ],
    [() => true, /^$/],
  ]) {
    const { settings, set, done, why } = theSettings({});
    const check = async () => ({
      replicas: 'accepted',
      clients: refuses(done) ? 'refused' : 'accepted',
      cause: 'why',
    });
    await settings.apply({ revision: 'r2', config: { sql_mode: 'ANSI' } }, set, { check });
    assert.match(why(), expected);
    assert.equal(done.includes('set sql_mode DEFAULT'), why() !== '');
  }
});
