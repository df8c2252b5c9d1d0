/** With a wrong clock, the status promised times that a restore refused or retention deleted. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { forkPoints } from '../../src/archiver/lineage.ts';
import { planRetention } from '../../src/backups/retention-plan.ts';
import { planRestore } from '../../src/restore/plan.ts';
import { gtids, WRITER } from '../archiver/an-archive.ts';
import { aManifest, HOUR_MS } from '../backups/a-backup.ts';

/** In the order of their dates. The Job of the older one had a clock that was ahead. */
const [NEWER, OLDER] = [aManifest(9, 5), aManifest(3, 4)];
const marker = { writer: WRITER, atMs: Date.now(), gtids: gtids('1-9') };
const CONTENT = { clusterId: 'c1', damaged: [], archive: { spans: [], marker } };

it('the window of a new timeline does not begin before the backup that it needs', () => {
  const origin = { forkGtids: NEWER.gtids, atMs: Date.now() - 8 * HOUR_MS };
  const content = { ...CONTENT, clusterId: 'c1.1', backups: [NEWER], origin };
  const [{ consistentAtMs }] = forkPoints(content);
  assert.equal(
    planRestore(content, { kind: 'time', unixUs: consistentAtMs * 1_000 }).backup,
    NEWER,
  );
});

it('a restore starts after a gap, although a backup from before it has a later date', () => {
  for (const point of [{ kind: 'archive-end' }, { kind: 'time', unixUs: marker.atMs * 1_000 }])
    assert.equal(planRestore({ ...CONTENT, backups: [NEWER, OLDER] }, point).backup, NEWER);
});

it('B8: retention does not give up a backup for one with a later date and older data', () => {
  const manifests = [aManifest(1, 6), NEWER, OLDER];
  const backups = manifests.map((manifest) => ({
    manifest,
    verified: {},
    failure: null,
    keepers: ['automatic'],
  }));
  const { expired } = planRetention({
    catalog: { backups, unusable: [], unfinished: [] },
    records: {},
    policy: { schedules: [], windowMs: HOUR_MS, keepers: {} },
    nowMs: Date.now(),
  });
  assert.deepEqual(expired, manifests.slice(0, 1));
});
