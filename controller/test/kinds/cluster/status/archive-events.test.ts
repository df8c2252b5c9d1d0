import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PODS } from '@radondb/kube/resources';
import { cachedPart } from '../../../../src/cached-objects.ts';
import { reportIncompleteArchives } from '../../../../src/kinds/cluster/status/archive-events.ts';

test('the warning of a deleted primary about its archive becomes one event and one log line', () => {
  const notes = [];
  const onEvent = (handle) => {
    for (const message of [undefined, 'another failure', 'ArchiveIncomplete: 3 are missing']) {
      const status = { containerStatuses: [{ name: 'mysql', state: { terminated: { message } } }] };
      const object = cachedPart(PODS)({ kind: 'Pod', metadata: { name: 'demo-0' }, status });
      for (const type of ['updated', 'deleted']) handle({ type, object });
    }
  };
  const record = (it) => notes.push([it.reason, it.note]);
  reportIncompleteArchives({ onEvent }, { events: { record }, logger: { error: record } });
  const told = ['ArchiveIncomplete', '3 are missing'];
  assert.deepEqual(notes, [told, told]);
});
