/** Moves the primary to where `spec.primary` wants it, and reports where it is. Pure. */

import { memberNames, parseDurationMs } from '@radondb/api';
import { refusesLogins } from '@radondb/api/status';
import { DEFAULT_SWITCH_BACK_DELAY } from '@radondb/api/v1';
import type { Action } from '../actions.ts';
import { isRequested } from '../facts/requests.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import { isCatchingUp } from '../rollout/catching-up.ts';
import { coldTargets, WARM_LIMIT_MS } from '../rollout/warm-target.ts';
import type { PlacementContext } from './context.ts';
import { decidePlacement, type Placement } from './decide.ts';
import { describePlacement } from './describe.ts';

/** Findings of a member that would make it a poor primary. */
const IMPAIRMENTS: readonly string[] = ['DiskSpace', 'DiskSlow', 'DataSound', 'TablesEmptied'];

export interface PlacementPlan extends FeaturePlan {
  /** The switch back, when only the maintenance window can hold it up. */
  readonly pending: readonly string[];
}

export function planPlacement(context: PlacementContext): PlacementPlan {
  const { observation, roles, view } = context;
  const before = storedStatus(observation);
  const revisionEpoch =
    before.placement?.revision === roles.revision
      ? before.placement.revisionEpoch
      : Math.max(view.log?.epoch ?? 0, before.epoch ?? 0);
  const placement = decide(context, revisionEpoch);
  const fields = {
    placement: {
      preferred: [...roles.election.preferred],
      nonPromotable: [...roles.election.nonPromotable],
      revision: roles.revision,
      revisionEpoch,
      ...(placement?.is === 'switch-back' && { candidate: placement.candidate }),
    },
  };
  return { fields, ...movesOf(context, placement), ...describePlacement(context, placement) };
}

/** Null: the cluster has no primary now. */
function decide(context: PlacementContext, revisionEpoch: number): Placement | null {
  const { observation, cluster, roles, view } = context;
  const { log } = view;
  if (!view.open || log === null || log.primary === null || view.site?.role === 'standby')
    return null;
  const { primary, epoch } = log;
  const { placement, operations = [] } = storedStatus(observation);
  const { enabled = true, delay = DEFAULT_SWITCH_BACK_DELAY } =
    cluster.spec.primary?.switchBack ?? {};
  const voters = memberNames(cluster, cluster.spec.replicas);
  const isManual = operations.some(
    (it) => it.operation === 'switchover' && it.state === 'Done' && it.epoch === epoch,
  );
  return decidePlacement({
    election: roles.election,
    voters,
    primary,
    epoch,
    fit: voters.filter((name) => name !== primary && canTakeOver(context, name, primary)),
    isManual: isManual && epoch > revisionEpoch,
    delayMs: enabled ? parseDurationMs(delay) : null,
    failovers: view.members.get(primary)?.failovers ?? [],
    candidate: placement?.candidate,
    nowMs: observation.nowMs,
  });
}

function canTakeOver(context: PlacementContext, name: string, primary: string): boolean {
  const { observation, view, leaving } = context;
  const report = view.members.get(name);
  if (!report || !view.readyVoters.includes(name) || isCatchingUp(view, name)) return false;
  if (report.leaving === true || leaving.includes(name)) return false;
  if (refusesLogins(view, name)) return false;
  if (report.findings.some(({ type }) => IMPAIRMENTS.includes(type))) return false;
  const { differences = [] } = storedStatus(observation).verify ?? {};
  if (differences.some(({ member }) => member === name)) return false;
  // During an upgrade, only the upgrade decides when the primary changes its series.
  const seriesOf = (member: string): string | undefined =>
    view.members.get(member)?.mysql?.version.split('.', 2).join('.');
  return seriesOf(name) === seriesOf(primary);
}

function movesOf(context: PlacementContext, placement: Placement | null): PlacementPlan {
  const { observation, view, windowState, rollout, roles } = context;
  const from = view.log?.primary ?? '';
  const move = (to: string, why: string): readonly Action[] =>
    isOtherwiseMoving(context) ? [] : [{ do: 'switchover', from, goal: { to, why } }];
  if (placement?.is === 'hand-over')
    return { actions: move(placement.to, `${from} is non-promotable`), pending: [] };
  if (placement?.is === 'preferred-unavailable' && windowState.isOverridden) {
    // The override has just restarted it, and must not end while it catches up.
    const late = roles.election.preferred.filter((name) => isCatchingUp(view, name));
    return { pending: late.slice(0, 1).map((name) => `switchover to ${name}`) };
  }
  const isDue =
    placement?.is === 'switch-back' &&
    (windowState.isOverridden || observation.nowMs >= placement.dueMs);
  if (!isDue) return { pending: [] };
  const to = placement.candidate.member;
  const isWarm = coldTargets(view, { to, limitMs: WARM_LIMIT_MS }).length === 0;
  const mayStart = windowState.isOpen && rollout.kind === 'done' && isWarm;
  return {
    actions: mayStart ? move(to, `${to} is preferred and healthy`) : [],
    pending: [`switchover to ${to}`],
  };
}

function isOtherwiseMoving({ observation, rollout }: PlacementContext): boolean {
  return (
    rollout.kind === 'delete' ||
    (rollout.kind === 'wait' && rollout.flushing !== undefined) ||
    rollout.kind === 'switchover' ||
    isRequested(observation, 'switchover') ||
    observation.restores?.some(({ status }) => status?.fencing) === true
  );
}
