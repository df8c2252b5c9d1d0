import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MEMBER_PORTS } from '@radondb/api';
import { podMyCnf } from '../src/config/pod-config.ts';
import { podEnvironment } from '../src/config/pod-settings.ts';
import { AddressBook } from '../src/ha/cluster/address-book.ts';
import { PeerWatch } from '../src/ha/cluster/peer-watch.ts';

const placeIn = (host, more = {}) =>
  podEnvironment({ RADONDB_MEMBER: 'demo-0', KUBERNETES_SERVICE_HOST: host, ...more });

test('a member listens on the IP family of the Kubernetes cluster', () => {
  assert.equal(placeIn('10.96.0.1').listenHost, '0.0.0.0');
  assert.equal(placeIn('fd00:10:96::1').listenHost, '::');
});

test("a new cluster's mysqld is sized by the limits of its container", () => {
  const cluster = {
    members: [{ name: 'demo-0', serverId: 1, host: 'demo-0.demo' }],
    ports: MEMBER_PORTS,
    mysql: { version: '9.7', config: {}, memoryBytes: null },
  };
  const place = { ...placeIn('10.96.0.1'), limits: { maxMemoryBytes: 2 ** 33, processors: 2 } };
  assert.match(
    podMyCnf({ ...cluster, defaultsVersion: 2 }, place),
    /pool_size = 4096M.*read_io_threads = 4/s,
  );
  assert.equal(podMyCnf(cluster, place), podMyCnf(cluster, { ...place, limits: {} }));
  const sizedBy = (limits) => podMyCnf({ ...cluster, defaultsVersion: 2 }, { ...place, limits });
  assert.equal(sizedBy({ memoryBytes: 2 ** 35 }), sizedBy({}), 'memory.high is no limit');
  assert.equal(placeIn('127.0.0.1', { RADONDB_INSTALL: 'link' }).limits, undefined);
});

test('without a CPU limit, the threads follow the request and not the node', () => {
  const cluster = {
    members: [{ name: 'demo-0', serverId: 1, host: 'demo-0.demo' }],
    ports: MEMBER_PORTS,
    mysql: { version: '9.7', config: {}, memoryBytes: null },
    defaultsVersion: 6,
  };
  const threads = (voters, limits = {}) =>
    /read_io_threads = (\d+)/.exec(
      podMyCnf({ ...cluster, cpuRequests: { voters } }, { ...placeIn('10.96.0.1'), limits }),
    )?.[1];
  assert.deepEqual([threads(1), threads(24), threads(1, { processors: 16 })], ['4', '12', '8']);
});

test('a container that restarts before its pod gets more memory stays within its old limit', () => {
  const sized = (gibibytes) => ({
    members: [{ name: 'demo-0', serverId: 1, host: 'demo-0.demo' }],
    ports: MEMBER_PORTS,
    mysql: { version: '9.7', config: {}, memoryBytes: gibibytes * 1024 ** 3 },
  });
  const place = { ...placeIn('10.96.0.1'), limits: { maxMemoryBytes: 8 * 1024 ** 3 } };
  assert.match(podMyCnf(sized(64), place), /pool_size = 4096M/);
  assert.equal(podMyCnf(sized(4), place), podMyCnf(sized(4), { ...place, limits: {} }));
});

for (const proxy of ['127.0.0.6', '::ffff:127.0.0.6', '::6', '10.0.0.1']) {
  test(`a peer whose connections come from a mesh proxy at ${proxy} is found through DNS`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const dns = { a: '10.0.0.1', b: '10.0.0.2' };
    const book = new AddressBook({ ask: async (name) => dns[name] });
    const watch = new PeerWatch({
      config: { member: 'a', peers: ['a', 'b'].map((name) => ({ name, host: name })) },
      cluster: { subscribe: () => () => {} },
      health: { hear: () => true, of: () => ({ heardAtMs: 0 }) },
      clock: { monotonicMs: () => 0 },
      book,
    });
    const end = new AbortController();
    t.after(() => end.abort());
    const running = watch.run(() => () => {}, end.signal);
    await book.ask('b');
    watch.hear({ member: 'b' }, { remoteAddress: proxy, localAddress: dns.a });
    assert.equal(book.of('b'), '10.0.0.2');
    dns.b = '10.0.0.3';
    t.mock.timers.tick(2_000);
    await new Promise(setImmediate);
    assert.equal(book.of('b'), '10.0.0.3');
    end.abort();
    await running;
  });
}

test("only a new cluster's buffer pool leaves room for the workers that it runs", () => {
  const backup = { archive: { enabled: true } };
  const poolOf = (defaultsVersion, more) => {
    const cluster = {
      ...{ members: [{ name: 'demo-0', serverId: 1, host: 'demo-0.demo' }], ports: MEMBER_PORTS },
      ...{ mysql: { version: '9.7', config: {}, memoryBytes: 768 * 2 ** 20 }, defaultsVersion },
      ...more,
    };
    return /pool_size = (.*)/.exec(podMyCnf(cluster, { ...placeIn('10.96.0.1'), limits: {} }))[1];
  };
  const all = { backup, binlogEndpoint: true, logs: { slow: true } };
  assert.deepEqual(
    [poolOf(2, all), poolOf(3, {}), poolOf(3, { backup }), poolOf(3, all)],
    ['256M', '256M', '128M', '75M'],
  );
});

test('only a new cluster gets utf8mb4 in my.cnf, unless it names another character set', () => {
  const characterSets = (defaultsVersion, config) => {
    const cluster = {
      members: [{ name: 'demo-0', serverId: 1, host: 'demo-0.demo' }],
      ports: MEMBER_PORTS,
      mysql: { version: '8.4', config, memoryBytes: null },
      defaultsVersion,
    };
    return podMyCnf(cluster, placeIn('10.96.0.1')).match(/(?<=character.set.server = ).*/g);
  };
  assert.equal(characterSets(4, {}), null);
  assert.deepEqual(characterSets(5, { collation_server: 'utf8mb4_bin' }), ['utf8mb4']);
  assert.deepEqual(characterSets(5, { 'loose-character-set-server': 'latin1' }), ['latin1']);
});
