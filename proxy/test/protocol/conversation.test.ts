/** The follower of the protocol on what real clients and a real server said to each other (test/support/proxy/record.ts). */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import fc from 'fast-check';
import { Conversation } from '../../src/protocol/conversation.ts';
import { knows } from '../../src/session-move.ts';

interface Expected {
  readonly fresh?: boolean;
  readonly settled?: boolean;
  readonly followed?: boolean;
  readonly border?: boolean;
  readonly record?: { readonly database: string; readonly settings: readonly string[] } | null;
}
type Recorded = readonly ['client' | 'server', string] | readonly ['expect', Expected];

/** Bytes of one side until the other speaks, or what holds then. */
type Turn =
  | { readonly who: 'client' | 'server'; readonly bytes: Buffer }
  | { readonly expected: Expected };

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

/** Says it all again in pieces of these sizes, over and over, and checks what was known at the time. */
function replay(turns: readonly Turn[], sizes: readonly number[]): Conversation {
  const conversation = new Conversation();
  let piece = 0;
  for (const turn of turns) {
    if ('expected' in turn) {
      check(conversation, turn.expected);
      continue;
    }
    const { who, bytes } = turn;
    for (let at = 0; at < bytes.length; ) {
      const end = Math.min(bytes.length, at + (sizes[piece++ % sizes.length] ?? 1));
      const chunk = bytes.subarray(at, end);
      if (who === 'client') conversation.fromClient(chunk);
      else conversation.fromServer(chunk);
      at = end;
      if (at < bytes.length) assert.ok(!conversation.isAtBorder, 'at a border within an answer');
    }
    if (who === 'client') assert.ok(!conversation.isAtBorder, 'at a border after a question');
  }
  return conversation;
}

function check(conversation: Conversation, expected: Expected): void {
  if (expected.settled === true) conversation.settled({ isPeculiar: false, status: 2 });
  if (expected.fresh !== undefined) assert.equal(conversation.isFresh, expected.fresh);
  if (expected.border !== undefined) assert.equal(conversation.isAtBorder, expected.border);
  if (expected.followed !== undefined) assert.equal(conversation.isFollowed, expected.followed);
  if (expected.record === undefined) return;
  const { record } = conversation;
  if (expected.record === null) {
    assert.equal(record, null);
    return;
  }
  assert.equal(record?.login.database?.toString(), expected.record.database);
  assert.deepEqual(record?.settings, expected.record.settings);
}

suite('a recorded conversation', () => {
  for (const name of readdirSync(FOLDER)) {
    test(`${name}, as it came and byte by byte`, () => {
      const { turns } = load(name);
      replay(turns, [Number.MAX_SAFE_INTEGER]);
      replay(turns, [1]);
    });

    test(`${name}, cut anywhere (seed ${SEED})`, () => {
      const { turns } = load(name);
      const sizes = fc.array(fc.integer({ min: 1, max: 300 }), { minLength: 1, maxLength: 50 });
      fc.assert(
        fc.property(sizes, (all) => void replay(turns, all)),
        { seed: SEED, numRuns: 100 },
      );
    });

    test(`${name}: the client showed that it knows its password, and no other`, () => {
      const { turns, password } = load(name);
      const upToRecord = turns.findIndex((turn) => 'expected' in turn && turn.expected.record);
      const { record } = replay(turns.slice(0, upToRecord + 1), [1_000]);
      assert.ok(record !== null);
      assert.ok(knows(record, password));
      assert.ok(!knows(record, `${password}x`));
      assert.ok(!knows(record, ''));
    });
  }
});
