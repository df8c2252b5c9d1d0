import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBackup } from '../src/backup/actions.ts';

/** Asks the site `west` for a backup, and fails with "created" if that creates a Backup. */
function backUp(role: string, active: string) {
  const spec = { backup: {}, sites: { self: 'west', active } };
  const client = {
    get: async () => ({ metadata: { name: 'demo' }, spec, status: { sites: { role } } }),
    create: () => Promise.reject(new Error('created')),
  };
  return createBackup({ access: { client, namespace: 'default' } }, 'demo', { verify: false });
}

test('a backup of a standby is refused at once, and names the active site', async () => {
  await assert.rejects(backUp('Standby', 'east'), /demo is a standby.*active site, east/);
});

test('a site that is still active or is being promoted gets its Backup', async () => {
  await assert.rejects(backUp('Active', 'east'), /created/);
  await assert.rejects(backUp('Standby', 'west'), /created/);
});
