/** Reports an active site that would accept writes without its data. Pure. */
import { type CompleteMysqlCluster, versionedDefaults } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';
import { CONTROLLER_REASONS } from '../facts/reasons.ts';

/** An explicit `false` is the owner's decision, and after term 1 an empty site always waits. */
export function emptySiteConditions(
  cluster: CompleteMysqlCluster | null,
  persisted: { readonly defaultsVersion: number } | null,
): readonly ConditionDraft[] {
  const sites = cluster?.spec.sites;
  if (sites?.term !== 1 || sites.active !== sites.self || sites.waitForPeer !== undefined)
    return [];
  if (persisted === null || versionedDefaults(persisted.defaultsVersion).waitForPeer) return [];
  const message =
    'If this site starts again with empty volumes while the link is down, it accepts writes that the standby never receives. Set spec.sites.waitForPeer to true, which restarts nothing.';
  const reason = CONTROLLER_REASONS.waitForPeerOff;
  return [{ type: 'EmptySiteUnsafe', status: 'True', reason, message }];
}
