/** The condition PrimaryPlaced and its warning event. Pure. */
import type { ConditionDraft } from '@radondb/api/status';
import { EVENT_REASONS } from '../actions.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { PlacementContext } from './context.ts';
import type { Placement } from './decide.ts';
import { ZONE_LABEL } from './observe-zones.ts';

type Verdict = Omit<ConditionDraft, 'type'>;

const no = (reason: string, message: string): Verdict => ({ status: 'False', reason, message });

export function describePlacement(
  context: PlacementContext,
  placement: Placement | null,
): FeaturePlan {
  const verdict = verdictOf(context, placement);
  const { reason, message: note } = verdict;
  const isNews = storedReason(context.observation, 'PrimaryPlaced') !== reason;
  const isWarning = reason === R.nonPromotablePrimary || reason === R.noPromotableVoter;
  const warning = { type: 'Warning', reason: EVENT_REASONS.nonPromotablePrimary } as const;
  return {
    conditions: [{ type: 'PrimaryPlaced', ...verdict }],
    events: isNews && isWarning ? [{ ...warning, action: 'ElectPrimary', note }] : [],
  };
}

function verdictOf(context: PlacementContext, placement: Placement | null): Verdict {
  const { view, roles, windowState, observation } = context;
  if (placement === null)
    return { status: 'Unknown', reason: R.noPrimary, message: 'The cluster has no primary.' };
  const primary = view.log?.primary ?? '';
  const preferred = roles.election.preferred.join(' or ');
  switch (placement.is) {
    case 'placed':
      return whenPlaced(context, primary);
    case 'no-promotable':
      return no(
        R.noPromotableVoter,
        `spec.primary.nonPromotable selects every voter, so ${primary} stays the primary.`,
      );
    case 'no-successor':
      return no(
        R.nonPromotablePrimary,
        `${primary} is non-promotable, and stays the primary until a promotable voter is healthy.`,
      );
    case 'hand-over':
      return no(
        R.nonPromotablePrimary,
        `${primary} is non-promotable, and is handing over to ${placement.to}.`,
      );
    case 'manual':
      return no(
        R.manualSwitchover,
        `${primary} stays the primary because of a manual switchover. To end that, switch over to ${preferred}.`,
      );
    case 'disabled':
      return no(
        R.switchBackDisabled,
        `${primary} stays the primary because spec.primary.switchBack.enabled is false.`,
      );
    case 'preferred-unavailable':
      return no(
        R.preferredUnavailable,
        `${primary} stays the primary until ${preferred} is healthy and has caught up.`,
      );
    case 'switch-back': {
      const moves = `The primary moves from ${primary} to ${placement.candidate.member}`;
      if (observation.nowMs >= placement.dueMs && !windowState.isOpen)
        return no(R.waitingForWindow, `${moves} in the next maintenance window.`);
      const due = new Date(placement.dueMs).toISOString();
      return no(R.switchBackPending, `${moves} if that stays healthy until ${due}.`);
    }
  }
}

/** Nothing is to be moved, which may be because the preference cannot take effect. */
function whenPlaced({ cluster, roles }: PlacementContext, primary: string): Verdict {
  if (roles.withoutZone.length > 0)
    return no(
      R.zoneUnknown,
      `The zone of ${roles.withoutZone.join(', ')} is unknown: its node lacks the label ${ZONE_LABEL}, or the controller may not list nodes. Label the node, or select voters by name.`,
    );
  const { members = [], zones = [] } = cluster.spec.primary?.preferred ?? {};
  if (members.length + zones.length > 0 && roles.election.preferred.length === 0)
    return no(R.preferredUnavailable, 'spec.primary.preferred selects no promotable voter.');
  const message = `${primary} is the primary, as spec.primary allows.`;
  return { status: 'True', reason: R.asPreferred, message };
}
