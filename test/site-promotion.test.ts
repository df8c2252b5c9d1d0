/** Notices of a forced promotion, through real workers and a store on a volume or on loopback. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { issueLinkKeys } from '@radondb/local-runtime/sites';
import { LinkKeys } from '../agent/src/ha/sites/keys.ts';
import { PromotionNotices } from '../agent/src/ha/sites/promotion-notice.ts';
import { eventually } from './support/wait.ts';

const [files] = await issueLinkKeys('east', 'west');
const keys = new LinkKeys(files, 'east');
const NOTICE = { from: 'west-id', to: 'east-id', term: 2 };
/** Longer than the pause between two reads. */
const READ_MS = 2_500;

/** An S3 bucket that neither replaces nor deletes an object, like one with a lock on R2. */
async function aLockedBucket(t) {
  const objects = new Map();
  const xml = (name, content) => `<${name}>${content}</${name}>`;
  const answer = async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://store');
    const [key, body] = [pathname.slice('/bucket/'.length), await buffer(request)];
    const refuse = (status, code) =>
      response.writeHead(status).end(xml('Error', xml('Code', code)));
    if (searchParams.has('prefix')) {
      const [prefix, after] = [searchParams.get('prefix'), searchParams.get('start-after') ?? ''];
      const found = [...objects.keys()].filter((it) => it.startsWith(prefix) && it > after);
      const entries = found.toSorted().map((it) => xml('Contents', xml('Key', it)));
      response.end(xml('ListBucketResult', entries.join('')));
    } else if (request.method === 'GET') {
      if (objects.has(key)) response.end(objects.get(key));
      else refuse(404, 'NoSuchKey');
    } else if (objects.has(key)) refuse(409, 'ObjectLockedByBucketPolicy');
    else response.end(void objects.set(key, body));
  };
  // A worker that is stopped breaks off its request.
  const server = createServer((...args) => void answer(...args).catch(() => {}));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const credentials = await mkdtemp(join(tmpdir(), 'radondb-notice-'));
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'])
    await writeFile(join(credentials, name), 'test');
  process.env['RADONDB_STORE_CREDENTIALS_DIR'] = credentials;
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  t.after(async () => {
    server.close().closeAllConnections();
    await rm(credentials, { recursive: true });
  });
  const endpoint = `http://127.0.0.1:${server.address().port}`;
  return { objects, settings: { s3: { bucket: 'bucket', endpoint, credentialsSecret: 's3' } } };
}

async function aStore(t, settings = { volume: {} }) {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-notice-'));
  const store = join(directory, 'store');
  process.env['RADONDB_STORE_VOLUME_DIR'] = store;
  await mkdir(join(store, 'shop/west/west-id'), { recursive: true });
  const all = [];
  t.after(async () => {
    for (const it of all) it.stop();
    await rm(directory, { recursive: true, force: true });
  });
  async function member(self, peer, site = {}) {
    await mkdir(join(directory, self, 'agent'), { recursive: true });
    const config = {
      ...{ clusterName: self, member: 'a', directory: join(directory, self) },
      sites: { self, peer: { name: peer, address: `${peer}:7443` } },
      backup: { namespace: 'shop', store: settings },
    };
    const [clock, warnings] = [{ unixMs: Date.now }, []];
    const log = { warn: ({ error }) => warnings.push(error) };
    const notices = new PromotionNotices({ config, clock, log });
    all.push(notices);
    const state = {
      ...{
        clusterId: `${self}-id`,
        epoch: 1,
        phase: 'open',
        lineage: [{ epoch: 1, primary: 'a' }],
      },
      site: { role: 'active', term: 1, loss: null, ...site },
    };
    return {
      ...{ config, clock, warnings },
      hear: (clusterId) => notices.remember({ clusterId }, { namespace: 'shop', name: peer }),
      look: (cutOff = keys) => notices.update(state, cutOff).then(() => notices.found()),
    };
  }
  return { member, file: join(store, 'shop/west/west-id/promotion') };
}

test('a site finds the promotion of its partner, also after a restart', async (t) => {
  const { member, file } = await aStore(t);
  await (await member('east', 'west')).hear('west-id');
  const east = await member('east', 'west');
  const west = await member('west', 'east', { term: 2, loss: { exact: false } });
  await west.hear('east-id');
  const { atMs, ...found } = await eventually('east finds it', async () => {
    assert.equal(await west.look(), null);
    return await east.look();
  });
  assert.deepEqual(found, NOTICE);
  assert.deepEqual(keys.openPromotion(await readFile(file, 'utf8')).to, 'east-id');
  assert.equal(await east.look(null), null, 'the link is up again');
});

const PROMOTED = { term: 2, loss: { exact: false } };
const tenMinutesAgo = () => Date.now() - 600_000;

test('in a locked bucket, a site finds a promotion that is older than five minutes', async (t) => {
  const { objects, settings } = await aLockedBucket(t);
  const { member } = await aStore(t, settings);
  const [east, west] = [await member('east', 'west'), await member('west', 'east', PROMOTED)];
  await Promise.all([east.hear('west-id'), west.hear('east-id')]);
  west.clock.unixMs = tenMinutesAgo;
  const isStored = () => west.look().then(() => objects.has('shop/west/west-id/promotion'));
  await eventually('the first notice is stored', isStored);
  assert.equal(await east.look(), null);
  west.clock.unixMs = Date.now;
  const { atMs, ...found } = await eventually('east finds the renewed notice', async () => {
    await west.look();
    return await east.look();
  });
  assert.deepEqual(found, NOTICE);
});

test('the notice for release 0.6.0 is renewed, and earlier notices are deleted', async (t) => {
  const { member, file } = await aStore(t);
  const west = await member('west', 'east', PROMOTED);
  await west.hear('east-id');
  for (const nowMs of [tenMinutesAgo(), Date.now()]) {
    west.clock.unixMs = () => nowMs;
    await eventually('both objects have the current notice', async () => {
      await west.look();
      const text = await readFile(file, 'utf8').catch(() => '');
      const names = await readdir(`${file}s`).catch(() => []);
      const atMs = nowMs - (nowMs % 60_000);
      return keys.openPromotion(text)?.atMs === atMs && new RegExp(`^${atMs}-\\w+$`).test(names);
    });
  }
  assert.deepEqual(west.warnings, []);
});

test('a notice that is old, forged, or from an earlier pairing is ignored', async (t) => {
  const { member, file } = await aStore(t);
  const east = await member('east', 'west');
  await east.hear('west-id');
  const valid = { ...NOTICE, atMs: Date.now() };
  const stranger = new LinkKeys({ ...files, 'shared.key': 'a'.repeat(64) }, 'east');
  await east.look();
  for (const text of [
    keys.sealPromotion({ ...valid, atMs: Date.now() - 360_000 }),
    keys.sealPromotion({ ...valid, from: 'the-id-of-a-copy' }),
    stranger.sealPromotion(valid),
    keys.seal({ ...valid, gtids: '' }),
  ]) {
    await writeFile(file, text);
    await sleep(READ_MS);
    assert.equal(await east.look(), null);
  }
  await writeFile(file, keys.sealPromotion(valid));
  await eventually('a valid one is found, as release 0.6.0 writes it', () => east.look());
  const { sites } = east.config;
  for (const changed of [{ peer: { name: 'north' } }, undefined, sites]) {
    east.config.sites = changed;
    assert.equal(await east.look(), null);
  }
  await sleep(READ_MS);
  assert.equal(await east.look(), null, 'spec.sites was removed in between');
});
