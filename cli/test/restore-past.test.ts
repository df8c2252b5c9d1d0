import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeOtherStores, resolveSource, withSecrets } from '@radondb/kube/clusters';
import { openStore } from '../../lib/backup/src/store/open-store.ts';

const dayOf = (day) => `2026-03-0${day}T00:00:00Z`;
const [OLD, NEW] = ['old', 'new'].map((bucket) => ({ s3: { bucket } }));
const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

test('an agent that ignores asOf has no store to read', async () => {
  const from = { cluster: { name: 'demo' }, store: OLD, asOf: dayOf(1) };
  const sent = await withSecrets(
    resolveSource(from, { metadata: {}, spec: {} }, () => {}),
    null,
    {},
  );
  assert.deepEqual(sent.past, { store: OLD, asOf: dayOf(1) });
  await assert.rejects(openStore(sent.store, {}), /Restart the members/);
});

test('another store is named only if it has a Backup of this cluster that is nearer the target', () => {
  const backups = [
    [2, OLD, 'c'],
    [4, NEW, 'c'],
    [6, OLD, 'namesake'],
  ].map(([day, store, timeline]) => ({
    metadata: { name: `b${day}` },
    spec: { clusterRef: { name: 'demo' } },
    status: {
      id: `000${day}`,
      store,
      timeline,
      consistentAt: dayOf(day),
      gtids: `${UUID}:1-${day}`,
    },
  }));
  const cluster = { spec: { backup: { store: NEW } }, status: { epoch: 1 } };
  const source = { namespace: 'shop', name: 'demo', store: NEW, upToTimeline: 'c' };
  const about = (to, more = {}) =>
    describeOtherStores({ ...source, ...more }, to, { cluster, backups });
  for (const to of [{ time: dayOf(1) }, { time: dayOf(5) }, { end: 'archive' }])
    assert.equal(about(to), '');
  assert.match(
    about({ beforeGtid: `${UUID}:3` }, { identitySecret: 'key', asOf: dayOf(9) }),
    /"kubectl radondb restore demo -n shop --into demo-0002 --backup b2 --before-gtid \S+:3 --identity-secret key --as-of 2026\S+"/,
  );
  assert.match(
    about({ end: 'archive' }, { store: OLD }),
    /lack later writes.*--backup b4 --to-end/,
  );
});
