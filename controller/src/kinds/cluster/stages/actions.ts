/** Puts the actions and events of all features in order, and removes the unsafe ones. Pure. */
import type { FieldProblem } from '@radondb/api';
import { type Action, EVENT_REASONS, type Plan } from '../actions.ts';
import type { FeaturePlan } from '../feature.ts';
import { namesOf } from '../persisted-state.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import { transitionEvents } from '../status/transition-events.ts';
import { harmlessActions } from '../storage/terminating.ts';
import type { MembersPlan } from './members.ts';
import type { ResolvedSpec } from './spec.ts';

export function finalActions(
  { observation, persisted, problems, isPaused }: ResolvedSpec,
  { rollout, ddl }: MembersPlan,
  features: Required<FeaturePlan>,
  operationChangesPrimary: boolean,
): Pick<Plan, 'actions' | 'outcome'> {
  // Planned restarts and switchovers are out of date if an operation changes the primary.
  const steps = features.actions
    .filter((it) => !operationChangesPrimary || leavesPrimaryAlone(it))
    .filter((it) => ddl === null || it.do !== 'switchover');
  const events = [...transitionEvents(observation, problems), ...features.events].map(
    (event): Action => ({ do: 'event', event }),
  );
  const harmless = (actions: readonly Action[]): readonly Action[] =>
    harmlessActions(observation, namesOf(persisted).voters, [...actions, ...features.background]);
  return {
    actions: harmless([...steps, ...events]),
    outcome: outcomeOf({ problems, isPaused, actions: harmless(steps), rollout }),
  };
}

function leavesPrimaryAlone(action: Action): boolean {
  if (action.do === 'event') return action.event.reason !== EVENT_REASONS.memberRestarting;
  return action.do !== 'delete-pod' && action.do !== 'switchover';
}

function outcomeOf(options: {
  readonly problems: readonly FieldProblem[];
  readonly isPaused: boolean;
  readonly actions: readonly Action[];
  readonly rollout: RolloutStep | null;
}): string {
  const { problems, isPaused, actions, rollout } = options;
  if (problems.length > 0) return 'the stored spec is not valid: nothing is changed';
  if (isPaused && actions.length === 0) return 'paused';
  if (actions.length > 0) return actions.map((action) => action.do).join(', ');
  if (rollout?.kind === 'wait') return `the rollout is waiting: ${rollout.why}`;
  return 'up to date';
}
