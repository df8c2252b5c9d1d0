/** What the proxy says to a server so that a client's session can end there and begin anew elsewhere. */

import type { Conversation, SessionRecord } from './protocol/conversation.ts';
import { SERVER_STATUS_IN_TRANS } from './protocol/flags.ts';
import {
  answerTo,
  CACHING_SHA2,
  type Greeting,
  readGreeting,
  readSwitch,
  writeLogin,
} from './protocol/login.ts';
import { type Answer, ServerRefusedError, type ServerTalk } from './server-talk.ts';
import { PROXIED } from './session-sql.ts';

/** A session that can go on on another server. */
export interface MovableSession extends SessionRecord {
  /** What LAST_INSERT_ID() says, in decimal. */
  readonly lastInsertId: string;
  /** What statements mean in it: active roles, and settings that a server may have other defaults for. */
  readonly manner: string;
}

/** The server wants the password itself, having seen this account's only hashed: it is asked for on an encrypted connection. */
export class PasswordWantedError extends Error {
  override readonly name = 'PasswordWantedError';
}

/** A session like the old one cannot be had on that server. */
export class SessionDiffersError extends Error {
  override readonly name = 'SessionDiffersError';
}

const MANNER = `CONCAT_WS('|', CURRENT_ROLE(), @@time_zone, TIMEDIFF(NOW(), UTC_TIMESTAMP()), @@sql_mode, @@autocommit, @@transaction_isolation, @@transaction_read_only,
  @@character_set_client, @@character_set_results, @@collation_connection, @@default_storage_engine)`;
const TRACK = 'session_track_state_change=ON';

/**
 * What no packet tells: user variables that a SELECT assigned (one is the mark), locks of any kind (those of this query on performance_schema
 * show that locks are recorded), whether changes were told at all, active roles.
 */
const WHAT_IS_HELD = `SELECT CONCAT_WS(',', LAST_INSERT_ID(), @@SESSION.session_track_state_change,
  (SELECT COUNT(*) FROM performance_schema.user_variables_by_thread WHERE THREAD_ID = PS_CURRENT_THREAD_ID()),
  (SELECT CONCAT(MAX(OBJECT_SCHEMA <=> 'performance_schema'), ',', MIN(OBJECT_SCHEMA <=> 'performance_schema'))
    FROM performance_schema.metadata_locks WHERE OWNER_THREAD_ID = PS_CURRENT_THREAD_ID()),
  ${MANNER})`;
/**
 * A temporary table that was made from a SELECT is no change that the server tells, and has no lock. Only SHOW has this counter, and the last row's name is
 * what is read: the first one is always there.
 */
const MADE_TABLES = 'Com_create_table';
const WHETHER_TABLES_WERE_MADE = `SHOW SESSION STATUS WHERE Variable_name = 'Aborted_clients' OR (Variable_name = '${MADE_TABLES}' AND Value <> 0)`;
const NOTHING_HELD = /^(\d+),1,1,1,1,(.+)$/s;

const ACCEPTED = 0x03;
const PASSWORD_WANTED = 0x04;

/** A session that has just begun: from here on the server tells of changes. */
export async function setUp(talk: ServerTalk, conversation: Conversation): Promise<void> {
  const sql = `SET @${PROXIED}=1, ${TRACK}`;
  const answer = await unlessRefused(talk.ask(sql, conversation.capabilities));
  // An account whose password has expired may say nothing but what changes it: it goes on, and does not move.
  conversation.settled({ isPeculiar: answer === null, status: answer?.status ?? 0 });
}

/** Null: the server refused, and the connection is as it was. */
async function unlessRefused(asked: Promise<Answer>): Promise<Answer | null> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof ServerRefusedError) return null;
    throw error;
  }
}

/** Whether a session is at a border and what it would take along. Null: it has something that cannot be. */
export async function look(
  talk: ServerTalk,
  conversation: Conversation,
): Promise<'in-transaction' | MovableSession | null> {
  const { capabilities } = conversation;
  // An OK tells every change that no OK has told before, and whether an error left a transaction open.
  const answer = await unlessRefused(talk.ask('DO 0', capabilities));
  if (answer === null) return null;
  const { status, change } = answer;
  const isPeculiar = change !== null && (change.state || change.schema !== null);
  conversation.settled({ isPeculiar, status });
  if ((status & SERVER_STATUS_IN_TRANS) !== 0) return 'in-transaction';
  const { record } = conversation;
  if (record === null) return null;
  if (conversation.mayHaveMadeTables) {
    const made = await unlessRefused(talk.ask(WHETHER_TABLES_WERE_MADE, capabilities));
    if (made === null || made.text === MADE_TABLES) return null;
  }
  // Refused: the account may not read performance_schema.
  const told = await unlessRefused(talk.ask(WHAT_IS_HELD, capabilities));
  const held = NOTHING_HELD.exec(told?.text ?? '');
  return held === null ? null : { ...record, lastInsertId: held[1] ?? '0', manner: held[2] ?? '' };
}

/** Whether this client showed, at its login, that it knows this password. */
export function knows(session: SessionRecord, password: string): boolean {
  const { login, challenge } = session;
  return (
    password !== '' &&
    login.plugin === CACHING_SHA2 &&
    login.answer.equals(answerTo(challenge.nonce, password))
  );
}

/** Logs in as the client did, and makes the session what it was. @throws PasswordWantedError, SessionDiffersError, ServerRefusedError */
export async function signIn(
  talk: ServerTalk,
  session: MovableSession,
  password: string,
): Promise<void> {
  const greeting = readGreeting((await talk.next()).payload);
  mustBeLike(greeting, session);
  const answer = answerTo(greeting.nonce, password);
  talk.send(writeLogin({ ...session.login, answer, plugin: CACHING_SHA2 }), 1);
  for (;;) {
    const { payload, sequence } = await talk.next();
    if (payload[0] === 0x00) break;
    if (payload[0] === 0xfe) {
      const { plugin, nonce } = readSwitch(payload);
      if (plugin !== CACHING_SHA2)
        throw new SessionDiffersError(`the new primary requires ${plugin}`);
      talk.send(answerTo(nonce, password), sequence + 1);
    } else if (payload[1] === PASSWORD_WANTED) {
      throw new PasswordWantedError('the new primary has not cached the password of this account');
    } else if (payload[1] !== ACCEPTED) {
      throw new SessionDiffersError('unexpected authentication packet from the new primary');
    }
  }
  const capabilities = (greeting.capabilities & session.login.capabilities) >>> 0;
  const own = `SET @${PROXIED}=1, last_insert_id=${session.lastInsertId}, ${TRACK}`;
  const statements = [...session.settings, own, `SELECT ${MANNER}`];
  const answers = await talk.askAll(statements, capabilities);
  // Those of a new session are the account's default; SET ROLE is no change that the server tells, and outlives a reset.
  if (answers.at(-1)?.text !== session.manner)
    throw new SessionDiffersError('the active roles or session defaults differ on the new primary');
}

/** The client was told another greeting, and goes by it. */
function mustBeLike(greeting: Greeting, { greeting: told, login }: SessionRecord): void {
  const [now, before] = [greeting, told].map((it) => (it.capabilities & login.capabilities) >>> 0);
  if (now !== before)
    throw new SessionDiffersError('the new primary has different capability flags');
  if (series(greeting.version) !== series(told.version))
    throw new SessionDiffersError(
      `the server version changed from ${told.version} to ${greeting.version}`,
    );
}

function series(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}
