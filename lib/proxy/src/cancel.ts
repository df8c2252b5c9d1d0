/**
 * Routes a KILL to the intended session. Drivers cancel a query from a second connection, which may
 * reach another proxy or member. They use the session's alias: the random connection ID in the
 * proxy's greeting. The alias is stored in a user variable, so any proxy can find the session by
 * asking the members. mysqld still checks the privileges.
 */
import { connect } from 'node:net';
import { RELAY_PORT } from '@radondb/api/proxy';
import type { Backend } from './backend.ts';
import { type Holder, type Killer, type Located, targetOf } from './kill-target.ts';
import { query } from './protocol/commands.ts';
import { Refusal } from './protocol/refusal.ts';
import type { Kill } from './protocol/traits.ts';
import { quit, withDeadline } from './protocol/wire.ts';
import { logInAs, readerId, type Session } from './session.ts';
import { literal } from './session-settings.ts';
import type { SessionFinder } from './termination.ts';

const ER_NO_SUCH_THREAD = 1094;
const MESSAGE_CHARACTERS = 128;
const KILL_MS = 2_000;

/** Without aliases, an ID on the write port that cannot be read has the meaning that MySQL gives it. */
export function needsRedirect({ id }: Kill, session: Session): boolean {
  return id !== null || !isPlainWriter(session);
}

function isPlainWriter({ kind, terminated }: Session): boolean {
  return kind === 'primary' && terminated === undefined;
}

/**
 * @param members every member of the route, and how this client may reach it
 * @returns the statement that the killer's own server is to run instead
 */
export async function redirectKill(
  { scope, id }: Kill,
  killer: Pick<Killer, 'member' | 'role'> & {
    readonly session: Session;
    /** Whether a session that is on no server has had this ID. */
    readonly isMoving: (id: number) => boolean;
  },
  members: ReadonlyMap<string, Backend | null>,
  finder: SessionFinder,
): Promise<string> {
  if (id === null)
    return signalSql(
      ER_NO_SUCH_THREAD,
      'Through the proxy, KILL must be a single statement with a literal ID',
    );
  const { session, member, role } = killer;
  const { kind, listedOn } = session;
  const wasMoving = killer.isMoving(id);
  // Without aliases, a driver's cancel has a server's ID, and a silent replica must not block it.
  const asked = [...new Set([member, ...(isPlainWriter(session) ? [] : members.keys())])];
  const located = await locate(asked, async (it) => {
    const { sessions } = await finder.locate(it, id);
    if (kind === 'primary' || sessions.some(({ isAlias }) => isAlias)) return sessions;
    return await allHolders(finder, it, id, sessions, it === member ? session.ids.slice(-1) : []);
  });
  const { user } = session.conversation.handshake;
  const target = targetOf(id, { member, role, kind, user, listedOn }, located);
  const refuse = (why: string): string =>
    signalSql(ER_NO_SUCH_THREAD, `Cannot kill ID ${id} through the proxy: ${why}`);
  if (wasMoving || killer.isMoving(id)) return refuse('its session is moving; try again');
  if (typeof target === 'string') return refuse(target);
  const sql = `KILL ${scope} ${target.id}`;
  if (target.member === member) return sql;
  const backend = members.get(target.member);
  if (!backend) return refuse(`${target.member} is not reachable`);
  if (!session.encrypted) return refuse('it is on another member, and this session has no TLS');
  try {
    await runOn(backend, session, session.encrypted.password, sql);
    return 'DO 0';
  } catch (error) {
    if (error instanceof Refusal) return signalSql(error.errno, error.message);
    return refuse(`cannot log in to ${target.member}`);
  }
}

/** An alias is random, so its first match is final, and a silent member does not delay the KILL. */
function locate(
  members: readonly string[],
  holdersOn: (member: string) => Promise<readonly Holder[] | null>,
): Promise<Located> {
  const located = new Map<string, readonly Holder[] | null>();
  return new Promise((resolve) => {
    const ask = async (member: string): Promise<void> => {
      const holders = await holdersOn(member).catch(() => null);
      located.set(member, holders);
      if (holders?.some(({ isAlias }) => isAlias)) resolve(located);
    };
    void Promise.all(members.map(ask)).then(() => resolve(located));
  });
}

/**
 * Tells readers from writers, and adds a session whose IDs no proxy has recorded.
 * @param known IDs that exist. If the server does not show them, it could hide a holder too.
 */
async function allHolders(
  finder: SessionFinder,
  member: string,
  id: number,
  recorded: readonly Holder[],
  known: readonly number[],
): Promise<readonly Holder[] | null> {
  const [readers, present] = await Promise.all([
    recorded.length === 0 ? { sessions: [] } : finder.locate(member, readerId(id)),
    finder.inspect(member, [id, ...known]),
  ]);
  const has = (sessions: readonly { readonly id: number }[], wanted: number): boolean =>
    sessions.some((it) => it.id === wanted);
  if (!known.every((it) => has(present.sessions, it))) return null;
  const holders = recorded.map((it) => ({ ...it, isReader: has(readers.sessions, it.id) }));
  const isUnrecorded = has(present.sessions, id) && !has(recorded, id);
  return isUnrecorded ? [...holders, { id, user: null, isAlias: false }] : holders;
}

async function runOn(
  { host, port, from, isRelayed }: Backend,
  session: Session,
  password: Buffer,
  sql: string,
): Promise<void> {
  const source = from === undefined ? {} : { localAddress: from };
  const plain = connect({ host, port: isRelayed ? RELAY_PORT : port, noDelay: true, ...source });
  await withDeadline(plain, KILL_MS, async () => {
    const { socket } = await logInAs(plain, session, password, false);
    await query(socket, sql, session.conversation.handshake.capabilities);
    quit(socket);
  });
}

function signalSql(errno: number, message: string): string {
  const text = literal(message.slice(0, MESSAGE_CHARACTERS));
  return `SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=${errno},MESSAGE_TEXT=${text}`;
}
