import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import * as fc from 'fast-check';
import { FULL_PACKET } from '../../../../lib/proxy/src/protocol/flags.ts';
import { packetOf } from '../../../../lib/proxy/src/protocol/packet-reader.ts';
import { ERRORS, Refusal } from '../../../../lib/proxy/src/protocol/refusal.ts';
import { packetsOf } from '../../../src/features/change-data-capture/archive-source.ts';
import { EventScanner } from '../../../src/features/change-data-capture/event-scanner.ts';

const UUID = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa';
const EOF = Buffer.from([0xfe, 0, 0, 0, 0]);

/** The filler is the type of a GTID event, so that a scanner that loses its place finds one. */
function event(type: number, bytes: number) {
  const result = Buffer.alloc(19 + bytes, 33);
  result[4] = type;
  result.writeUInt32LE(result.length, 9);
  return result;
}

function gtidEvent(number: number) {
  const result = event(33, 60).fill(0, 19).fill(0xaa, 20, 36);
  result.writeUInt32LE(number, 36);
  result.writeUIntLE(number * 1_000, 19 + 42, 6);
  return result;
}

/** The packets of these events, numbered from `sequence`. */
function replies(events: Buffer[], sequence: number) {
  const frames = events.flatMap((it) => {
    const payload = Buffer.concat([Buffer.alloc(1), it]);
    const count = Math.floor(payload.length / FULL_PACKET) + 1;
    return Array.from({ length: count }, (_, i) =>
      payload.subarray(i * FULL_PACKET, (i + 1) * FULL_PACKET),
    );
  });
  return Buffer.concat(frames.map((frame, i) => packetOf(frame, (sequence + i) & 0xff)));
}

function scan(scanner: EventScanner, input: Buffer, cuts: number[]) {
  const batches = [];
  for (let [at, i] = [0, 0]; at < input.length && !batches.at(-1)?.end; i += 1) {
    const end = at + cuts[i % cuts.length];
    batches.push(scanner.push(input.subarray(at, end)));
    at = end;
  }
  return batches;
}

test('forwards and renumbers the wanted transactions, however the input is split', async () => {
  const transaction = fc.record({
    isWanted: fc.boolean(),
    sizes: fc.array(fc.nat(3_000), { maxLength: 4 }),
  });
  const cutting = fc.array(fc.integer({ min: 1, max: 5_000 }), { minLength: 1 });
  await fc.assert(
    fc.property(
      fc.array(transaction, { maxLength: 90, size: 'max' }),
      cutting,
      (transactions, cuts) => {
        const parts = transactions.map(({ sizes }, i) => [
          gtidEvent(i + 1),
          ...sizes.map((size) => event(30, size)),
        ]);
        const numbers = transactions.flatMap(({ isWanted }, i) => (isWanted ? [i + 1] : []));
        const [format, rotate] = [event(15, 90), event(4, 20)];
        const scanner = new EventScanner();
        scanner.begin(parseGtidSet(numbers.map((it) => `${UUID}:${it}`).join()));
        const input = Buffer.concat([
          replies([format, ...parts.flat(), rotate], 77),
          packetOf(EOF, 0),
        ]);
        const batches = scan(scanner, input, cuts);
        const expected = replies([format, ...numbers.flatMap((it) => parts[it - 1]), rotate], 1);
        const output = Buffer.concat(batches.map(({ bytes }) => bytes));
        assert.ok(output.equals(expected));
        assert.deepEqual(batches.at(-1).end, EOF);
        assert.deepEqual(
          batches.flatMap(({ starts }) => starts.map(({ gtid }) => gtid.number)),
          numbers,
        );
        for (const { bytes, starts, commitMs } of batches) {
          assert.equal(commitMs, starts.at(-1)?.gtid.number ?? null);
          for (const { at, gtid, sequence } of starts)
            assert.deepEqual(
              bytes.subarray(at, at + 84),
              replies([gtidEvent(gtid.number)], sequence),
            );
        }
      },
    ),
    { seed: 39, numRuns: 60 },
  );
});

test('archived events near the maximum packet size reach the consumer intact', async () => {
  const events = [-1, 0, 1].flatMap((more, i) => [
    gtidEvent(i + 1),
    event(30, FULL_PACKET - 20 + more),
  ]);
  const scanner = new EventScanner();
  const batches = [];
  for await (const chunk of packetsOf(Readable.from(events))) batches.push(scanner.push(chunk));
  const output = Buffer.concat(batches.map(({ bytes }) => bytes));
  assert.ok(output.equals(replies(events, 1)));
  assert.equal(batches.flatMap(({ starts }) => starts).length, 3);
  assert.ok(scanner.isBetweenPackets);
});

test("a source's error is returned and not passed on", () => {
  const error = new Refusal(ERRORS.cannotReadBinlog, 'x'.repeat(600));
  const batches = scan(new EventScanner(), packetOf(error.payload, 1), [7]);
  assert.ok(batches.every(({ bytes }) => bytes.length === 0));
  assert.deepEqual([batches.at(-1).end.errno, batches.at(-1).end.message], [1236, 'x'.repeat(511)]);
});

test('a transaction without a GTID is never passed on', () => {
  assert.throws(() => new EventScanner().push(replies([event(34, 60)], 1)), /has no GTID/);
});
