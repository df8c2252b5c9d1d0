/**
 * Caches the TLS sessions of members. Resumption saves two thirds of a handshake's cost, and
 * polling a large fleet takes a hundred handshakes per second. It is safe, because the session keys
 * exist only in the process that presented the certificate, and change with the certificate. A full
 * handshake still verifies the certificate again every ten minutes.
 */

/** How long after a full handshake its sessions can be resumed. */
const TRUSTED_MS = 600_000;
/** 1.6 KiB each. */
const MAX_SESSIONS = 6_000;

interface CachedSession {
  /** Stored as Latin-1, because each session Buffer from Node retains 16 KiB. */
  readonly session: string;
  /** The client identity and the member's address. The session is invalid if either changes. */
  readonly scope: string;
  readonly verifiedAtMs: number;
}

export class MemberSessions {
  /** Keyed by member, least recently stored first. */
  readonly #cached = new Map<string, CachedSession>();
  readonly #now: () => number;

  /** @param now a monotonic clock in milliseconds */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Returns the session to resume, or undefined if a full handshake is needed. */
  get(member: string, scope: string): Buffer | undefined {
    const cached = this.#cached.get(member);
    if (cached === undefined) return undefined;
    if (cached.scope === scope && this.#now() - cached.verifiedAtMs < TRUSTED_MS)
      return Buffer.from(cached.session, 'latin1');
    this.#cached.delete(member);
    return undefined;
  }

  /** A resumed connection verifies no certificate, so it keeps the previous verification time. */
  put(member: string, { scope, session, isResumed }: NewSession): void {
    const before = this.#cached.get(member);
    const verifiedAtMs = isResumed ? before?.verifiedAtMs : this.#now();
    if (verifiedAtMs === undefined || (isResumed && before?.scope !== scope)) return;
    this.#cached.delete(member);
    this.#cached.set(member, { session: session.toString('latin1'), scope, verifiedAtMs });
    if (this.#cached.size <= MAX_SESSIONS) return;
    const [oldest = ''] = this.#cached.keys();
    this.#cached.delete(oldest);
  }
}

interface NewSession {
  readonly scope: string;
  readonly session: Buffer;
  readonly isResumed: boolean;
}
