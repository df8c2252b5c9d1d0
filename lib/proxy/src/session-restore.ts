/** Gives a new connection the state of a session that has left its server (P3). */
import type { Socket } from 'node:net';
import { type Answer, exchange, query, succeeded } from './protocol/commands.ts';
import { COM } from './protocol/flags.ts';
import { UnmovableError } from './protocol/obstacle.ts';
import { ERRORS, type Refusal, TEMPORARY_ERRORS } from './protocol/refusal.ts';
import type { LoggedIn } from './protocol/server-login.ts';
import {
  CONTEXT,
  CONTEXT_VARIABLES,
  type ContextValues,
  contextOf,
  type Statement,
} from './protocol/statements.ts';
import { idsAfterMove, markSql, type Session } from './session.ts';
import { type SessionState, settingsIn } from './session-capture.ts';
import {
  assignmentSql,
  differing,
  literal,
  type Settings,
  settingsSql,
  textOf,
  VERIFIED,
} from './session-settings.ts';

interface Step {
  readonly command: string | Buffer;
  readonly statement?: Statement;
  readonly isAssignment?: true;
}

/**
 * The errors for a privileged or read-only variable. The client cannot have set it either, so its
 * old value was a server default.
 */
const NOT_ASSIGNABLE = [1227, 1238, 1621];
/** These would make the preparation of a statement fail. */
const ASSIGNED_LAST = ['transaction_read_only', 'sql_safe_updates'];
const IN_UTF8 = 'SET character_set_client=utf8mb4';
const ALL_VARIABLES = 'SELECT VARIABLE_NAME FROM performance_schema.session_variables LIMIT 9999';
const CATCH_UP_SECONDS = 1;

/** It can be repeated on another connection. @throws UnmovableError, or an error that may pass */
export async function restore(
  { socket, greeting }: LoggedIn,
  session: Session,
  state: SessionState,
): Promise<void> {
  const { conversation } = session;
  const { capabilities } = conversation.handshake;
  const ids = idsAfterMove(session, greeting.connectionId);
  const fromByte = socket.bytesWritten;
  const steps: Step[] = [
    { command: markSql(session, ids) },
    ...state.userVariables.map((command) => ({ command })),
    ...stepsFor(state, await defaultsOf(socket, state.variables, capabilities)),
    ...state.nextTransaction.map((command) => ({ command })),
    { command: settingsSql(VERIFIED) },
  ];
  const commands = steps.map(({ command }) => command);
  const answers = await exchange(socket, commands, capabilities);
  const prepared = preparedIn(steps, answers);
  const [different] = differing(VERIFIED, state.settings, settingsIn(answers.at(-1), VERIFIED));
  if (different !== undefined) throw new UnmovableError('Settings', `different ${different}`);
  session.ids = ids;
  conversation.begin();
  conversation.sent.fromByte = fromByte;
  conversation.isFoundRowsUnknown = true;
  conversation.statements.moved(prepared);
  conversation.settled({ status: succeeded(answers.at(-1)).status, change: null });
}

/**
 * Prepares a statement at its first use after a move, in the context of its first preparation.
 * @returns the server's error, which the execution would have got too
 * @throws UnmovableError if the session cannot continue
 */
export async function prepareAgain(
  server: Socket,
  { conversation }: Session,
  statement: Statement,
): Promise<Refusal | null> {
  const { capabilities } = conversation.handshake;
  let steps = [prepareStep(statement)];
  if (!conversation.statements.isInContext(statement)) {
    const [answer] = await exchange(server, [settingsSql(CONTEXT)], capabilities);
    conversation.isFoundRowsUnknown = true;
    const settings = settingsIn(answer, CONTEXT);
    const present = contextOf((name) => textOf(settings, name));
    const first = contextOf((name) => statement.context[name].value ?? '');
    if (present.schema === '' && first.schema !== '') throw new UnmovableError('PreparedStatement');
    steps = [...contextSteps(first), ...steps, ...contextSteps(present)];
  }
  const answers = await exchange(
    server,
    steps.map(({ command }) => command),
    capabilities,
  );
  const [prepared] = answers.splice(
    steps.findIndex((it) => it.statement === statement),
    1,
  );
  const failure = answers.find(({ error }) => error !== null)?.error;
  if (failure || !prepared) throw new UnmovableError('PreparedStatement', failure?.message);
  if (prepared.error === null) statement.serverId = prepared.statement;
  return prepared.error;
}

