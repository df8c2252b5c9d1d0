import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whyHistoryUnknown } from '../../../src/kinds/backup/history-check.ts';

const store = { s3: { bucket: 'backups' } };

/** The tasks that may start. The cluster has been available since 2026. */
function allowed(status, reason, { checkedAt = '2025', timeline = 'c1' } = {}) {
  const conditions = [
    { type: 'Available', lastTransitionTime: '2026' },
    ...(status ? [{ type: 'Archiving', status, reason }] : []),
  ];
  const object = { metadata: {}, status: { conditions, backupStore: { checkedAt } } };
  const cluster = { object, spec: { backup: { store } }, timeline: 'c1' };
  return ['backup', 'retain', 'delete']
    .filter((task) => whyHistoryUnknown(cluster, { status: { store, timeline } }, task) === null)
    .join(' ');
}

test('B3: no Job changes a timeline that is foreign or has not been read', () => {
  assert.equal(allowed('False', 'ForeignHistory', { checkedAt: '2027' }), '');
  assert.equal(allowed('Unknown', 'ArchiverStarting', { checkedAt: '2027' }), '');
  assert.equal(allowed('False', 'ForeignHistory', { timeline: 'c0' }), 'delete');
  assert.equal(allowed('False', 'ArchiveFailing'), 'backup');
});

test('Jobs run with a current archive, a full store, or no archiver', () => {
  const all = 'backup retain delete';
  assert.equal(allowed('True', 'ArchiveCurrent'), all);
  assert.equal(allowed('False', 'ArchiveFailing', { checkedAt: '2027' }), all);
  assert.equal(allowed(null, null), all);
});
