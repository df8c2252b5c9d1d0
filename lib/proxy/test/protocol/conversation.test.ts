/**
 * Tests `Conversation` with recorded traffic of real clients and a real server
 * (test/support/proxy/record.ts).
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import * as fc from 'fast-check';
import { ClientQueue } from '../../src/protocol/client-queue.ts';
import { Conversation } from '../../src/protocol/conversation.ts';

interface Expected {
  readonly fresh?: boolean;
  readonly settled?: boolean;
  readonly border?: boolean;
  readonly statements?: number;
}
type Recorded = readonly ['client' | 'server', string] | readonly ['expect', Expected];

/** Bytes of one side until the other speaks, or what holds then. */
type Turn =
  { readonly who: 'client' | 'server'; readonly bytes: Buffer } | { readonly expected: Expected };

const FOLDER = new URL('./recordings/', import.meta.url);
const SEED = Number(process.env['FC_SEED'] ?? process.env['RADONDB_TEST_SEED'] ?? 1);

function load(name: string): { readonly password: string; readonly turns: readonly Turn[] } {
  const { password, recorded } = JSON.parse(readFileSync(new URL(name, FOLDER), 'utf8')) as {
    readonly password: string;
    readonly recorded: readonly Recorded[];
  };
  const turns: Turn[] = [];
  for (const [who, what] of recorded) {
    const last = turns.at(-1);
    if (who === 'expect') turns.push({ expected: what });
    else if (last !== undefined && 'who' in last && last.who === who)
      turns[turns.length - 1] = {
        who,
        bytes: Buffer.concat([last.bytes, Buffer.from(what, 'base64')]),
      };
    else turns.push({ who, bytes: Buffer.from(what, 'base64') });
  }
  return { password, turns };
}

/** Replays a recording in chunks that cycle through these sizes, and checks the recorded states. */
function replay(turns: readonly Turn[], sizes: readonly number[]): Conversation {
  const conversation = new Conversation();
  const queue = new ClientQueue();
  const isAtBorder = () => conversation.unfinished === null && queue.size === 0;
  const fromClient = (chunk: Buffer): void => {
    queue.push(chunk);
    for (let head = queue.head(); head !== null; head = queue.head()) {
      assert.ok(conversation.accepts(head));
      queue.takeHead(head);
      conversation.fromClient(head);
    }
  };
  let piece = 0;
  for (const turn of turns) {
    if ('expected' in turn) {
      check(conversation, turn.expected);
      continue;
    }
    const { who, bytes } = turn;
    for (let at = 0; at < bytes.length;) {
      const end = Math.min(bytes.length, at + (sizes[piece++ % sizes.length] ?? 1));
      const chunk = bytes.subarray(at, end);
      if (who === 'client') fromClient(chunk);
      else conversation.fromServer(chunk);
      at = end;
      // COM_STMT_CLOSE has no answer, so a client can be at a border within its turn.
      if (who === 'server' && at < bytes.length)
        assert.ok(!isAtBorder(), 'at a border within an answer');
    }
    if (who === 'client') assert.ok(!isAtBorder(), 'at a border after a question');
  }
  return conversation;
}

function check(conversation: Conversation, expected: Expected): void {
  if (expected.settled === true) conversation.settled({ change: null, status: 2 });
  if (expected.fresh !== undefined) assert.equal(conversation.isFresh, expected.fresh);
  if (expected.border !== undefined)
    assert.equal(conversation.unfinished === null, expected.border);
  if (expected.statements !== undefined)
    assert.equal(conversation.statements.size, expected.statements);
}

suite('a recorded conversation', () => {
  for (const name of readdirSync(FOLDER)) {
    test(`${name}, as it came and byte by byte`, () => {
      const { turns } = load(name);
      replay(turns, [Number.MAX_SAFE_INTEGER]);
      replay(turns, [1]);
    });

    test(`${name}, cut anywhere (seed ${SEED})`, async () => {
      const { turns } = load(name);
      const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 50 });
      await fc.assert(
        fc.property(sizes, (all) => void replay(turns, all)),
        { seed: SEED, numRuns: 100 },
      );
    });

    test(`${name}: the client showed that it knows its password, and no other`, () => {
      const { turns, password } = load(name);
      const { handshake } = replay(turns, [1_000]);
      assert.ok(handshake.proves(password));
      assert.ok(!handshake.proves(`${password}x`));
      assert.ok(!handshake.proves(''));
    });
  }
});
