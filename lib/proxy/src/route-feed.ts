import type { Route } from '@radondb/api';

/**
 * Merges the routes that members report. The highest epoch wins. Within an epoch, the primary's own
 * report wins, because it is the first to know that it has closed (I7). Without that report, an
 * open route wins over a closed one, which comes from a member that is behind.
 */
export class RouteMerger {
  readonly #latest = new Map<string, Route>();
  readonly #publish: (route: Route) => void;
  #primary: { readonly epoch: number; readonly member: string } | null = null;

  constructor(publish: (route: Route) => void) {
    this.#publish = publish;
  }

  /** Records the route that a member has reported. */
  told(member: string, route: Route): void {
    // Reinserting keeps the newest report last.
    this.#latest.delete(member);
    this.#latest.set(member, route);
    this.#update();
  }

  /** Discards the route of a member whose stream has failed. */
  lost(member: string): void {
    if (this.#latest.delete(member)) this.#update();
  }

  #update(): void {
    const epoch = Math.max(...[...this.#latest.values()].map((route) => route.epoch));
    const newest = [...this.#latest].filter(([, route]) => route.epoch === epoch);
    const known = this.#primary?.epoch === epoch ? this.#primary.member : null;
    const own = newest.find(([member, route]) => member === (known ?? route.primary?.member));
    const open = newest.findLast(([, route]) => route.open);
    const merged = (own ?? open ?? newest.at(-1))?.[1];
    // Without any report, the last known route stays.
    if (merged === undefined) return;
    if (merged.open && merged.primary !== null) {
      this.#primary = { epoch, member: merged.primary.member };
    }
    this.#publish(merged);
  }
}
