import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ApiError } from '../src/client/api-error.ts';
import { NamespaceGroup } from '../src/reflector/namespace-group.ts';
import { REFLECTOR_TIMES } from '../src/reflector/reflector.ts';
import { CONFIG_MAPS, PODS } from '../src/resources.ts';
import { aConfigMap, aFakeApi, aPod, silent } from './support/builders.ts';
import { eventually } from './support/eventually.ts';

/** `refusals` maps a namespace to the HTTP status of its lists of pods. */
async function follow({ server, client: real, signal }, refusals) {
  for (const namespace of ['a', 'b', 'c']) {
    await server.state.put(aConfigMap('map', {}, { namespace }));
    await server.state.put({ ...aPod('pod'), metadata: { namespace, name: 'pod' } });
  }
  const refused = [];
  const client = {
    watch(resource, query, options) {
      const code = refusals[`watch ${query.namespace}`];
      if (code === undefined) return real.watch(resource, query, options);
      refused.push(code);
      throw new ApiError({ code, reason: '', message: 'refused' });
    },
    async list(resource, query, options) {
      const code = resource === PODS ? refusals[query.namespace] : undefined;
      if (code === undefined) return await real.list(resource, query, options);
      refused.push(code);
      throw new ApiError({ code, reason: '', message: 'refused' });
    },
  };
  const group = new NamespaceGroup(['a', 'b']);
  const times = { ...REFLECTOR_TIMES, backoff: { baseMs: 5, maxMs: 10 }, minGapMs: 1 };
  const indexes = { name: ({ metadata }) => [metadata.name] };
  const [maps, pods] = [CONFIG_MAPS, PODS].map((resource) =>
    group.follow({ client, resource, logger: silent, project: (it) => it, times, indexes }),
  );
  const events = [];
  maps.onEvent(({ type, key }) => events.push(`${type} ${key}, ${pods.store.size} pods`));
  for (const source of [maps, pods]) void source.run(signal);
  return { group, maps, events, refused };
}

it('a forbidden namespace holds up no other, and later appears in all caches at once', async () => {
  await using api = await aFakeApi();
  const refusals = { b: 403 };
  const { group, maps, events } = await follow(api, refusals);
  await maps.whenSynced(api.signal);
  assert.deepEqual([group.isOpen('b'), group.isForbidden('b')], [false, true]);
  assert.deepEqual([...maps.store.keys()], ['a/map']);
  assert.equal(maps.store.get('b/map'), undefined);
  delete refusals.b;
  await eventually('b is open', () => group.isOpen('b'));
  assert.equal(group.isForbidden('b'), false);
  await api.server.state.put(aConfigMap('new', {}, { namespace: 'b' }));
  await eventually('the watch of b delivers', () => maps.store.get('b/new') !== undefined);
  assert.deepEqual(events, ['added a/map, 1 pods', 'added b/map, 2 pods', 'added b/new, 2 pods']);
  assert.equal(maps.store.byIndex('name', 'map').length, 2);
  assert.equal([...maps.store.values()].length, 3);
  assert.equal(group.revoked.aborted, false);
});

for (const code of [403, 500])
  it(`only a missing permission counts as revoked in an open namespace (${code})`, async () => {
    await using api = await aFakeApi();
    const { group, refused } = await follow(api, { 'watch b': code });
    await eventually('b is open', () => group.isOpen('b'));
    const before = refused.length;
    await eventually('the watches have been repeated', () => refused.length > before + 4);
    assert.equal(group.revoked.aborted, code === 403);
    if (code === 403) assert.match(group.revoked.reason.message, /namespace b/);
  });

for (const [why, refusals] of [
  ['another error than a missing permission', { b: 500 }],
  ['missing permissions in every namespace', { a: 403, b: 403 }],
])
  it(`the caches are not in sync after ${why}`, async () => {
    await using api = await aFakeApi();
    const { maps, refused } = await follow(api, refusals);
    await eventually('the lists have been repeated', () => refused.length > 10);
    assert.equal(maps.hasSynced, false);
    await assert.rejects(maps.whenSynced(AbortSignal.timeout(1)), { name: 'TimeoutError' });
  });
