import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type ConfChangeOp,
  type ConfChangeTransition,
  decodeConfChange,
  type Entry,
  type EntryType,
  encodeConfChange,
  type Message,
  message,
} from '@radondb/raft/core';
import { CodecError, crc32c, decodeMessage, encodeMessage } from '@radondb/raft/node';
import * as fc from 'fast-check';
import { FrameParser } from '#src/node/frames';
import { MessageFrames } from '#src/node/message-frames';
import { crc32cJoined } from '#src/wire/crc32c';

const rec = <T>(model: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> =>
  fc.record(model, { noNullPrototype: true }) as fc.Arbitrary<T>;
const number = fc.oneof(fc.nat(), fc.constant(Number.MAX_SAFE_INTEGER));
const entry: fc.Arbitrary<Entry> = rec({
  index: number,
  term: number,
  type: fc.constantFrom<EntryType>('normal', 'conf-change', 'conf-change-v2'),
  data: fc.uint8Array({ maxLength: 40 }),
});
const ids = fc.array(fc.nat(), { maxLength: 4 });
const snapshot = rec({
  index: number,
  term: number,
  confState: rec({
    voters: ids,
    votersOutgoing: ids,
    learners: ids,
    learnersNext: ids,
    autoLeave: fc.boolean(),
  }),
  data: fc.uint8Array({ maxLength: 40 }),
});
const anyMessage: fc.Arbitrary<Message> = rec({
  type: fc.constantFrom<Message['type']>('append', 'vote', 'snapshot', 'heartbeat', 'propose'),
  to: number,
  from: number,
  term: number,
  logTerm: number,
  index: number,
  commit: number,
  vote: number,
  rejectHint: number,
  readId: number,
  reject: fc.boolean(),
  transfer: fc.boolean(),
  entries: fc.array(entry, { maxLength: 4 }),
  snapshot: fc.option(snapshot),
}).map(message);

describe('the codec', () => {
  it('round-trips every message', async () => {
    await fc.assert(
      fc.property(anyMessage, (m) => assert.deepEqual(decodeMessage(encodeMessage(m)), m)),
    );
  });

  it('decodes arbitrary bytes to a message or throws CodecError', async () => {
    const bytes = fc.oneof(
      fc.uint8Array({ maxLength: 200 }),
      fc.tuple(anyMessage, fc.nat(), fc.nat(255)).map(([m, at, value]) => {
        const encoded = encodeMessage(m);
        encoded[at % encoded.length] = value;
        return encoded;
      }),
    );
    await fc.assert(
      fc.property(bytes, (input) => {
        try {
          decodeMessage(input);
        } catch (error) {
          assert.ok(error instanceof CodecError);
        }
      }),
    );
  });

  it('round-trips every membership change', async () => {
    const change = rec({
      transition: fc.constantFrom<ConfChangeTransition>('auto', 'implicit', 'explicit'),
      changes: fc.array(
        rec({
          op: fc.constantFrom<ConfChangeOp>('add-voter', 'add-learner', 'remove', 'update'),
          id: number,
        }),
        { maxLength: 5 },
      ),
      context: fc.uint8Array({ maxLength: 20 }),
    });
    await fc.assert(
      fc.property(change, (one) => assert.deepEqual(decodeConfChange(encodeConfChange(one)), one)),
    );
  });
});

describe('crc32c', () => {
  it('gives the check value of the standard, and continues from a seed', () => {
    const text = Buffer.from('123456789');
    assert.equal(crc32c(text), 0xe3069283);
    assert.equal(crc32c(text.subarray(4), crc32c(text.subarray(0, 4))), 0xe3069283);
  });

  it('matches a bitwise implementation at any length and offset', async () => {
    const plain = (bytes: Uint8Array): number => {
      let crc = ~0;
      for (const byte of bytes) {
        crc ^= byte;
        for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
      }
      return ~crc >>> 0;
    };
    const lengths = fc.oneof(
      fc.uint8Array({ maxLength: 60 }),
      fc.uint8Array({ minLength: 240, maxLength: 600 }),
    );
    await fc.assert(
      fc.property(lengths, fc.nat(9), fc.nat(9), (bytes, from, cut) => {
        const to = Math.max(from, bytes.length - cut);
        assert.equal(crc32c(bytes, 0, from, to), plain(bytes.subarray(from, to)));
      }),
    );
  });

  it('combines the checksums of two parts', async () => {
    const part = fc.uint8Array({ maxLength: 700 });
    await fc.assert(
      fc.property(part, part, (a, b) => {
        const whole = Buffer.concat([a, b]);
        assert.equal(crc32cJoined(crc32c(a), crc32c(b), b.length), crc32c(whole));
      }),
    );
  });
});

describe('frames of messages', () => {
  const parsed = (frames: MessageFrames, m: Message): Message[] => {
    const parts = [...frames.encode(m)];
    return new FrameParser(2 ** 20)
      .push(Buffer.concat(parts))
      .map(({ payload }) => decodeMessage(payload));
  };
  const entryOf = (bytes: number) => (data: number, i: number) => ({
    index: i + 1,
    term: 1,
    type: 'normal' as const,
    data: new Uint8Array(bytes).fill(data),
  });

  it('round-trip every message, including those that share entries', async () => {
    const lists = fc.array(fc.nat(255), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(anyMessage, lists, fc.constantFrom(1, 1500, 5000), (m, values, bytes) => {
        const frames = new MessageFrames();
        const entries = values.map(entryOf(bytes));
        for (const sent of [
          m,
          { ...m, entries, to: 2 },
          { ...m, entries, to: 3, commit: 5 },
          { ...m, entries: entries.slice(1), to: 2 },
          { ...m, entries: values.map((value) => value + 1).map(entryOf(bytes)), to: 2 },
          { ...m, entries: [], to: 3 },
        ]) {
          assert.deepEqual(parsed(frames, sent), [sent]);
        }
      }),
    );
  });

  it('are parsed from any chunking, without retaining a chunk', async () => {
    const frames = new MessageFrames();
    const sizes = fc.array(fc.constantFrom(10, 5000, 70_000, 200_000), { maxLength: 4 });
    const cuts = fc.constantFrom(7, 1000, 65_536, 1_000_000);
    await fc.assert(
      fc.property(sizes, cuts, (lengths, cut) => {
        const sent = lengths.map((bytes, i) =>
          message({ type: 'append', to: 2, index: i, entries: [entryOf(bytes)(i + 1, i)] }),
        );
        const stream = Buffer.concat(sent.flatMap((m) => [...frames.encode(m)]));
        const parser = new FrameParser(2 ** 20);
        const got: Message[] = [];
        for (let at = 0; at < stream.length; at += cut) {
          const chunk = Buffer.from(stream.subarray(at, at + cut));
          for (const frame of parser.push(chunk)) got.push(decodeMessage(frame.payload, frame));
          // A message must not alias the chunk, because its memory is reused.
          if (chunk.length >= 65_536) {
            for (const { data } of got.flatMap(({ entries }) => entries)) {
              assert.notEqual(data.buffer, chunk.buffer);
            }
          }
        }
        assert.deepEqual(got, sent);
      }),
      { numRuns: 40 },
    );
  });

  it('share the encoded entries between recipients', () => {
    const frames = new MessageFrames();
    const entries = [1, 2, 3].map(entryOf(3000));
    const [, first] = frames.encode(message({ type: 'append', to: 2, entries }));
    const [, second] = frames.encode(message({ type: 'append', to: 3, entries: [...entries] }));
    assert.ok(first !== undefined && first === second);
  });
});
