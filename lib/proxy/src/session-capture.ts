/** Reads the state of a session that is about to leave its server (P3). */
import type { Socket } from 'node:net';
import type { InspectSessionsAnswer } from '@radondb/api/agent-protocol';
import { type Answer, exchange, succeeded } from './protocol/commands.ts';
import type { Conversation } from './protocol/conversation.ts';
import { OBSTACLES, type Obstacle, UnmovableError } from './protocol/obstacle.ts';
import { type ContextValues, contextOf, type Statement } from './protocol/statements.ts';
import { type Session, TRACKED } from './session.ts';
import {
  assignmentSql,
  copiedOf,
  readSettings,
  type Settings,
  settingsSql,
  textOf,
  VERIFIED,
} from './session-settings.ts';
import { inspectSessionsSql } from './session-sql.ts';
import {
  quotedVariables,
  sqlBytes,
  userAssignments,
  userVariablesSql,
} from './session-variables.ts';

export interface SessionState {
  readonly variables: readonly string[];
  readonly settings: Settings;
  readonly context: ContextValues;
  readonly statements: readonly (readonly [ContextValues, readonly Statement[]])[];
  /** The statements that recreate its user variables. */
  readonly userVariables: readonly string[];
  /** The SET TRANSACTION statements that no transaction has used yet. */
  readonly nextTransaction: readonly string[];
}

/** Asks the server's agent about one connection. */
export type Inspect = (id: number) => Promise<InspectSessionsAnswer>;

const ER_TABLE_NOT_LOCKED = 1100;
const TRACKER = 'session_track_transaction_info';
/** Its answer reports the characteristics of the next transaction. */
const FOR_READING = `SET sql_select_limit=9,sql_big_selects=1,character_set_results=NULL,${TRACKER}=CHARACTERISTICS`;
const ALTERED = ['sql_select_limit', 'sql_big_selects', 'character_set_results', TRACKER];
/** Only SHOW has these counters. They include the statements of routines and triggers. */
const COUNTERS = `SHOW SESSION STATUS WHERE Variable_name IN
  ('Com_create_table','Com_prepare_sql','Com_dealloc_sql','Bytes_received')`;

/**
 * The session cannot move, and cannot stay either, because the attempt has changed its settings.
 */
export class AlteredSessionError extends UnmovableError {}

/**
 * The session can be used on this server afterwards only if this throws an error other than
 * AlteredSessionError.
 * @param inspect null to ask in the session itself, which needs a grant on performance_schema
 * @throws UnmovableError, Refusal, or the error of a connection
 */
export async function capture(
  server: Socket,
  { conversation, ids }: Session,
  inspect: Inspect | null,
  freeVariableBytes: () => number,
): Promise<SessionState> {
  const { capabilities } = conversation.handshake;
  const id = ids.at(-1) ?? 0;
  const seen = await (inspect?.(id) ?? inspectItself(server, id, capabilities));
  const own = userVariablesIn(seen, id);
  const variables = copiedOf(seen.variables);
  const names = [...variables, ...VERIFIED, 'executed', 'timestamp'];
  const ownSql = own.length === 0 ? [] : [userVariablesSql(own)];
  const commands = [
    settingsSql(names),
    FOR_READING,
    settingsSql(['timestamp']),
    ...ownSql,
    COUNTERS,
  ];
  const [values, tracked, later, ...rest] = await exchange(server, commands, capabilities);
  try {
    requireNoObjects(conversation, succeeded(rest.at(-1)), server.bytesWritten);
    const settings = settingsIn(values, names);
    // The time stands still only after SET timestamp.
    if (settingsIn(later, ['timestamp']).get('timestamp') === settings.get('timestamp'))
      variables.push('timestamp');

    if (conversation.statements.size > 0 && !isTracked(settings))
      throw new UnmovableError('PreparedStatement', 'session tracking is off');
    const context = contextOf((name) => textOf(settings, name));
    const userVariables = own.length === 0 ? [] : userAssignments(own, succeeded(rest[0]));
    if (sqlBytes(userVariables) > freeVariableBytes()) throw new UnmovableError('StateTooLarge');
    return {
      variables,
      settings,
      context,
      statements: conversation.statements.byContext(context),
      userVariables,
      nextTransaction: nextTransactionIn(succeeded(tracked), settings),
    };
  } catch (error) {
    await revertSettings(server, values, names, capabilities).catch((cause: Error) => {
      throw new AlteredSessionError('Unobservable', cause.message);
    });
    throw error;
  }
}

/** @throws UnmovableError if the session holds anything else */
function userVariablesIn({ sessions }: InspectSessionsAnswer, id: number): string[] {
  const entries = sessions.filter((it) => it.id === id);
  if (entries.length === 0) throw new UnmovableError('Unobservable');
  return entries.flatMap(({ holds, names }) => {
    if (holds === null) return [];
    if (holds === 'UserVariable') return quotedVariables(names);
    throw new UnmovableError(holds in OBSTACLES ? (holds as Obstacle) : 'Unobservable');
  });
}

function nextTransactionIn({ change }: Answer, settings: Settings): string[] {
  if (textOf(settings, TRACKER) === 'OFF')
    throw new UnmovableError('Unobservable', `${TRACKER} is off`);
  return change?.get('characteristics')?.match(/SET TRANSACTION [A-Z ]+/g) ?? [];
}

/** Reverts FOR_READING. */
async function revertSettings(
  server: Socket,
  values: Answer | undefined,
  names: readonly string[],
  capabilities: number,
): Promise<void> {
  const settings = settingsIn(values, names);
  const commands = ALTERED.map((name) => assignmentSql(settings, name));
  for (const answer of await exchange(server, commands, capabilities)) succeeded(answer);
}

async function inspectItself(
  server: Socket,
  id: number,
  capabilities: number,
): Promise<InspectSessionsAnswer> {
  const [answer] = await exchange(server, [inspectSessionsSql([id])], capabilities);
  if (answer?.error?.errno === ER_TABLE_NOT_LOCKED) throw new UnmovableError('Lock');
  return JSON.parse(String(succeeded(answer).rows[0]?.[0])) as InspectSessionsAnswer;
}

export function settingsIn(answer: Answer | undefined, names: readonly string[]): Settings {
  return readSettings(names, String(succeeded(answer).rows[0]?.[0]));
}

/**
 * Throws if the session may have a temporary table or a statement from PREPARE. MySQL does not list
 * a session's temporary tables, so every CREATE TABLE that the proxy cannot account for counts as
 * one.
 */
function requireNoObjects({ sent }: Conversation, { rows }: Answer, bytesWritten: number): void {
  const count = (name: string): number => {
    const row = rows.find(([it]) => String(it) === name);
    if (row === undefined) throw new UnmovableError('Unobservable');
    return Number(String(row[1]));
  };
  // FLUSH STATUS resets the counters of all sessions, including the bytes that they have received.
  const wereFlushed = count('Bytes_received') < bytesWritten - (sent.fromByte ?? 0);
  const explained = wereFlushed ? 0 : sent.explainedTables;
  if (count('Com_create_table') > explained || (wereFlushed && sent.mayMakeTemporaryTable))
    throw new UnmovableError('TemporaryTable');
  if (count('Com_prepare_sql') > count('Com_dealloc_sql'))
    throw new UnmovableError('SqlPreparedStatement');
}

function isTracked(settings: Settings): boolean {
  const list = textOf(settings, 'session_track_system_variables').split(',');
  const hasAll = list.includes('*') || TRACKED.every((name) => list.includes(name));
  return hasAll && settings.get('session_track_schema') === '1';
}
