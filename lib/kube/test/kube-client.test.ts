import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ApiError,
  ApiUnreachableError,
  isAlreadyExists,
  isConflict,
  isGone,
  isNotFound,
} from '../src/client/api-error.ts';
import { createKubeClient } from '../src/client/kube-client.ts';
import { createTransport, type Transport } from '../src/client/transport.ts';
import { BACKUPS, CONFIG_MAPS, PODS } from '../src/resources.ts';
import { aConfigMap, aFakeApi, aPod } from './support/builders.ts';
import { eventually } from './support/eventually.ts';

const NAME = { namespace: 'default', name: 'a' };

describe('the Kubernetes client', () => {
  it('creates, reads, replaces, patches and deletes an object, unknown fields included', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    const created = await client.create(
      BACKUPS,
      { apiVersion: 'radondb.com/v1', kind: 'Backup', metadata: NAME, newField: { x: [1] } },
      { signal },
    );
    assert.deepEqual(created['newField'], { x: [1] });
    const replaced = await client.replace(BACKUPS, { ...created, data: { k: 'v' } }, { signal });
    assert.deepEqual(replaced['newField'], { x: [1] });
    const value = { data: { k: null, other: '1' } };
    const patched = await client.patch(BACKUPS, NAME, { type: 'merge', value }, { signal });
    assert.deepEqual(patched['data'], { other: '1' });
    await client.delete(BACKUPS, NAME, { signal });
    await assert.rejects(client.get(BACKUPS, NAME, { signal }), isNotFound);
  });

  it("knows the server's time, also after its own clock has jumped", async (t) => {
    await using api = await aFakeApi();
    assert.equal(api.transport.serverAheadMs(), 0);
    await api.client.create(CONFIG_MAPS, aConfigMap('a'), { signal: api.signal });
    assert.equal(api.transport.serverAheadMs(), 0);
    const wrongMs = Date.now() + 86_400_000;
    t.mock.method(Date, 'now', () => wrongMs);
    assert.equal(api.transport.serverAheadMs(), -86_400_000);
  });

  it('reports server errors by type and reason', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    const created = await client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    await assert.rejects(client.create(CONFIG_MAPS, aConfigMap('a'), { signal }), isAlreadyExists);
    await client.replace(CONFIG_MAPS, { ...created, data: { a: '1' } }, { signal });
    const stale = client.replace(CONFIG_MAPS, { ...created, data: { a: '2' } }, { signal });
    await assert.rejects(stale, (error: unknown) => {
      assert.ok(isConflict(error) && !isAlreadyExists(error));
      assert.ok(error instanceof ApiError);
      assert.equal(error.code, 409);
      assert.equal(error.reason, 'Conflict');
      return true;
    });
    api.server.faults.add(
      () => true,
      { kind: 'status', code: 429, reason: 'TooManyRequests', retryAfterSeconds: 3 },
      1,
    );
    await assert.rejects(client.get(CONFIG_MAPS, NAME, { signal }), (error: unknown) => {
      assert.ok(error instanceof ApiError);
      assert.equal(error.details.retryAfterSeconds, 3);
      return true;
    });
  });

  it('requests only metadata with metadataOnly', async () => {
    const asked: (string | undefined)[] = [];
    const list = { metadata: { resourceVersion: '7' }, items: [] };
    const transport: Transport = {
      send: ({ accept }) => {
        asked.push(accept);
        return Promise.resolve({ status: 200, text: JSON.stringify(list) });
      },
      open: ({ accept }) => {
        asked.push(accept);
        return Promise.reject(new Error('enough'));
      },
      close: () => {},
    };
    const client = createKubeClient({ transport });
    const { signal } = new AbortController();
    const watch = { resourceVersion: '7', timeoutSeconds: 1, silenceMs: 1_000 };
    for (const metadataOnly of [true, false]) {
      await client.list(CONFIG_MAPS, { metadataOnly }, { signal });
      const events = client.watch(CONFIG_MAPS, { ...watch, metadataOnly }, { signal });
      await assert.rejects(async () => {
        for await (const event of events) assert.fail(event.type);
      }, /enough/);
    }
    assert.deepEqual(asked, [
      'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json',
      'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json',
      undefined,
      undefined,
    ]);
  });

  it('distinguishes an empty metadata list from an incomplete response', async () => {
    const listed = async (answer: object): Promise<number> => {
      const metadata = { resourceVersion: '7' };
      const client = createKubeClient({
        transport: {
          send: () =>
            Promise.resolve({ status: 200, text: JSON.stringify({ ...answer, metadata }) }),
          open: () => Promise.reject(new Error('no watch')),
          close: () => {},
        },
      });
      const { signal } = new AbortController();
      return (await client.list(CONFIG_MAPS, { metadataOnly: true }, { signal })).items.length;
    };
    const kind = 'PartialObjectMetadataList';
    assert.equal(await listed({ kind, items: null }), 0);
    await assert.rejects(listed({ kind }), ApiUnreachableError);
    await assert.rejects(listed({ kind: 'ConfigMapList', items: null }), ApiUnreachableError);
  });

  it('deletes and patches only what the preconditions name', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    const created = await client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    const { uid, resourceVersion } = created.metadata;
    const elsewhere = { signal, preconditions: { uid: 'another' } };
    await assert.rejects(client.delete(CONFIG_MAPS, NAME, elsewhere), isConflict);
    const merge = { type: 'merge', value: { metadata: { labels: { a: 'b' } } } } as const;
    await assert.rejects(client.patch(CONFIG_MAPS, NAME, merge, elsewhere), isConflict);
    const json = {
      type: 'json',
      operations: [{ op: 'add', path: '/data/k', value: 'v' }],
    } as const;
    const asRead = { signal, preconditions: { uid, resourceVersion } };
    const patched = await client.patch(CONFIG_MAPS, NAME, json, asRead);
    assert.deepEqual(patched['data'], { k: 'v' });
    await assert.rejects(client.patch(CONFIG_MAPS, NAME, json, asRead), isConflict);
    await client.delete(CONFIG_MAPS, NAME, { signal, preconditions: { uid } });
  });

  it('apply creates, prunes only its own fields, and writes status separately', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    const ours = { signal, fieldManager: 'us', force: true };
    await client.apply(PODS, aPod('a', { a: '1', b: '2' }), ours);
    await client.apply(PODS, aPod('a', { c: '3' }), { ...ours, fieldManager: 'them' });
    const second = await client.apply(PODS, aPod('a', { a: '1' }), ours);
    assert.deepEqual(second.metadata.labels, { a: '1', c: '3' });
    const again = await client.apply(PODS, aPod('a', { a: '1' }), ours);
    assert.equal(again.metadata.resourceVersion, second.metadata.resourceVersion);
    const taken = client.apply(PODS, aPod('a', { a: 'theirs' }), {
      ...ours,
      fieldManager: 'them',
      force: false,
    });
    await assert.rejects(taken, isConflict);
    const status = { ...aPod('a'), spec: { hostname: 'other' }, status: { phase: 'Running' } };
    const written = await client.apply(PODS, status, { ...ours, subresource: 'status' });
    assert.deepEqual(written['status'], { phase: 'Running' });
    assert.deepEqual(written['spec'], second['spec']);
    assert.equal(written.metadata.generation, second.metadata.generation);
  });

  it('lists in pages with kind and apiVersion, and reports an expired token', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    for (const name of ['a', 'b', 'c'])
      await client.create(CONFIG_MAPS, aConfigMap(name), { signal });
    const first = await client.list(CONFIG_MAPS, { limit: 2 }, { signal });
    assert.deepEqual(
      first.items.map((item) => [item.kind, item.metadata.name]),
      [
        ['ConfigMap', 'a'],
        ['ConfigMap', 'b'],
      ],
    );
    const { continueToken } = first;
    assert.ok(continueToken !== undefined);
    const second = await client.list(CONFIG_MAPS, { limit: 2, continueToken }, { signal });
    assert.deepEqual(
      second.items.map((item) => item.metadata.name),
      ['c'],
    );
    assert.equal(second.continueToken, undefined);
    await api.server.state.put(aConfigMap('later'));
    api.server.compact();
    await assert.rejects(client.list(CONFIG_MAPS, { limit: 2, continueToken }, { signal }), isGone);
  });

  it('rejects truncated and malformed responses', async () => {
    await using api = await aFakeApi();
    const { client, server, signal } = api;
    await client.create(CONFIG_MAPS, aConfigMap('a', { k: 'v'.repeat(1000) }), { signal });
    for (const kind of ['cut-answer', 'no-items', 'garbage'] as const) {
      server.faults.add((request) => request.verb === 'list', { kind }, 1);
      await assert.rejects(client.list(CONFIG_MAPS, {}, { signal }), ApiUnreachableError, kind);
    }
    assert.equal((await client.list(CONFIG_MAPS, {}, { signal })).items.length, 1);
  });

  it('distinguishes a timeout from an abort', async () => {
    await using api = await aFakeApi();
    const { client, server, signal } = api;
    server.faults.add(() => true, { kind: 'hang', when: 'before' });
    const late = client.get(CONFIG_MAPS, NAME, { signal, timeoutMs: 20 });
    await assert.rejects(late, { name: 'ApiUnreachableError', code: 'TIMEOUT' });
    const stop = new AbortController();
    const call = client.get(CONFIG_MAPS, NAME, { signal: stop.signal });
    stop.abort(new Error('enough'));
    await assert.rejects(call, { message: 'enough' });
    await assert.rejects(client.get(CONFIG_MAPS, NAME, { signal: stop.signal }), {
      message: 'enough',
    });
  });

  it('reconnects after the server has closed a keep-alive connection', async () => {
    await using api = await aFakeApi();
    const { client, server, signal } = api;
    await client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    await server.restart();
    assert.equal((await client.get(CONFIG_MAPS, NAME, { signal })).metadata.name, 'a');
  });

  it('refuses an object without a namespace before anything is sent', async () => {
    await using api = await aFakeApi();
    const { client, signal } = api;
    await assert.rejects(
      client.get(CONFIG_MAPS, { name: 'a' }, { signal }),
      /metadata.namespace is missing/,
    );
    assert.equal(api.server.requests.length, 0);
  });
});

