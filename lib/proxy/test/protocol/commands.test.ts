/** How commands and their answers change what is known of a session. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Conversation } from '../../src/protocol/conversation.ts';
import { CLIENT_MULTI_STATEMENTS, CLIENT_QUERY_ATTRIBUTES, COM } from '../../src/protocol/flags.ts';
import { UnmovableError } from '../../src/protocol/obstacle.ts';
import { packetOf } from '../../src/protocol/packet-reader.ts';
import { basicLogin } from '../../src/protocol/server-login.ts';
import { SESSION_BYTES } from '../../src/protocol/statements.ts';
import { TextPool } from '../../src/protocol/text-pool.ts';

const RUNS = { seed: Number(process.env['RADONDB_TEST_SEED'] ?? 1), numRuns: 300 };
const OK = Buffer.from([0, 0, 0, 2, 0, 0, 0]);
const ERROR = Buffer.from('\xff\x15\x04#28000No', 'latin1');
const CONTEXT = { schema: 's', sql_mode: '', character_set_client: 'a', collation_connection: 'b' };

function aSession(more = 0, budget = undefined) {
  const capabilities = 0x0088_8200 | more;
  const session = new Conversation(budget);
  session.handshake.greeting = { capabilities };
  session.handshake.requested({ ...basicLogin('app'), capabilities });
  session.loggedIn(OK);
  return session;
}

const int4 = (n) => Buffer.from(Uint32Array.of(n).buffer);
const preparedAs = (id) => Buffer.from([0, ...int4(id), 0, 0, 0, 0, 0, 0, 0]);
const execution = (id) => [...int4(id), 0, 1, 0, 0, 0];

/** Returns what the server is sent. */
function says(session, command, text, ...answers) {
  const sent = session.fromClient(
    packetOf(Buffer.concat([Buffer.of(command), Buffer.from(text)]), 0),
  );
  for (const [i, payload] of answers.entries()) session.fromServer(packetOf(payload, i + 1));
  return sent;
}

test('the text of a query is found behind its attributes', () => {
  // A string "x" named "a", a NULL named "b" and a short integer named "c".
  const attributes = [3, 1, 2, 1, 0xfe, 0, 1, 0x61, 3, 0, 1, 0x62, 2, 0, 1, 0x63, 1, 0x78, 5, 0];
  const packet = packetOf(Buffer.from([COM.query, ...attributes, ...Buffer.from('KILL 7')]), 0);
  assert.equal(aSession(CLIENT_QUERY_ATTRIBUTES).traitsOf(packet).kill?.id, 7);
});

test('parameter data keeps a session from moving until it is used', () => {
  const session = aSession();
  says(session, COM.stmtPrepare, 'DO 0', preparedAs(1));
  says(session, COM.stmtSendLongData, [...int4(1), 0, 0, 0x61]);
  assert.equal(session.unfinished, 'Cursor');
  says(session, COM.stmtExecute, execution(1), OK);
  assert.equal(session.unfinished, null);
});

test('the next login allows several statements in one as the client chose last', () => {
  const session = aSession();
  const end = Buffer.from([0xfe, 0, 0, 2, 0]);
  for (const [option, answer, isAllowed] of [
    [0, ERROR, false],
    [0, end, true],
    [1, end, false],
  ]) {
    says(session, COM.setOption, [option, 0], answer);
    assert.equal((session.handshake.capabilities & CLIENT_MULTI_STATEMENTS) !== 0, isAllowed);
  }
});

test('a command waits for the answer to the one before it', () => {
  const session = aSession();
  const packet = says(session, COM.query, 'DO 0');
  assert.ok(!session.accepts(packet));
  session.fromServer(packetOf(OK, 1));
  assert.ok(session.accepts(packet));
});

test('a statement whose collation was never reported does not move after another SET NAMES', () => {
  const session = aSession();
  const setNames = () => session.statements.follow(new Map([['character_set_connection', 'a']]));
  setNames();
  says(session, COM.stmtPrepare, 'DO 0', preparedAs(1));
  setNames();
  assert.throws(() => session.statements.byContext(CONTEXT), { obstacle: 'PreparedStatement' });
});

