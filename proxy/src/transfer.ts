/** A client whose session left its server at a border: it gets a like one on the next primary, and notices only that a statement took longer. */
import type { Socket } from 'node:net';
import type { Backend } from './backend.ts';
import type { Introductions, KnownAccounts } from './known-accounts.ts';
import { Seeker, type SeekerOptions } from './seeker.ts';
import { ServerRefusedError, ServerTalk } from './server-talk.ts';
import {
  knows,
  type MovableSession,
  PasswordWantedError,
  SessionDiffersError,
  signIn,
} from './session-move.ts';

/** Milliseconds for a login with all that makes the session what it was. */
const SIGN_IN_MS = 2_000;
const RETRY_MS = 10;
/** ER_CON_COUNT_ERROR, ER_SERVER_SHUTDOWN, ER_SERVER_OFFLINE_MODE: in a moment it may be otherwise. */
const PASSING = [1040, 1053, 3032];

export interface TransferOptions
  extends Pick<SeekerOptions, 'client' | 'gate' | 'deadlineMs' | 'choose' | 'wanted' | 'left'> {
  readonly session: MovableSession;
  readonly accounts: KnownAccounts;
  readonly introductions: Introductions;
  /** Exactly one of these and `left` is called, once, unless it is disposed of. The client is paused. */
  arrived(backend: Backend, socket: Socket): void;
  gaveUp(why: string): void;
}

export class Transfer {
  readonly #options: TransferOptions;
  readonly #endsAtMs: number;
  #seeker: Seeker | null = null;
  #signing: { readonly backend: Backend; readonly socket: Socket } | null = null;
  #isOver = false;

  constructor(options: TransferOptions) {
    this.#options = options;
    this.#endsAtMs = performance.now() + options.deadlineMs;
  }

  /** Looks for a server; call it once. */
  start(): void {
    const { client, gate, choose, wanted, left } = this.#options;
    const seeker = new Seeker({
      ...{ client, gate, wanted },
      choose: (tried) => choose(tried),
      deadlineMs: Math.max(0, this.#endsAtMs - performance.now()),
      found: (backend, socket) => {
        this.#seeker = null;
        void this.#signIn(backend, socket);
      },
      gaveUp: (lastFailure) => this.#giveUp(lastFailure ?? 'timed out waiting for a primary'),
      left: () => {
        this.#isOver = true;
        left();
      },
    });
    this.#seeker = seeker;
    seeker.start();
  }

  routeChanged(): void {
    this.#seeker?.routeChanged();
    if (this.#signing !== null && !this.#options.wanted(this.#signing.backend))
      this.#signing.socket.destroy();
  }

  /** Lets go of the client without a callback. */
  dispose(): void {
    this.#isOver = true;
    this.#seeker?.dispose();
    this.#signing?.socket.destroy();
  }

  async #signIn(backend: Backend, socket: Socket): Promise<void> {
    const { session, accounts, introductions, client, wanted, left, arrived } = this.#options;
    this.#signing = { backend, socket };
    socket.on('error', () => {});
    const talk = new ServerTalk(socket, SIGN_IN_MS);
    let failure: unknown = null;
    try {
      const user = session.login.user.toString('utf8');
      const password = await accounts.passwordOf(user);
      if (password === null || !knows(session, password))
        throw new SessionDiffersError('the proxy does not know the password of this account');
      await signIn(talk, session, password).catch(async (error: unknown) => {
        if (!(error instanceof PasswordWantedError)) throw error;
        await introductions.make(backend, { user, password });
        throw error;
      });
    } catch (error) {
      failure = error;
    }
    talk.release();
    this.#signing = null;
    const isWelcome = failure === null && wanted(backend) && !socket.destroyed;
    // Its end may have come while nobody listened; it has no answer to wait for.
    const isGone = client.destroyed || client.readableEnded;
    if (!isWelcome || this.#isOver || isGone) socket.destroy();
    if (this.#isOver) return;
    if (isGone) {
      this.#isOver = true;
      client.destroy();
      left();
    } else if (isWelcome) {
      this.#isOver = true;
      arrived(backend, socket);
    } else if (isFinal(failure) || performance.now() > this.#endsAtMs) {
      this.#giveUp(failure instanceof Error ? failure.message : 'the primary changed again');
    } else {
      const restMs = failure instanceof PasswordWantedError ? 0 : RETRY_MS;
      setTimeout(() => {
        if (!this.#isOver) this.start();
      }, restMs);
    }
  }

  #giveUp(why: string): void {
    this.#isOver = true;
    this.#options.gaveUp(why);
  }
}

function isFinal(failure: unknown): boolean {
  if (failure instanceof ServerRefusedError) return !PASSING.includes(failure.errno);
  return failure instanceof SessionDiffersError;
}