describe('the transport', () => {
  it('lets requests in flight finish when credentials change', async () => {
    await using api = await aFakeApi();
    const { server, signal } = api;
    let servername = 'before';
    const transport = createTransport({
      ...server.connection(),
      credentials: () => Promise.resolve({ headers: {}, tls: { servername } }),
    });
    const client = createKubeClient({ transport });
    let release = (): void => {};
    const until = new Promise<void>((resolve) => {
      release = resolve;
    });
    await client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    server.faults.add(() => true, { kind: 'delay', until }, 1);
    const slow = client.get(CONFIG_MAPS, NAME, { signal });
    await eventually('it is under way', () => server.requests.length === 2);
    servername = 'after';
    await client.get(CONFIG_MAPS, NAME, { signal });
    release();
    assert.equal((await slow).metadata.name, 'a');
    transport.close();
  });

  it('applies the request timeout to fetching credentials', async () => {
    await using api = await aFakeApi();
    const { signal } = api;
    const connection = {
      ...api.server.connection(),
      credentials: () => new Promise<never>(() => {}),
    };
    const client = createKubeClient({ transport: createTransport(connection) });
    const late = client.get(CONFIG_MAPS, NAME, { signal, timeoutMs: 10 });
    await assert.rejects(late, { name: 'ApiUnreachableError', code: 'TIMEOUT' });
    const stop = new AbortController();
    const call = client.get(CONFIG_MAPS, NAME, { signal: stop.signal });
    stop.abort(new Error('enough'));
    await assert.rejects(call, { message: 'enough' });
  });
});

