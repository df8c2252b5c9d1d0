import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { purge } from '../../../src/features/drill/purge.ts';

test('a drill deletes only its own folder of a store', async (t) => {
  const volumeDir = mkdtempSync(join(tmpdir(), 'purge-'));
  t.after(() => rmSync(volumeDir, { recursive: true }));
  for (const name of ['drill_a', 'drill_ab', 'shop'])
    mkdirSync(join(volumeDir, 'prod', name, 'data'), { recursive: true });
  const run = (path) => purge({ volume: { claimName: 'c', path } }, 'a', { volumeDir });
  for (const path of [undefined, 'prod', 'prod/shop', 'prod/drill_ab'])
    await assert.rejects(run(path), /does not belong to this drill/);
  await run('prod/drill_a');
  assert.deepEqual(readdirSync(join(volumeDir, 'prod')), ['drill_ab', 'shop']);
});
