import { isSiteCondition } from '../condition-types.ts';
import { TABLE_ENGINE_TYPES } from './table-engines.ts';
import type { ClusterView, ConditionDraft } from './view.ts';

const COMPUTED_TYPES: ReadonlySet<string> = new Set([
  ...['Ready', 'Reconciling', 'Stalled', 'Available', 'Redundant', 'ReplicationHealthy'],
  ...TABLE_ENGINE_TYPES,
]);

/**
 * Merges the members' findings into one condition for each type: `demo-1: …; demo-2: …`. If members
 * disagree, True wins, because findings are named after the problem. The types in `COMPUTED_TYPES`
 * are skipped, because they are computed separately.
 */
export function conditionsOfFindings(view: ClusterView): readonly ConditionDraft[] {
  const drafts = new Map<string, ConditionDraft>();
  for (const [member, report] of view.members) {
    for (const finding of report?.findings ?? []) {
      if (COMPUTED_TYPES.has(finding.type)) continue;
      // These are about the site, and every member says the same.
      const isOfSite = isSiteCondition(finding.type);
      const message = isOfSite ? finding.message : `${member}: ${finding.message}`;
      const known = drafts.get(finding.type);
      if (known === undefined || (known.status === 'False' && finding.status === 'True')) {
        drafts.set(finding.type, { ...finding, message });
      } else if (known.status === finding.status && !isOfSite) {
        drafts.set(finding.type, { ...known, message: `${known.message}; ${message}` });
      }
    }
  }
  return [...drafts.values()].sort((a, b) => (a.type < b.type ? -1 : 1));
}