describe('a guarded client', () => {
  it('writes only while the guard holds, and can always read', async () => {
    await using api = await aFakeApi();
    const { signal } = api;
    let isHeld = true;
    const client = api.guarded({
      signal: new AbortController().signal,
      remainingMs: () => (isHeld ? 1000 : 0),
      assertHeld() {
        if (!isHeld) throw new Error('no longer');
      },
    });
    await client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    isHeld = false;
    await assert.rejects(client.create(CONFIG_MAPS, aConfigMap('b'), { signal }), /no longer/);
    await assert.rejects(client.delete(CONFIG_MAPS, NAME, { signal }), /no longer/);
    assert.equal((await client.get(CONFIG_MAPS, NAME, { signal })).metadata.name, 'a');
    assert.equal(api.server.writes.length, 1);
  });

  it('checks the guard again immediately before sending', async () => {
    await using api = await aFakeApi();
    const { signal } = api;
    let asked = 0;
    const client = api.guarded({
      signal: new AbortController().signal,
      remainingMs: () => 1000,
      assertHeld() {
        asked += 1;
        if (asked > 1) throw new Error('ended while connecting');
      },
    });
    const call = client.create(CONFIG_MAPS, aConfigMap('a'), { signal });
    await assert.rejects(call, /ended while connecting/);
    assert.equal(api.server.requests.length, 0);
  });

  it('aborts a write in flight when the guard ends', async () => {
    await using api = await aFakeApi();
    const { server, signal } = api;
    const ended = new AbortController();
    const client = api.guarded({
      signal: ended.signal,
      remainingMs: () => 60_000,
      assertHeld() {},
    });
    server.faults.add(() => true, { kind: 'hang', when: 'before' });
    server.onRequest = () => ended.abort(new Error('lost'));
    await assert.rejects(client.create(CONFIG_MAPS, aConfigMap('a'), { signal }), /lost/);
  });
});
