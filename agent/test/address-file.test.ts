import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { openAddressBook } from '../src/ha/cluster/address-file.ts';
import { eventually } from './member/fakes/a-member.ts';

test('addresses survive a restart, and a corrupt file is ignored', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'addresses-'));
  t.after(async () => await rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'agent', 'addresses.json');
  const holds = async (text: string) =>
    await eventually(text, async () =>
      (await readFile(file, 'utf8').catch(() => '')).includes(text),
    );
  const book = await openAddressBook(file);
  for (const last of [1, 2, 3]) book.heard('demo-1', `10.0.0.${last}`);
  await holds('10.0.0.3');
  const again = await openAddressBook(file);
  again.heard('demo-2', '10.0.0.4');
  await holds('10.0.0.4');
  assert.deepEqual(JSON.parse(await readFile(file, 'utf8')), {
    'demo-1': '10.0.0.3',
    'demo-2': '10.0.0.4',
  });
  await writeFile(file, '{ "demo-1": ');
  assert.equal((await openAddressBook(file)).of('demo-1'), 'demo-1');
});
