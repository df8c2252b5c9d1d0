import { lastOpened } from '../../core/cluster-log.ts';
import type { SiteChange } from '../../core/site.ts';
import type { Needs } from '../context.ts';

const PROPOSE_MS = 2_000;

/**
 * Proposes a `revoke` that carries the change, and ends the epoch in which it was decided.
 * @throws if the outcome of the proposal is unknown
 */
export async function proposeChange(
  { cluster, clock, log }: Needs<'clock' | 'cluster' | 'log'>,
  what: { readonly epoch: number; readonly change: SiteChange; readonly cause: string },
  noticedAtMs = clock.unixMs(),
): Promise<boolean> {
  const { epoch, change, cause } = what;
  // The primary or lead keeps its place, except for a primary that is about to be killed.
  const stays = change.kind === 'fence' ? undefined : lastOpened(cluster.state)?.primary;
  const entry = {
    kind: 'revoke' as const,
    epoch: epoch + 1,
    cause,
    planned: stays === undefined ? null : { from: stays, to: stays },
    noticedAtMs,
    atMs: clock.unixMs(),
    site: change,
  };
  const { applied, reason } = await cluster.propose(entry, { timeoutMs: PROPOSE_MS });
  if (!applied) log.debug({ change: change.kind, reason }, 'the site change was refused');
  return applied;
}
