import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { PacketReader, packetOf } from '../../src/protocol/packet-reader.ts';

interface Seen {
  readonly begins: string;
  readonly length: number;
  readonly sequence: number;
}

function readAll(bytes: Buffer, sizes: readonly number[]): readonly Seen[] {
  const seen: Seen[] = [];
  const reader = new PacketReader((from, start, end, length, sequence) => {
    const begins = from.toString('latin1', start, Math.min(end, start + 8));
    seen.push({ begins, length, sequence });
  });
  for (let at = 0, turn = 0; at < bytes.length; turn += 1) {
    const end = Math.min(bytes.length, at + (sizes[turn % sizes.length] ?? 1));
    reader.push(bytes.subarray(at, end));
    at = end;
  }
  assert.ok(reader.isAtBorder);
  return seen;
}

test('finds the same packets however the stream is cut, empty ones too', async () => {
  const lengths = fc.array(fc.integer({ min: 0, max: 9_000 }), { minLength: 1, maxLength: 8 });
  const sizes = fc.array(fc.integer({ min: 1, max: 5_000 }), { minLength: 1, maxLength: 20 });
  await fc.assert(
    fc.property(lengths, sizes, (all, cuts) => {
      const packets = all.map((length, i) => packetOf(Buffer.alloc(length, 97 + i), i));
      const expected = all.map((length, i) => ({
        begins: String.fromCharCode(97 + i).repeat(Math.min(8, length)),
        length,
        sequence: i,
      }));
      assert.deepEqual(readAll(Buffer.concat(packets), cuts), expected);
    }),
  );
});

for (const extra of [0, 5])
  test(`a packet of 16 MiB - 1 and the ${extra} bytes that continue it are one`, () => {
    const full = 0xff_ffff;
    const header = Buffer.from([0xff, 0xff, 0xff, 3]);
    const bytes = Buffer.concat([
      header,
      Buffer.alloc(full, 'x'),
      packetOf(Buffer.alloc(extra, 'y'), 4),
      packetOf(Buffer.from('next'), 5),
    ]);
    for (const sizes of [[bytes.length], [65_536], [full + 4, 2, 1]]) {
      assert.deepEqual(readAll(bytes, sizes), [
        { begins: 'xxxxxxxx', length: full + extra, sequence: 3 },
        { begins: 'next', length: 4, sequence: 5 },
      ]);
    }
  });
