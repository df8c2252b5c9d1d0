import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CURRENT_ROOT } from './released.ts';
import { listedSurface, surfaceOf } from './surface.ts';

test('no released name has been removed', async () => {
  const listed = await listedSurface();
  assert.ok(listed.length > 0);
  const current = new Set(await surfaceOf(CURRENT_ROOT));
  const removed = listed.filter((name) => !current.has(name));
  const advice = 'Restore them. If they only moved, teach surface.ts where to find them.';
  assert.deepEqual(removed, [], `Released names are missing:\n${removed.join('\n')}\n${advice}`);
});
