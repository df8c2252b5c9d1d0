import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Conversation } from '../../src/protocol/conversation.ts';
import { CLIENT_SESSION_TRACK } from '../../src/protocol/flags.ts';
import { packetOf } from '../../src/protocol/packet-reader.ts';
import { withoutChanges } from '../../src/protocol/untold.ts';

const CHANGED = 0x40;
// affected, insert id, status, warnings, message, changes
const changed = (message: string): Buffer =>
  Buffer.concat([
    Buffer.from([0, 1, 0xfc, 0x10, 0x27, 2, CHANGED, 0, 0, message.length]),
    Buffer.from(message),
    Buffer.from([3, 2, 1, 0x31]),
  ]);

test('an OK packet without its changes is the one that the server sends to a client without the flag', () => {
  const before = [0, 1, 0xfc, 0x10, 0x27, 2, 0, 0, 0];
  assert.deepEqual(withoutChanges(changed(''), 1), packetOf(Buffer.from(before), 1));
  const message = Buffer.concat([Buffer.from([...before, 4]), Buffer.from('Rows')]);
  assert.deepEqual(withoutChanges(changed('Rows'), 2), packetOf(message, 2));
  assert.equal(withoutChanges(Buffer.from(before), 1), null);
});

test('session tracking is enabled for a client that lacks it, and hidden from that client', () => {
  const { recorded } = JSON.parse(
    readFileSync(new URL('./recordings/mysql2.json', import.meta.url), 'utf8'),
  ) as { readonly recorded: readonly (readonly [string, string])[] };
  const conversation = new Conversation();
  let isFirst = true;
  let edited = 0;
  for (const [who, what] of recorded) {
    if (who === 'expect') continue;
    const bytes = Buffer.from(what, 'base64');
    if (who === 'client') {
      if (isFirst) bytes.writeUInt32LE(bytes.readUInt32LE(4) & ~CLIENT_SESSION_TRACK, 4);
      conversation.fromClient(bytes);
      if (isFirst) assert.notEqual(bytes.readUInt32LE(4) & CLIENT_SESSION_TRACK, 0);
      isFirst = false;
      continue;
    }
    const told = conversation.fromServer(bytes);
    if (told === bytes) continue;
    assert.ok(told.length < bytes.length);
    edited += 1;
  }
  assert.ok(edited >= 2, `${edited} answers told of changes`);
});
