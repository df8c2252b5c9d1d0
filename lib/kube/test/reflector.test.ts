import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pino } from 'pino';
import { PODS } from '../src/resources.ts';
import { aConfigMap, aFakeApi, aPod } from './support/builders.ts';
import { eventually } from './support/eventually.ts';
import type { ApiRequest } from './support/fake-api-server.ts';
import { QUICK, startMirror } from './support/mirror.ts';

const isList = (request: ApiRequest): boolean => request.verb === 'list';
const isWatch = (request: ApiRequest): boolean => request.verb === 'watch';

describe('the reflector', () => {
  it('follows what is created, changed, deleted and created again', async () => {
    await using api = await aFakeApi();
    const { server, signal } = api;
    await server.state.put(aConfigMap('a'));
    const mirror = startMirror(api);
    await mirror.reflector.whenSynced(signal);
    await eventually('it watches', () => server.watchCount === 1);
    await server.state.put(aConfigMap('a', { k: '1' }));
    await server.state.put(aConfigMap('b'));
    await server.state.remove(aConfigMap('a'));
    await server.state.put(aConfigMap('a'));
    await mirror.agrees();
    assert.deepEqual(
      mirror.events.map((event) => `${event.type} ${event.key}`),
      [
        'added default/a',
        'updated default/a',
        'added default/b',
        'deleted default/a',
        'added default/a',
      ],
    );
  });

  it('emits a deletion and an addition for a re-creation that it missed', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    await server.state.put(aConfigMap('a'));
    const mirror = startMirror(api);
    await mirror.agrees();
    await server.down();
    await server.state.remove(aConfigMap('a'));
    await server.state.put(aConfigMap('a'));
    server.compact();
    await server.up();
    await mirror.agrees();
    assert.deepEqual(
      mirror.events.map((event) => event.type),
      ['added', 'deleted', 'added'],
    );
  });

  it('catches up after a server restart without relisting', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const mirror = startMirror(api);
    await mirror.agrees();
    await server.down();
    for (let n = 0; n < 10; n += 1) await server.state.put(aConfigMap(`c${n}`));
    await server.up();
    await mirror.agrees();
    assert.equal(mirror.rounds.filter((round) => round.startsWith('list')).length, 1);
  });

  it('lists again after 410, and finds what was deleted meanwhile', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    for (const name of ['a', 'b']) await server.state.put(aConfigMap(name));
    const mirror = startMirror(api);
    await mirror.agrees();
    server.faults.add(isWatch, { kind: 'reset', when: 'before' }, 3);
    server.cutWatches();
    await server.state.remove(aConfigMap('a'));
    await server.state.put(aConfigMap('c'));
    server.compact();
    await mirror.agrees();
    assert.ok(mirror.rounds.includes('watch gone'));
  });

  it('advances with bookmarks, so that compaction needs no relist', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const mirror = startMirror(api);
    await mirror.agrees();
    await eventually('it watches', () => server.watchCount === 1);
    for (let n = 0; n < 5; n += 1) await server.state.put({ ...aPod('p'), data: n });
    const versionBefore = server.state.resourceVersion;
    server.bookmark();
    await server.state.put(aConfigMap('a'));
    await mirror.agrees();
    server.state.compact();
    server.cutWatches();
    await eventually('it watches again', () => server.requests.filter(isWatch).length === 2);
    const [, second] = server.requests.filter(isWatch);
    assert.ok(Number(second?.query.get('resourceVersion')) > versionBefore);
    assert.equal(server.requests.filter(isList).length, 1);
  });

  it('never exposes a partial list', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    for (let n = 0; n < 10; n += 1) await server.state.put(aConfigMap(`c${n}`));
    const isSecondPage = (request: ApiRequest): boolean =>
      isList(request) && request.query.has('continue');
    server.faults.add(isList, { kind: 'status', code: 503, reason: 'ServiceUnavailable' }, 2);
    server.faults.add(isList, { kind: 'reset', when: 'before' }, 2);
    server.faults.add(isList, { kind: 'no-items' }, 1);
    server.faults.add(isList, { kind: 'garbage' }, 1);
    server.faults.add(isSecondPage, { kind: 'cut-answer' }, 1);
    server.faults.add(isSecondPage, { kind: 'status', code: 410, reason: 'Expired' }, 2);
    const mirror = startMirror(api, { pageSize: 4 });
    const sizes = new Set<number>();
    mirror.reflector.onEvent(() => sizes.add(mirror.reflector.store.size));
    await mirror.agrees();
    assert.deepEqual([...sizes], [10]);
    // The transport silently retries after a reused connection is reset.
    const failed = mirror.rounds.filter((round) => /^list (?!complete)/.test(round));
    assert.ok(failed.length >= 7, failed.join());
  });

  it('keeps its cache while lists fail or are slow', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    await server.state.put(aConfigMap('a'));
    const mirror = startMirror(api);
    await mirror.agrees();
    let release = (): void => {};
    const until = new Promise<void>((resolve) => {
      release = resolve;
    });
    server.faults.add(isList, { kind: 'status', code: 500, reason: 'InternalError' }, 3);
    server.faults.add(isList, { kind: 'delay', until }, 1);
    await server.state.put(aPod('p'));
    server.compact();
    server.cutWatches();
    await eventually('lists were tried', () => server.requests.filter(isList).length === 5);
    assert.equal(mirror.reflector.store.size, 1);
    assert.ok(mirror.reflector.hasSynced);
    release();
    await server.state.put(aConfigMap('b'));
    await mirror.agrees();
  });

  it('notices a watch that has gone silent', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const mirror = startMirror(api, { times: { ...QUICK, silenceMs: 30 } });
    await mirror.agrees();
    await eventually('it watches', () => server.watchCount === 1);
    server.muteWatches();
    await server.state.put(aConfigMap('a'));
    await mirror.agrees();
    assert.ok(mirror.rounds.includes('watch silent'));
  });

  it('does not warn about a quiet resource for which the server sends no bookmarks', async () => {
    await using api = await aFakeApi();
    api.server.faults.add(isWatch, { kind: 'mute-watch' });
    const lines: string[] = [];
    const logger = pino({ level: 'info' }, { write: (line) => lines.push(line) });
    const mirror = startMirror(api, { logger, times: { ...QUICK, silenceMs: 20 } });
    await eventually('a watch is renewed', () => mirror.rounds.includes('watch silent'));
    assert.deepEqual(lines, []);
  });

  it('relists after consecutive idle timeouts', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    server.faults.add(isWatch, { kind: 'mute-watch' });
    const mirror = startMirror(api, { times: { ...QUICK, silenceMs: 20 } });
    await mirror.agrees();
    await server.state.put(aConfigMap('a'));
    await mirror.agrees();
    assert.ok(server.requests.filter(isList).length >= 2);
  });

  it('relists when the resourceVersion goes backward', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    for (let n = 0; n < 10; n += 1) await server.state.put(aConfigMap(`old${n}`));
    const mirror = startMirror(api);
    await mirror.agrees();
    await eventually('it watches', () => server.watchCount === 1);
    server.state.wipe();
    await server.state.put(aConfigMap('new'));
    await mirror.agrees();
    assert.ok(mirror.rounds.includes('watch went-back'));
  });

  it('continues when a handler throws or an object cannot be parsed', async () => {
    await using api = await aFakeApi();
    const { server, signal } = api;
    const mirror = startMirror(api, {
      project(object) {
        if (object.metadata.name === 'bad') throw new TypeError('no idea');
        return { uid: object.metadata.uid, version: object.metadata.resourceVersion };
      },
    });
    mirror.reflector.onEvent(() => {
      throw new Error('a bug');
    });
    await mirror.reflector.whenSynced(signal);
    for (const name of ['a', 'bad', 'b']) await server.state.put(aConfigMap(name));
    await eventually('both are known', () => mirror.reflector.store.size === 2);
    assert.equal(mirror.rounds.filter((round) => round === 'handler error').length, 3);
  });

  it('follows a selection, objects that leave it included', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const selection = { labelSelector: 'app=mysql' };
    const mirror = startMirror(api, { resource: PODS, selection });
    await server.state.put(aPod('a', { app: 'mysql' }));
    await server.state.put(aPod('b', { app: 'other' }));
    await mirror.agrees();
    await server.state.put(aPod('a', { app: 'other' }));
    await server.state.put(aPod('b', { app: 'mysql' }));
    await mirror.agrees();
    assert.deepEqual([...mirror.reflector.store.keys()], ['default/b']);
  });

  it('reports the staleness of its cache', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const mirror = startMirror(api);
    await mirror.agrees();
    await server.down();
    await eventually('it ages', () => mirror.reflector.staleMs > 20);
    await server.up();
    await server.state.put(aConfigMap('a'));
    await mirror.agrees();
    assert.ok(mirror.reflector.staleMs < 20_000);
  });

  it('stops at the signal, whatever it is doing, and leaves no connection', async () => {
    await using api = await aFakeApi();
    const { server } = api;
    const mirror = startMirror(api);
    await mirror.agrees();
    await eventually('it watches', () => server.watchCount === 1);
    await api[Symbol.asyncDispose]();
    await eventually('the watch is closed', () => server.watchCount === 0);
  });
});
