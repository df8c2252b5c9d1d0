/** What makes a session one that cannot be moved, packet by packet. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Conversation } from '../../src/protocol/conversation.ts';
import {
  CLIENT_MULTI_STATEMENTS,
  CLIENT_QUERY_ATTRIBUTES,
  COM,
  SERVER_STATUS_IN_TRANS,
} from '../../src/protocol/flags.ts';
import { packetOf } from '../../src/protocol/packet-reader.ts';

const AUTOCOMMIT = 0x02;
const MORE = 0x08;
const CHANGED = 0x40;
const OK = Buffer.from([0, 0, 0, AUTOCOMMIT, 0, 0, 0]);
const OK_CHANGED = Buffer.from([0, 0, 0, AUTOCOMMIT, CHANGED, 0, 0, 0, 3, 2, 1, 0x31]);
const ERROR = Buffer.from('\xff\x15\x04#28000No', 'latin1');

/** A session that has been set up. */
function aSession(more = 0): Conversation {
  const flags = (0x0088_8200 | more) >>> 0;
  const challenge = { plugin: '', nonce: Buffer.alloc(20) };
  return Conversation.resume({
    greeting: { ...challenge, version: '9.7.4', capabilities: flags },
    login: {
      ...{ capabilities: flags, preamble: Buffer.alloc(28), user: Buffer.from('app') },
      ...{ answer: Buffer.alloc(0), database: null, plugin: '', rest: Buffer.alloc(0) },
    },
    ...{ challenge, settings: [], isUntold: false },
  });
}

/** Read anew each time. */
const recordOf = (session: Conversation) => session.record;

function says(session: Conversation, command: number, text: string | Buffer): void {
  session.fromClient(packetOf(Buffer.concat([Buffer.from([command]), Buffer.from(text)]), 0));
}

function hears(session: Conversation, ...payloads: readonly Buffer[]): void {
  session.fromServer(Buffer.concat(payloads.map((payload, i) => packetOf(payload, i + 1))));
}

test('a setting is kept, and said once', () => {
  const session = aSession();
  for (const sql of ['SET autocommit=1', 'SET time_zone=SYSTEM', 'SET autocommit=1']) {
    says(session, COM.query, sql);
    hears(session, OK_CHANGED);
  }
  assert.deepEqual(recordOf(session)?.settings, ['SET time_zone=SYSTEM', 'SET autocommit=1']);
});

test('of two statements in one, the first changed the session and the second failed', () => {
  const session = aSession();
  says(session, COM.query, 'SET @a=1; nonsense');
  const more = Buffer.from(OK_CHANGED);
  more[3] = AUTOCOMMIT | MORE;
  hears(session, more, ERROR);
  assert.ok(session.isAtBorder);
  assert.equal(recordOf(session), null);
});

test('a change after an error may be about what failed', () => {
  const session = aSession();
  says(session, COM.query, 'SELECT f()');
  hears(session, ERROR);
  says(session, COM.query, 'SET autocommit=1');
  hears(session, OK_CHANGED);
  assert.equal(recordOf(session), null);
});

for (const sql of ['SET TRANSACTION READ ONLY', 'SET @@transaction_read_only=1'])
  test(`${sql} is not told, and counts until a transaction begins`, () => {
    const session = aSession();
    says(session, COM.query, sql);
    hears(session, ERROR);
    assert.notEqual(recordOf(session), null, 'it was refused');
    says(session, COM.query, sql);
    hears(session, OK);
    says(session, COM.query, 'DO 0');
    hears(session, OK);
    assert.equal(recordOf(session), null);
    says(session, COM.query, 'BEGIN');
    hears(session, Buffer.from([0, 0, 0, AUTOCOMMIT | SERVER_STATUS_IN_TRANS, 0, 0, 0]));
    says(session, COM.query, 'COMMIT');
    hears(session, OK);
    assert.notEqual(recordOf(session), null);
  });

test('the next transaction is made another one behind a comment, behind attributes and by a prepared statement too', () => {
  const changes = 'SET /* all */ TRANSACTION ISOLATION LEVEL SERIALIZABLE';
  const commented = aSession();
  says(commented, COM.query, `/* app */ ${changes}`);
  hears(commented, OK);
  assert.equal(recordOf(commented), null);

  const attributed = aSession(CLIENT_QUERY_ATTRIBUTES);
  // One attribute of type string, named "a", whose value ends where the text begins.
  const one = Buffer.from([1, 1, 0, 1, 0xfe, 0, 1, 0x61, 1, 0x78]);
  says(attributed, COM.query, Buffer.concat([one, Buffer.from(changes)]));
  hears(attributed, OK);
  assert.equal(recordOf(attributed), null);

  const prepared = aSession();
  const id = Buffer.from([7, 0, 0, 0]);
  says(prepared, COM.stmtPrepare, changes);
  hears(prepared, Buffer.from([0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]));
  says(prepared, COM.stmtExecute, Buffer.concat([id, Buffer.from([0, 1, 0, 0, 0])]));
  hears(prepared, OK);
  says(prepared, COM.stmtClose, id);
  assert.equal(recordOf(prepared), null);
});

test('a prepared statement that asks what the last one did is known by its number', () => {
  const session = aSession();
  says(session, COM.stmtPrepare, 'SELECT ROW_COUNT()');
  hears(session, Buffer.from([0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]));
  assert.ok(session.asksForLast(7) && !session.asksForLast(8));
});

test('a prepared statement counts until it is closed, whatever else is closed', () => {
  const session = aSession();
  says(session, COM.stmtPrepare, 'DO 0');
  hears(session, Buffer.from([0, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]));
  assert.equal(recordOf(session), null);
  says(session, COM.stmtClose, Buffer.from([9, 0, 0, 0]));
  assert.equal(recordOf(session), null);
  says(session, COM.stmtClose, Buffer.from([7, 0, 0, 0]));
  assert.notEqual(recordOf(session), null);
});

test('the next login asks for several statements in one, or not, as the client did last', () => {
  const session = aSession();
  const isAllowed = (): boolean =>
    ((recordOf(session)?.login.capabilities ?? 0) & CLIENT_MULTI_STATEMENTS) !== 0;
  const [on, off] = [Buffer.from([0, 0]), Buffer.from([1, 0])];
  const end = Buffer.from([0xfe, 0, 0, AUTOCOMMIT, 0]);
  says(session, COM.setOption, on);
  hears(session, ERROR);
  assert.ok(!isAllowed());
  says(session, COM.setOption, on);
  hears(session, end);
  assert.ok(isAllowed());
  says(session, COM.setOption, off);
  hears(session, end);
  assert.ok(!isAllowed());
});

test('a reset forgets everything, and the session is to be set up again', () => {
  const session = aSession();
  says(session, COM.query, 'SET @a=1');
  hears(session, OK_CHANGED);
  assert.equal(recordOf(session), null);
  says(session, COM.resetConnection, '');
  hears(session, OK);
  assert.ok(session.isFresh);
  session.settled({ isPeculiar: false, status: AUTOCOMMIT });
  assert.deepEqual(recordOf(session)?.settings, [
    'SET character_set_client=DEFAULT, character_set_results=DEFAULT, collation_connection=DEFAULT',
  ]);
});

test('a statement ahead of the answer to the one before ends what is known', () => {
  const session = aSession();
  says(session, COM.query, 'DO 0');
  says(session, COM.query, 'DO 0');
  hears(session, OK);
  assert.ok(!session.isFollowed && !session.isAtBorder);
});