test('the recorded text is bounded for one session and for all, and is given back', () => {
  const text = 'x'.repeat(SESSION_BYTES / 32);
  for (const [bytes, fitting] of [
    [2 * SESSION_BYTES, 32],
    [text.length, 1],
  ]) {
    const budget = new TextPool(bytes);
    const session = aSession(0, budget);
    for (let id = 1; id <= fitting + 1; id += 1)
      says(session, COM.stmtPrepare, String(id).padEnd(text.length), preparedAs(id));
    assert.throws(() => session.statements.byContext(CONTEXT), { obstacle: 'StateTooLarge' });
    says(session, COM.stmtClose, int4(fitting + 1));
    assert.equal(session.statements.byContext(CONTEXT)[0][1].length, fitting);
    says(session, COM.resetConnection, '', OK);
    assert.deepEqual([budget.free, session.isFresh], [bytes, true]);
  }
});

test('sessions share the text of a statement until the last one closes it', () => {
  const texts = new TextPool(4);
  const sessions = [aSession(0, texts), aSession(0, texts)];
  for (const session of sessions) says(session, COM.stmtPrepare, 'DO 1', preparedAs(1));
  for (const session of sessions) {
    assert.deepEqual(
      [session.statements.byContext(CONTEXT)[0][1][0].text, texts.free],
      ['DO 1', 0],
    );
    says(session, COM.stmtClose, int4(1));
  }
  assert.equal(texts.free, 4);
});

test('an ID names the same statement after any moves, and a closed one names none', async () => {
  const step = fc.tuple(fc.constantFrom('prepare', 'close', 'move'), fc.nat(15));
  const check = (steps) => {
    const session = aSession();
    const known = new Map();
    let server = [undefined];
    const actions = {
      prepare(cut) {
        const text = `DO ${known.size}`;
        says(session, COM.stmtPrepare, text);
        const answer = packetOf(preparedAs(server.push(text) - 1), 1);
        const told = [answer.subarray(0, cut), answer.subarray(cut)].map((it) =>
          session.fromServer(it),
        );
        const id = Buffer.concat(told).readUInt32LE(5);
        assert.ok(!known.has(id));
        known.set(id, text);
      },
      close(n) {
        const id = [...known.keys()][n % known.size] ?? 0;
        server[says(session, COM.stmtClose, int4(id)).readUInt32LE(5)] = undefined;
        known.set(id, undefined);
      },
      move() {
        server = [undefined];
        const all = session.statements.byContext(CONTEXT).flatMap(([, group]) => group);
        session.statements.moved(new Map(all.map((it) => [it, server.push(it.text) - 1])));
      },
    };
    for (const [action, n] of steps) {
      actions[action](n);
      for (const [id, text] of known)
        assert.equal(
          server[says(session, COM.stmtExecute, execution(id), OK).readUInt32LE(5)],
          text,
        );
    }
  };
  await fc.assert(fc.property(fc.array(step, { maxLength: 30, size: 'max' }), check), RUNS);
});

test('arbitrary packets throw nothing unexpected, and pass unchanged before a move', async () => {
  const bytes = fc.array(fc.oneof(fc.constantFrom(0, 0, 1, 0xfb, 0xfe, 0xff), fc.nat(255)), {
    maxLength: 24,
  });
  const packet = fc.tuple(fc.option(fc.constantFrom(...Object.values(COM)), { freq: 2 }), bytes);
  const check = (packets, more) => {
    const session = aSession(more);
    for (const [command, payload] of packets) {
      const sent = packetOf(Buffer.from(command === null ? payload : [command, ...payload]), 0);
      const copy = Buffer.from(sent);
      assert.deepEqual(
        command === null ? session.fromServer(copy) : session.fromClient(copy),
        sent,
      );
    }
  };
  await fc.assert(
    fc.property(fc.array(packet), fc.constantFrom(0, CLIENT_QUERY_ATTRIBUTES), check),
    RUNS,
  );
});

test('a statement that the new server lacks can be closed, but not executed', () => {
  const session = aSession();
  says(session, COM.stmtPrepare, 'DO 0', preparedAs(1));
  session.statements.moved(new Map());
  assert.throws(() => says(session, COM.stmtExecute, execution(1)), UnmovableError);
  assert.equal(says(session, COM.stmtClose, int4(1)).readUInt32LE(5), 0);
});
