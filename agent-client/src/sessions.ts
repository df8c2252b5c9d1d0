/**
 * TLS sessions of members: a connection that goes on with one spares both sides two thirds of a handshake, and a fleet that is looked at in
 * turn makes a hundred of them a second. Only the process that has shown its certificate can go on with a session: its keys are in its memory
 * and are others as soon as it has another certificate. That a certificate still holds is looked at anew every ten minutes all the same.
 */

/** Since the certificate was last checked. Milliseconds. */
const TRUSTED_MS = 600_000;
/** 1.6 KiB each. */
const MOST_SESSIONS = 6_000;

interface Known {
  /** One character a byte: each of Node's Buffers of a session lies in 16 KiB of its own. */
  readonly session: string;
  /** Whom it belongs to: another address or another identity of ours is a new acquaintance. */
  readonly of: string;
  readonly verifiedAtMs: number;
}

export class MemberSessions {
  /** By member; the one that was stored last comes last. */
  readonly #known = new Map<string, Known>();
  readonly #now: () => number;

  /** @param now milliseconds that never go back */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** To go on with; undefined: begin anew. */
  get(member: string, of: string): Buffer | undefined {
    const known = this.#known.get(member);
    if (known === undefined) return undefined;
    if (known.of === of && this.#now() - known.verifiedAtMs < TRUSTED_MS)
      return Buffer.from(known.session, 'latin1');
    this.#known.delete(member);
    return undefined;
  }

  /** @param isResumed the connection that brought it went on with the session before, and no certificate was looked at */
  put(member: string, { of, session, isResumed }: NewSession): void {
    const before = this.#known.get(member);
    const verifiedAtMs = isResumed ? before?.verifiedAtMs : this.#now();
    if (verifiedAtMs === undefined || (isResumed && before?.of !== of)) return;
    this.#known.delete(member);
    this.#known.set(member, { session: session.toString('latin1'), of, verifiedAtMs });
    if (this.#known.size <= MOST_SESSIONS) return;
    for (const oldest of this.#known.keys()) {
      this.#known.delete(oldest);
      return;
    }
  }
}

interface NewSession {
  readonly of: string;
  readonly session: Buffer;
  readonly isResumed: boolean;
}
