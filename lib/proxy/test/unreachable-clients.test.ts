import assert from 'node:assert/strict';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseUnreachableClients, watchUnreachableClients } from '../src/unreachable-clients.ts';

const hex = (value, digits) => value.toString(16).toUpperCase().padStart(digits, '0');

function line({ address = '0501F40A', port = 40_000, state = 1, resent = 0, probes = 0 }) {
  const ends = `${'0'.repeat(address.length)}:0CEA ${address}:${hex(port, 4)}`;
  return `  12: ${ends} ${hex(state, 2)} 00000021:00000000 01:00000F36 ${hex(resent, 8)}   999 ${String(probes).padStart(8)} 31756 2\n`;
}

const clientsIn = (table) => [...(parseUnreachableClients(table).get(3306) ?? [])];

test('addresses are written as in the process list', () => {
  for (const [address, text] of [
    ['0501F40A', '10.244.1.5'],
    ['0000000000000000FFFF00000100007F', '127.0.0.1'],
    ['B80D0120000000000000000001000000', '2001:db8::1'],
  ])
    assert.deepEqual(clientsIn(line({ address, resent: 8 })), [`${text}:40000`]);
});

test('only established connections with eight unanswered packets are listed', async () => {
  const count = fc.nat(20);
  const state = fc.constantFrom(1, 4, 6, 10);
  const row = fc.record({ port: fc.nat(65_535), state, resent: count, probes: count });
  await fc.assert(
    fc.property(fc.uniqueArray(row, { selector: (it) => it.port }), (rows) => {
      const lost = rows.filter((it) => it.state === 1 && (it.resent >= 8 || it.probes >= 8));
      assert.deepEqual(
        clientsIn(`  sl  local_address rem_address   st\n${rows.map(line).join('')}`),
        lost.map(({ port }) => `10.244.1.5:${port}`),
      );
    }),
    { seed: 1 },
  );
});

test('a quiet table is rarely read, and a lost client is still found at the next interval', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval', 'Date'] });
  // Just after the first scan. Linux retransmits after 200 ms, and doubles the delay each time.
  const lostAtMs = 5_000;
  const resent = () => Math.floor(Math.log2(1 + (Date.now() - lostAtMs) / 200));
  const read = t.mock.method(fs, 'readFile', async () => line({ resent: resent() }));
  syncBuiltinESMExports();
  let foundAtMs = 0;
  t.after(watchUnreachableClients(3306, () => (foundAtMs ||= Date.now())));
  while (Date.now() < 60_000) {
    t.mock.timers.tick(5_000);
    await new Promise(setImmediate);
  }
  read.mock.restore();
  syncBuiltinESMExports();
  assert.deepEqual([foundAtMs, read.mock.callCount() / 2], [60_000, 4]);
});
