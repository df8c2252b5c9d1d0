/** Chooses the next server of a session that has left its own, and continues the session there. */
import { type Backend, backendKey, type ProxyKind } from './backend.ts';
import type { KnownAccounts, LoginPrimer } from './known-accounts.ts';
import { LoginTrials } from './move-logins.ts';
import type { ProxyOptions } from './options.ts';
import { UnmovableError } from './protocol/obstacle.ts';
import { ERRORS, Refusal } from './protocol/refusal.ts';
import { type LoggedIn, PasswordWantedError } from './protocol/server-login.ts';
import { logInAs, requireCompatible, type Session } from './session.ts';
import type { SessionState } from './session-capture.ts';
import { catchesUp, restore } from './session-restore.ts';
import type { Connected } from './transfer.ts';

/** The error codes for the connection limits of the server and of an account. */
const CROWDED = [ERRORS.tooManyConnections.errno, 1203, 1226];

export class Move {
  readonly #session: Session;
  readonly #state: SessionState;
  readonly #options: ProxyOptions;
  readonly #primer: LoginPrimer | null;
  /** The replicas that were full, older or behind. */
  readonly #unsuitable = new Set<string>();

  constructor(
    session: Session,
    state: SessionState,
    options: ProxyOptions,
    primer: LoginPrimer | null,
  ) {
    this.#session = session;
    this.#state = state;
    this.#options = options;
    this.#primer = primer;
  }

  /** A session of the read port tries each replica, and then the primary. */
  choose(
    tried: ReadonlySet<string>,
    best: (tried: ReadonlySet<string>, kind: ProxyKind) => Backend | null,
  ): Backend | null {
    const backend = best(new Set([...tried, ...this.#unsuitable]), this.#options.kind);
    const isStandby = this.#options.routes.current().activeSite !== undefined;
    if (backend === null || isStandby || !this.#unsuitable.has(backendKey(backend))) return backend;
    return best(tried, 'primary') ?? backend;
  }

  async enter(to: Connected): Promise<LoggedIn> {
    const isReplica = to.backend.role === 'replica';
    try {
      const loggedIn = await this.#logIn(to);
      requireCompatible(this.#session, loggedIn);
      if (isReplica && !(await catchesUp(loggedIn, this.#session, this.#state)))
        throw new Error(`${to.backend.member} lacks rows that the session may have read`);
      await restore(loggedIn, this.#session, this.#state);
      return loggedIn;
    } catch (error) {
      if (isReplica) this.#unsuitable.add(backendKey(to.backend));
      else this.#unsuitable.clear();
      // A move waits for a free connection, where a new login fails at once.
      const isCrowded = error instanceof Refusal && CROWDED.includes(error.errno);
      const isOlder = error instanceof UnmovableError && error.obstacle === 'ServerDiffers';
      throw isCrowded || (isOlder && isReplica) ? new Error(error.message) : error;
    }
  }

  async #logIn(to: Connected): Promise<LoggedIn> {
    const session = this.#session;
    const { handshake } = session.conversation;
    const user = handshake.user ?? '';
    const known = await passwordFor(session, this.#options.accounts);
    if (known === null) throw new UnmovableError('Password');
    // The session's password is erased if its client disconnects, which would fail the login.
    const password = Buffer.from(known);
    const { epoch, from, isRelayed } = to.backend;
    const login = JSON.stringify([
      backendKey(to.backend),
      epoch,
      from,
      isRelayed,
      user,
      session.encrypted?.version,
    ]);
    const isFirstSchema = handshake.login?.database?.toString() === this.#state.context.schema;
    try {
      return await LoginTrials.of(this.#options.routes).run(login, password, () =>
        logInAs(to.socket, session, password, isFirstSchema),
      );
    } catch (error) {
      if (error instanceof PasswordWantedError)
        await this.#primer?.prime(to.backend, { user, password: String(password) });
      throw error;
    } finally {
      password.fill(0);
    }
  }
}

/** The password with which the session can log in again, if the proxy knows it. */
export async function passwordFor(
  { conversation: { handshake }, encrypted }: Session,
  accounts: KnownAccounts | undefined,
): Promise<Buffer | string | null> {
  if (handshake.isOtherUser || handshake.user === null) return null;
  if (encrypted !== undefined) return encrypted.password;
  const password = await accounts?.passwordOf(handshake.user);
  return password && handshake.proves(password) ? password : null;
}
