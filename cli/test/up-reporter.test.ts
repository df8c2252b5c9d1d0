import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plainReporter } from '../src/up/reporter.ts';

test('up says once why a starting cluster is stalled', () => {
  const lines = [];
  const reporter = plainReporter({ terminal: { out: (text) => lines.push(text) } }, {});
  const message = 'The restore failed: The backup store of default/demo is not known';
  const viewWith = (status) => {
    const conditions = [{ type: 'Stalled', status, reason: 'RestoreFailed', message }];
    return { cluster: { metadata: { name: 'demo' }, status: { conditions } }, members: [] };
  };
  for (const status of ['False', 'True', 'True']) reporter.update([viewWith(status)], null);
  assert.deepEqual(lines, [`demo: ${message} (RestoreFailed)\n`]);
});
