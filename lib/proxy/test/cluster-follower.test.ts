import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ClusterFollower } from '../src/standalone/cluster-follower.ts';
import { parseMemberList } from '../src/standalone/mounts.ts';

const list = (clusterId) => ({
  clusterId,
  hosts: new Map(['a', 'b'].map((it) => [it, `${it}.svc`])),
});
const at = (member, host) => ({ member, host, port: 3306 });
const route = (epoch, primary, ...replicas) => ({
  epoch,
  open: primary !== null,
  primary,
  replicas,
});

async function aFollower() {
  const dns = { 'a.svc': '10.0.0.1', 'b.svc': '10.0.0.2' };
  const streams = {};
  const follower = new ClusterFollower({
    client: {
      route: async ({ name, host }, options) => {
        streams[name] = { host, ...options };
      },
    },
    resolve: async (host) => dns[host] ?? assert.fail('no such name'),
    log: { info() {}, warn() {} },
  });
  await follower.refresh(list('one'));
  return { follower, dns, streams };
}

test('an address comes from a live route, else from DNS, else it is the last one', async () => {
  const { follower, dns, streams } = await aFollower();
  streams.a.onRoute(route(1, at('a', '10.0.0.1'), at('b', '10.0.0.3')));
  await follower.refresh();
  assert.equal(streams.b.host, '10.0.0.3');
  streams.a.onDown();
  delete dns['a.svc'];
  await follower.refresh();
  assert.deepEqual([streams.b.host, follower.peer('a').host], ['10.0.0.2', '10.0.0.1']);
  assert.deepEqual([follower.current().open, follower.hasServer], [true, false]);
});

test('a replica is enough for readiness only while the cluster has no primary', async () => {
  const { follower, streams } = await aFollower();
  const [a, b] = [at('a', '10.0.0.1'), at('b', '10.0.0.2')];
  for (const stream of [streams.a, streams.b]) stream.onRoute(route(1, a, b));
  assert.equal(follower.hasServer, true);
  streams.a.onDown();
  assert.equal(follower.hasServer, false);
  streams.b.onRoute(route(1, null, b));
  assert.equal(follower.hasServer, true);
});

test('a member that only routes name is followed until it is gone', async () => {
  const { follower, streams } = await aFollower();
  streams.a.onRoute(route(1, null, at('c', '10.0.0.3')));
  streams.c.onRoute(route(1, null));
  streams.a.onRoute(route(1, null));
  await follower.refresh();
  assert.deepEqual(follower.connected, ['a', 'c']);
  streams.c.onDown();
  await follower.refresh();
  assert.ok(streams.c.signal.aborted);
});

test('a server stays the same whether a member gives its name or its address', async () => {
  const { follower, streams } = await aFollower();
  streams.b.onRoute(route(1, at('a', '10.0.0.1'), at('b', 'b.svc')));
  follower.subscribe(() => assert.fail('the route has changed'));
  streams.a.onRoute(route(1, at('a', 'a.svc'), at('b', '10.0.0.2')));
  assert.ok(follower.hasPrimary);
});

test('a replaced pod that still answers is left for the new one', async () => {
  const { follower, streams } = await aFollower();
  streams.a.onRoute(route(1, at('a', '10.0.0.1')));
  streams.b.onRoute(route(2, at('a', '10.0.0.9')));
  assert.deepEqual([streams.a.host, follower.current().primary.host], ['10.0.0.9', '10.0.0.9']);
});

test('a lower epoch counts only after a recovery, even if a lost member still answers', async () => {
  const { follower, streams } = await aFollower();
  const lost = { ...route(9, at('a', '10.0.0.1')), clusterId: 'one' };
  const recovered = { ...route(5, at('b', '10.0.0.2')), clusterId: 'one.1' };
  streams.a.onRoute(lost);
  streams.b.onRoute({ ...recovered, clusterId: 'one' });
  assert.equal(follower.current().epoch, 9);
  streams.b.onRoute(recovered);
  streams.a.onRoute(lost);
  for (const clusterId of ['one', 'one.1']) {
    await follower.refresh(list(clusterId));
    assert.deepEqual([follower.current(), follower.connected], [recovered, ['b']]);
  }
});

test('a lost member is not followed once the ConfigMap names the recovery', async () => {
  const { follower, streams } = await aFollower();
  const lost = { ...route(9, at('a', '10.0.0.1')), clusterId: 'one' };
  streams.a.onRoute(lost);
  await follower.refresh(list('one.1'));
  streams.a.onRoute(lost);
  assert.equal(follower.current().open, false);
});

test('the members are read whatever else the file has', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (other) => {
      const members = [other, { name: 'a', host: 'a.svc', other }];
      const text = JSON.stringify({
        formatVersion: other,
        clusterId: other,
        readers: other,
        members,
      });
      assert.equal(parseMemberList(text).hosts.get('a'), 'a.svc');
    }),
  );
  assert.throws(() => parseMemberList('{}'), /lists no members/);
});
