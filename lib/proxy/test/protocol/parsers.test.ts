import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ClientQueue, HEAD_BYTES } from '../../src/protocol/client-queue.ts';
import { CLIENT_CONNECT_WITH_DB, FULL_PACKET } from '../../src/protocol/flags.ts';
import { readGreeting, readLogin, readSwitch, writeLogin } from '../../src/protocol/login.ts';
import { packetOf } from '../../src/protocol/packet-reader.ts';
import { BASIC_CAPABILITIES, basicLogin } from '../../src/protocol/server-login.ts';
import { assignmentSql, readSettings } from '../../src/session-settings.ts';

const RUNS = { seed: Number(process.env['RADONDB_TEST_SEED'] ?? 1), numRuns: 200 };
const bytes = (options = {}) => fc.uint8Array(options).map((it) => Buffer.from(it));

/** Returns the length of each head. */
function passThrough(lengths, sizes) {
  const stream = Buffer.concat(lengths.map((length, i) => packetOf(Buffer.alloc(length, i), 0)));
  const [queue, heads, passed] = [new ClientQueue(), [], []];
  const take = () => {
    if (!queue.isAtBorder) return queue.takeRest();
    const head = queue.head();
    if (head === null) return null;
    queue.takeHead(head);
    heads.push(head.length);
    return head;
  };
  for (let at = 0, i = 0; at < stream.length; at += sizes[i++ % sizes.length]) {
    queue.push(stream.subarray(at, at + sizes[i % sizes.length]));
    for (let next = take(); next !== null; next = take()) passed.push(next);
    assert.ok(queue.size < HEAD_BYTES);
  }
  assert.ok(Buffer.concat(passed).equals(stream) && queue.isAtBorder);
  return heads;
}

test('the queue finds every packet of a client, however the bytes arrive', async () => {
  const length = fc.oneof(fc.nat(20), fc.integer({ min: HEAD_BYTES - 6, max: HEAD_BYTES + 9 }));
  const check = (lengths, sizes) =>
    assert.deepEqual(
      passThrough(lengths, [...sizes, 5_000]),
      lengths.map((it) => Math.min(HEAD_BYTES, it + 4)),
    );
  await fc.assert(
    fc.property(
      fc.array(length, { maxLength: 5 }),
      fc.array(fc.integer({ min: 1, max: 9 })),
      check,
    ),
    RUNS,
  );
});

test('the continuation of a 16 MiB packet is not parsed as a command', () => {
  assert.deepEqual(passThrough([FULL_PACKET, 0, 1], [65_536]), [HEAD_BYTES, 5]);
});

test('a login is read as it was written', async () => {
  const name = bytes({ min: 1, minLength: 1 });
  const fields = fc.record({ user: name, answer: bytes(), database: name, rest: bytes() });
  const capabilities = BASIC_CAPABILITIES | CLIENT_CONNECT_WITH_DB;
  const check = (it) => {
    const login = { ...basicLogin(''), ...it, capabilities, plugin: 'p' };
    assert.deepEqual(readLogin(writeLogin(login)), login);
  };
  await fc.assert(fc.property(fields, check), RUNS);
});

test('a malformed packet of a login is a RangeError', async () => {
  const check = (first, rest) => {
    for (const read of [readGreeting, readLogin, readSwitch])
      try {
        read(Buffer.from([first, ...rest]));
      } catch (error) {
        assert.ok(error instanceof RangeError, String(error));
      }
  };
  await fc.assert(
    fc.property(fc.constantFrom(10, 0xfe), bytes({ maxLength: 99, size: 'max' }), check),
    RUNS,
  );
});

test('the value of a variable keeps every digit, and its text never becomes SQL', async () => {
  const check = (text, number) => {
    const settings = readSettings(['a', 'b', 'c'], `[${JSON.stringify(text)}, ${number}, null]`);
    assert.deepEqual(
      ['a', 'b', 'c'].map((name) => assignmentSql(settings, name).replace('SET SESSION ', '')),
      [`a=_utf8mb4 X'${Buffer.from(text).toString('hex')}'`, `b=${number}`, 'c=null'],
    );
  };
  const text = fc.string({ unit: fc.constantFrom('"', '\\', "'", ',', ']', '1', 'é', '\n') });
  await fc.assert(fc.property(text, fc.bigInt(0n, 2n ** 64n), check), RUNS);
});
