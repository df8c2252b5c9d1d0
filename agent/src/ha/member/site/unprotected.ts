import type { SiteContext } from './state.ts';

/** The members and the site that may not protect their accounts from an administrator. */
export function unprotectedMembers(
  context: Pick<SiteContext, 'cluster' | 'config' | 'otherSite'>,
): readonly string[] {
  const members = context.cluster.lacking('protected-accounts-v1');
  const hasPeer = context.config.sites !== undefined;
  if (!hasPeer || context.otherSite.latest()?.status.protectsAccounts === true) return members;
  return [...members, 'the other site'];
}
