/** The accounts that the proxy can log in by itself, so that their sessions can be moved. */
import { connect } from 'node:net';
import { type Backend, backendKey } from './backend.ts';
import { Refusal } from './protocol/refusal.ts';
import { basicLogin, logIn } from './protocol/server-login.ts';
import { quit, withDeadline } from './protocol/wire.ts';

/** How long a server may take for a TLS handshake and a password, on a machine that is slow for a moment. */
const INTRODUCE_MS = 2_000;

export interface KnownAccounts {
  /** The password that the cluster itself gave this account, as it is now; null: not known here. Never logged or kept. */
  passwordOf(user: string): Promise<string | null>;
  /** PEM of the authority that signed the servers' certificates. */
  authority(): Promise<string>;
}

/** A password that was refused is not tried again: that could lock the account. */
const ER_ACCESS_DENIED = 1045;
/** Milliseconds before a server that could not be reached is tried again. */
const AGAIN_MS = 10_000;

/**
 * caching_sha2_password wants the password itself when it has not seen an account since the server's start. It is told on an encrypted
 * connection to a server whose certificate is good, and nowhere else; from then on an answer to a challenge is enough.
 */
export class Introductions {
  readonly #accounts: KnownAccounts;
  /** By server, the accounts that `ahead` was asked for in this epoch. */
  readonly #met = new Map<string, Set<string>>();
  #epoch = 0;
  readonly #underWay = new Map<string, Promise<void>>();

  constructor(accounts: KnownAccounts) {
    this.#accounts = accounts;
  }

  /** To whoever may be the next primary, once an epoch, before anybody needs it. */
  ahead(user: string, backends: readonly Backend[]): void {
    for (const backend of backends) {
      if (backend.epoch !== this.#epoch) this.#met.clear();
      this.#epoch = backend.epoch;
      const key = backendKey(backend);
      const met = this.#met.get(key) ?? new Set();
      this.#met.set(key, met);
      if (met.has(user)) continue;
      met.add(user);
      this.#introduce(user, backend).catch((error: unknown) => {
        const isFinal = error instanceof Refusal && error.errno === ER_ACCESS_DENIED;
        if (!isFinal) setTimeout(() => met.delete(user), AGAIN_MS).unref();
      });
    }
  }

  /** Whoever is not among these may come back as a new process, which knows nobody. */
  forgetOthers(keys: ReadonlySet<string>): void {
    for (const key of this.#met.keys()) if (!keys.has(key)) this.#met.delete(key);
  }

  async #introduce(user: string, backend: Backend): Promise<void> {
    const password = await this.#accounts.passwordOf(user);
    if (password !== null) await this.make(backend, { user, password });
  }

  /** One for all sessions of the account that ask for it at the same time. @throws what the server or TLS says */
  async make(
    backend: Backend,
    login: { readonly user: string; readonly password: string },
  ): Promise<void> {
    const key = `${backendKey(backend)} ${login.user}`;
    const known = this.#underWay.get(key);
    if (known !== undefined) return await known;
    const made = this.#logIn(backend, login).finally(() => this.#underWay.delete(key));
    this.#underWay.set(key, made);
    return await made;
  }

  async #logIn(
    { host, port }: Backend,
    login: { readonly user: string; readonly password: string },
  ): Promise<void> {
    const tls = { ca: await this.#accounts.authority() };
    const plain = connect({ host, port, noDelay: true });
    await withDeadline(plain, INTRODUCE_MS, async () => {
      quit((await logIn(plain, basicLogin(login.user), login.password, tls)).socket);
    });
  }
}
