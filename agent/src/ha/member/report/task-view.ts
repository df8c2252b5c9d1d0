/** The read-only view of a member that background tasks get. */
import type { MemberView } from '../../member-view.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { readWatermark } from '../primary/watermark.ts';
import { excessLagOf, lagOf } from '../replica/lag.ts';
import { servingEpoch } from '../roles.ts';
import type { SiteContext } from '../site/state.ts';

export function viewOf(context: SiteContext, isStopping: () => boolean): MemberView {
  const { cluster, server, health, clock, replicaState, observed } = context;
  let crashedAtMs: number | null = null;
  server.onExit(({ code }) => {
    if (code !== 0) crashedAtMs = clock.unixMs();
  });
  return {
    role: () => {
      const serving = servingEpoch(context);
      const epoch = serving ?? liveEpoch(replicaState.following, server);
      if (epoch === null || isStopping() || context.supervisor.isStopping) return null;
      const name = serving === null ? 'replica' : 'primary';
      return { name, epoch, generation: server.generation };
    },
    cluster: () => cluster.state,
    health: (member) => {
      const heard = health?.of(member) ?? null;
      return heard && { health: heard.health, ageMs: clock.monotonicMs() - heard.heardAtMs };
    },
    observation: () => observed.observation,
    lagMs: () => {
      // A standby without its link receives nothing, so its own lag stays zero.
      const siteMs = context.otherSite.behindMs();
      if (siteMs === Number.POSITIVE_INFINITY) return null;
      const excessMs = excessLagOf(context);
      return excessMs ?? (siteMs === 0 ? lagOf(context) : Math.max(siteMs, lagOf(context) ?? 0));
    },
    mysqldPid: () => server.pid,
    crashedAtMs: () => crashedAtMs,
    peerSite: () => context.otherSite.latest(),
    watermark: () => readWatermark(context),
  };
}
