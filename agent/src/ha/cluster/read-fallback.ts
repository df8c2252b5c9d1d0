/** Applies `spec.ha.readFallback` to the route. Each agent decides from the health reports. */
import { countGtids, parseGtidSet, type Route, type RouteTarget } from '@radondb/api';
import type { ReadFallback } from '@radondb/api/agent-protocol';
import type { HealthTable } from './health-table.ts';

/** A fallback stays in `NAME-replicas` this long, so that its successor can become ready first. */
export const OVERLAP_MS = 5_000;

const takesClients = ({ draining, leaving }: RouteTarget): boolean => !draining && !leaving;

export function allReplicasLag({ replicas, lagging = [] }: Route): boolean {
  return lagging.length > 0 && !replicas.some(takesClients);
}

export class FallbackRouter {
  readonly #health: Pick<HealthTable, 'of'>;
  readonly #chosenAtMs = new Map<string, number>();

  constructor(health: Pick<HealthTable, 'of'>) {
    this.#health = health;
  }

  apply(route: Route, fallback: ReadFallback | undefined, nowMs: number): Route {
    if (fallback === undefined) return route;
    const { replicas, lagging } = route;
    if (fallback === 'primary' || lagging === undefined) return { ...route, readersReturn: true };
    const chosen = allReplicasLag(route) ? this.#freshest(lagging.filter(takesClients)) : [];
    for (const { member } of chosen) this.#chosenAtMs.set(member, nowMs);
    // The overlap also keeps sessions in place while two replicas overtake each other.
    const used = lagging.filter(
      ({ member }) => nowMs - (this.#chosenAtMs.get(member) ?? -Infinity) < OVERLAP_MS,
    );
    const added = used.map((it) => (chosen.includes(it) ? it : { ...it, draining: true }));
    return {
      ...route,
      readersReturn: true,
      replicas: [...replicas, ...added],
      lagging: lagging.filter((it) => !used.includes(it)),
    };
  }

  /** Several, if they have applied equally much, as while they replay the same statement. */
  #freshest(targets: readonly RouteTarget[]): readonly RouteTarget[] {
    const applied = targets.map(({ member }) =>
      Number(countGtids(parseGtidSet(this.#health.of(member)?.health.executed ?? ''))),
    );
    return targets.filter((_, at) => applied[at] === Math.max(...applied));
  }
}
