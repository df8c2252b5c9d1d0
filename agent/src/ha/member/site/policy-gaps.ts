/** Which members of both sites would not enforce the policy of an account. */
import { containsGtids, parseGtidSet } from '@radondb/api/gtid';
import type { PolicyGaps } from '@radondb/mysql/accounts';
import type { SiteContext } from './state.ts';

const HEARD_MS = 5_000;

type Context = Pick<SiteContext, 'clock' | 'cluster' | 'config' | 'health' | 'otherSite'>;

export function ownPolicyGaps({
  cluster,
  health,
  clock,
}: Pick<SiteContext, 'clock' | 'cluster' | 'health'>): PolicyGaps {
  const unconfirmed = cluster.lacking('account-expiry-v1');
  // A member that is down starts to audit before it admits clients.
  const isRunning = (name: string): boolean => {
    const heard = health?.of(name);
    return heard?.health.mysqld === 'up' && clock.monotonicMs() - heard.heardAtMs < HEARD_MS;
  };
  return {
    unconfirmed,
    older: unconfirmed.filter((name) => health?.of(name)),
    notAuditing: cluster.lacking('account-audit-v1').filter(isRunning),
  };
}

/** The running members, and the other site, that have not executed `gtids`. */
export function lackingGtids(
  { cluster, config, health, clock, otherSite }: Context,
  gtids: string,
): readonly string[] {
  const wanted = parseGtidSet(gtids);
  const lacks = (executed: string): boolean => !containsGtids(parseGtidSet(executed), wanted);
  const own = cluster.memberNames().filter((name) => {
    const heard = name === config.member ? null : health?.of(name);
    const isRunning =
      heard?.health.mysqld === 'up' && clock.monotonicMs() - heard.heardAtMs < HEARD_MS;
    return isRunning && lacks(heard.health.executed);
  });
  const ofPeer = config.sites && otherSite.latest()?.status.executed;
  return typeof ofPeer === 'string' && lacks(ofPeer) ? [...own, 'the other site'] : own;
}

export function policyGaps(context: Context): PolicyGaps {
  const own = ownPolicyGaps(context);
  if (context.config.sites === undefined) return own;
  const peer = context.otherSite.latest()?.status;
  const andPeer = (members: readonly string[], lacks: boolean) =>
    lacks ? [...members, 'the other site'] : members;
  return {
    unconfirmed: andPeer(own.unconfirmed, peer?.enforcesPolicies !== true),
    older: andPeer(own.older, peer !== undefined && peer.enforcesPolicies === undefined),
    notAuditing: andPeer(
      own.notAuditing,
      context.otherSite.isLinkUp() && peer?.auditsAccounts !== true,
    ),
  };
}
