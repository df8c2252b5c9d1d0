/** The accounts that the proxy can log in by itself, so that their sessions can be moved. */
import { connect } from 'node:net';
import { type Backend, backendKey } from './backend.ts';
import { Refusal } from './protocol/refusal.ts';
import { basicLogin, logIn } from './protocol/server-login.ts';
import { quit, withDeadline } from './protocol/wire.ts';

/** The timeout for the TLS handshake and login. */
const LOGIN_MS = 2_000;

export interface KnownAccounts {
  /**
   * The current password of a managed account, or null if unknown. It is never logged or stored.
   */
  passwordOf(user: string): Promise<string | null>;
  /** PEM of the authority that signed the servers' certificates. */
  authority(): Promise<string>;
}

/** A password that was refused is not tried again: that could lock the account. */
const ER_ACCESS_DENIED = 1045;
/** Milliseconds before a server that could not be reached is tried again. */
const AGAIN_MS = 10_000;

/**
 * Primes the caching_sha2_password cache of a server by logging in once. The first login
 * after a restart needs the password itself, which is sent only over verified TLS. Unencrypted
 * sessions can then log in by challenge and response.
 */
export class LoginPrimer {
  readonly #accounts: KnownAccounts;
  /** The accounts whose priming has started in this epoch, by server. */
  readonly #primed = new Map<string, Set<string>>();
  #epoch = 0;
  readonly #pendingLogins = new Map<string, Promise<void>>();

  constructor(accounts: KnownAccounts) {
    this.#accounts = accounts;
  }

  /** Primes each server that can become the primary, once per epoch. */
  primeAhead(user: string, backends: readonly Backend[]): void {
    for (const backend of backends) {
      if (backend.epoch !== this.#epoch) this.#primed.clear();
      this.#epoch = backend.epoch;
      const users = this.#primed.getOrInsert(backendKey(backend), new Set());
      if (users.has(user)) continue;
      users.add(user);
      this.#primeIfKnown(user, backend).catch((error: unknown) => {
        const isFinal = error instanceof Refusal && error.errno === ER_ACCESS_DENIED;
        if (!isFinal) setTimeout(() => users.delete(user), AGAIN_MS).unref();
      });
    }
  }

  /** Forgets all other servers, because they may restart with an empty cache. */
  forgetOthers(keys: ReadonlySet<string>): void {
    for (const key of this.#primed.keys()) if (!keys.has(key)) this.#primed.delete(key);
  }

  async #primeIfKnown(user: string, backend: Backend): Promise<void> {
    const password = await this.#accounts.passwordOf(user);
    if (password !== null) await this.prime(backend, { user, password });
  }

  /** Concurrent calls for an account share one login. @throws the server's or the TLS error */
  async prime(
    backend: Backend,
    login: { readonly user: string; readonly password: string },
  ): Promise<void> {
    const key = `${backendKey(backend)} ${login.user}`;
    await this.#pendingLogins.getOrInsertComputed(key, () =>
      this.#logIn(backend, login).finally(() => this.#pendingLogins.delete(key)),
    );
  }

  async #logIn(
    { host, port }: Backend,
    login: { readonly user: string; readonly password: string },
  ): Promise<void> {
    const tls = { ca: await this.#accounts.authority() };
    const plain = connect({ host, port, noDelay: true });
    await withDeadline(plain, LOGIN_MS, async () => {
      quit((await logIn(plain, basicLogin(login.user), login.password, tls)).socket);
    });
  }
}
