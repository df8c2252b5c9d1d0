/** Notices of a forced promotion, through real workers and a store on a volume. */
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { issueLinkKeys } from '@radondb/local-runtime/sites';
import { LinkKeys } from '../agent/src/links/keys.ts';
import { PromotionNotices } from '../agent/src/links/promotion-notice.ts';
import { eventually } from './support/wait.ts';

const [files] = await issueLinkKeys('east', 'west');
const keys = new LinkKeys(files, 'east');
const NOTICE = { from: 'west-id', to: 'east-id', term: 2 };
/** Longer than the pause between two reads. */
const READ_MS = 2_500;

async function aStore(t) {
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
      backup: { namespace: 'shop', store: { volume: {} } },
    };
    const notices = new PromotionNotices({ config, clock: { unixMs: Date.now }, log: console });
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
      config,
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
  await eventually('a valid one is found', () => east.look());
  const { sites } = east.config;
  for (const changed of [{ peer: { name: 'north' } }, undefined, sites]) {
    east.config.sites = changed;
    assert.equal(await east.look(), null);
  }
  await sleep(READ_MS);
  assert.equal(await east.look(), null, 'spec.sites was removed in between');
});