/** Whether a replica has everything that the session may have read, or gets it within a second. */
export async function catchesUp(
  { socket }: LoggedIn,
  { conversation }: Session,
  { settings }: SessionState,
): Promise<boolean> {
  const gtids = literal(textOf(settings, 'executed'));
  const sql = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${gtids},${CATCH_UP_SECONDS}) AS late LIMIT 1`;
  const [answer] = await exchange(socket, [sql], conversation.handshake.capabilities);
  return String(answer?.rows[0]?.[0]) === '0';
}

/** A newer server may have removed variables. These are left out. */
async function defaultsOf(
  socket: Socket,
  variables: readonly string[],
  capabilities: number,
): Promise<Settings> {
  const names = [...variables, 'roles'];
  const [answer] = await exchange(socket, [settingsSql(names)], capabilities);
  if (answer?.error?.errno !== ERRORS.unknownVariable.errno) return settingsIn(answer, names);
  const known = new Set((await query(socket, ALL_VARIABLES, capabilities)).map(String));
  const remaining = variables.filter((name) => known.has(name));
  if (remaining.length === variables.length) throw answer.error;
  return await defaultsOf(socket, remaining, capabilities);
}

function stepsFor(
  { variables, settings, context, statements }: SessionState,
  found: Settings,
): Step[] {
  const own = variables.filter((name) => found.has(name) && !(name in context));
  const assign = (isLast: boolean): Step[] =>
    differing(own, settings, found)
      .filter((name) => ASSIGNED_LAST.includes(name) === isLast)
      .map((name) => ({ command: assignmentSql(settings, name), isAssignment: true }));
  // The server has quoted the names, with backticks or double quotes.
  const roles = [
    { command: `${IN_UTF8},sql_mode='ANSI_QUOTES'` },
    { command: `SET ROLE ${textOf(settings, 'roles')}` },
  ];
  let entered = '';
  const enter = (values: ContextValues): Step[] => {
    const before = entered;
    entered = JSON.stringify(values);
    return entered === before ? [] : contextSteps(values);
  };
  return [
    ...(settings.get('roles') === found.get('roles') ? [] : roles),
    ...assign(false),
    ...statements.flatMap(([values, group]) => {
      const early = group.filter((it) => !canBePreparedLater(it, values));
      return early.length === 0 ? [] : [...enter(values), ...early.map(prepareStep)];
    }),
    ...enter(context),
    ...assign(true),
  ];
}

/** Preparing can clear the diagnostics, and a session cannot return to having no schema. */
function canBePreparedLater({ traits, text }: Statement, { schema }: ContextValues): boolean {
  return traits.asksForLast !== true && (schema !== '' || !/database|schema/i.test(text ?? ''));
}

function contextSteps(values: ContextValues): Step[] {
  const use = Buffer.concat([Buffer.from([COM.initDb]), Buffer.from(values.schema)]);
  const assignments = CONTEXT_VARIABLES.map((name) => `${name}=${literal(values[name])}`);
  return [
    ...(values.schema === '' ? [] : [{ command: IN_UTF8 }, { command: use }]),
    { command: `SET ${assignments.join()}` },
  ];
}

function prepareStep(statement: Statement): Step {
  const payload = String.fromCharCode(COM.stmtPrepare) + statement.text;
  return { command: Buffer.from(payload, 'latin1'), statement };
}

/** A statement that cannot be prepared is tried again when the client uses it. */
function preparedIn(steps: readonly Step[], answers: readonly Answer[]): Map<Statement, number> {
  const ids = new Map<Statement, number>();
  for (const [at, { error, statement: id }] of answers.entries()) {
    const { statement, isAssignment } = steps[at] ?? {};
    if (error === null && statement !== undefined) ids.set(statement, id);
    if (error === null || (isAssignment && NOT_ASSIGNABLE.includes(error.errno))) continue;
    if (TEMPORARY_ERRORS.includes(error.errno)) throw error;
    if (statement === undefined) throw new UnmovableError('Settings', error.message);
  }
  return ids;
}
