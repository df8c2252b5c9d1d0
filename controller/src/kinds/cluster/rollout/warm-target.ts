/** Whether a planned change of primary should wait for a replica's buffer pool. Pure. */
import { type ElectionSettings, isWarmingUp, rankOf } from '@radondb/api/agent-protocol';
import { type ClusterView, refusesLogins } from '@radondb/api/status';

/** How long a replica that is warming holds up a rolling restart or a switch back. */
export const WARM_LIMIT_MS = 300_000;

/**
 * The replicas that the primary's agent would choose from, if all of them are still warming.
 * Empty if there is nothing to wait for.
 */
export function coldTargets(
  view: ClusterView,
  options: {
    /** Null: the agent chooses. */
    readonly to: string | null;
    readonly election?: ElectionSettings | undefined;
    /** A replica that has been warming for this long is not waited for. */
    readonly limitMs?: number;
  },
): readonly string[] {
  const { to, election, limitMs = Number.POSITIVE_INFINITY } = options;
  const primary = view.log?.primary ?? '';
  // A cold primary is better than one that refuses logins.
  if (refusesLogins(view, primary)) return [];
  const ready = view.readyVoters.filter(
    (it) => it !== primary && it === (to ?? it) && !refusesLogins(view, it),
  );
  const best = Math.min(...ready.map((name) => rankOf(election, name)));
  const targets = ready.filter((name) => rankOf(election, name) === best);
  const isCold = (name: string): boolean => {
    const warmth = view.members.get(name)?.warmth;
    return isWarmingUp(warmth) && (warmth?.warmingForMs ?? 0) < limitMs;
  };
  return targets.every(isCold) ? targets : [];
}

/** In steps of ten percent, because each change of a message is written to the status at once. */
export function describeWarming(view: ClusterView, names: readonly string[]): string {
  const percentOf = (name: string): number => view.members.get(name)?.warmth?.percent ?? 0;
  const each = names.map((name) => `${name} (${Math.floor(percentOf(name) / 10) * 10}% warm)`);
  return `the buffer pool of ${each.join(' or ')} is still being warmed`;
}
