/** Takes idle sessions off the primary for as long as a switchover is being prepared. */
import type { Backend } from './backend.ts';
import type { Link } from './link.ts';
import { passwordFor } from './move.ts';
import { PROXY_DEFAULTS, type ProxyOptions } from './options.ts';
import { SessionLink } from './session-link.ts';

const SCAN_MS = 100;
/** A session cannot be used while it waits for its inspection, so the backlog is limited. */
const MAX_LEAVING = 512;

export class EarlyDepartures {
  readonly #links: ReadonlyMap<Link, Backend>;
  readonly #options: ProxyOptions;
  readonly #leaving = new Set<Link>();
  #withoutPassword = new WeakSet<Link>();
  #timer: NodeJS.Timeout | null = null;

  constructor(links: ReadonlyMap<Link, Backend>, options: ProxyOptions) {
    this.#links = links;
    this.#options = options;
  }

  get isActive(): boolean {
    return this.#timer !== null;
  }

  start(): void {
    if (this.isActive) return;
    this.#withoutPassword = new WeakSet();
    this.#timer = setInterval(() => this.#scan(), SCAN_MS).unref();
    this.#scan();
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#timer = null;
  }

  #scan(): void {
    const { idleMs = PROXY_DEFAULTS.idleMs } = this.#options;
    for (const [link, { role }] of this.#links) {
      if (this.#leaving.size >= MAX_LEAVING) return;
      if (role !== 'primary' || this.#leaving.has(link) || this.#withoutPassword.has(link))
        continue;
      if (link instanceof SessionLink && link.isIdleFor(idleMs)) void this.#leave(link);
    }
  }

  /** The password of a TLS session is always known, but the server may no longer accept it. */
  async #leave(link: SessionLink): Promise<void> {
    this.#leaving.add(link);
    const password = await passwordFor(link.session, this.#options.accounts).catch(() => null);
    if (password === null) this.#withoutPassword.add(link);
    else await link.leaveEarly(() => this.isActive);
    this.#leaving.delete(link);
  }
}
