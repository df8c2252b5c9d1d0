/** The condition Autoscaling, and an event for each step with its reason. Pure. */
import { readerNames } from '@radondb/api';
import type { ClusterView, ConditionDraft } from '@radondb/api/status';
import type { AutoscaleStatus } from '@radondb/api/v1';
import { EVENT_REASONS as E, type EventReason, type PlannedEvent } from '../actions.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedReason } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import type { Measurement, Policy, ScaleDecision } from './decide.ts';

interface Scaling {
  readonly observation: Observation;
  readonly view: ClusterView;
  readonly before: AutoscaleStatus;
  readonly measured: Measurement | null;
  readonly decision: ScaleDecision;
  readonly policy: Policy;
}

export function describeScaling(scaling: Scaling): FeaturePlan {
  const event = eventOf(scaling);
  return {
    conditions: [{ type: 'Autoscaling', ...verdictOf(scaling) }],
    events: event === null ? [] : [event],
  };
}

function lastReader({ observation, before }: Scaling): string {
  return readerNames(observation.cluster, before.readers).at(-1) ?? '';
}

/** The messages have no measurements, because each change of a condition is written at once. */
function verdictOf(scaling: Scaling): Omit<ConditionDraft, 'type'> {
  const { measured, decision, policy } = scaling;
  if (measured === null) {
    const message = 'Scaling is suspended while members restart or no replica serves reads.';
    return { status: 'Unknown', reason: R.loadUnknown, message };
  }
  if (decision.step === 'at-maximum') {
    const message = `The load exceeds the target with the maximum of ${policy.max} readers: raise maxReplicas or the target, or reduce the load.`;
    return { status: 'False', reason: R.maximumReached, message };
  }
  if (decision.state.drainingSince !== undefined) {
    const message = `${lastReader(scaling)} gets no new connections, and is removed when it has none left.`;
    return { status: 'True', reason: R.draining, message };
  }
  if (measured.unmeasured.length > 0) {
    const message = `${measured.unmeasured.join(', ')} has not reported its load yet.`;
    return { status: 'Unknown', reason: R.loadUnknown, message };
  }
  const message = `The number of readers follows the load, and is now ${decision.state.readers}.`;
  return { status: 'True', reason: R.followingLoad, message };
}

function eventOf(scaling: Scaling): PlannedEvent | null {
  const { observation, before, measured, decision, policy } = scaling;
  const { readers, loadPercent } = decision.state;
  const load = `the load is ${loadPercent}% of target.${measured?.metric}`;
  const last = lastReader(scaling);
  const event = (reason: EventReason, note: string): PlannedEvent => {
    return { type: 'Normal', reason, action: 'Scale', note };
  };
  switch (decision.step) {
    case 'none':
      return null;
    case 'scale-out': {
      const why = before.readers < policy.min ? `the minimum is ${policy.min}` : load;
      return event(E.readersAdded, `Scaling from ${before.readers} to ${readers} readers: ${why}`);
    }
    case 'start-drain': {
      const why = readers > policy.max ? `the maximum is ${policy.max}` : load;
      return event(E.readerDraining, `Draining ${last}: ${why}`);
    }
    case 'cancel-drain':
      return event(E.readerKept, `${last} is needed again: ${load}`);
    case 'drained':
      return event(E.readerRemoved, `Removing ${last}: it has no connections left`);
    case 'drain-timeout':
      return event(E.readerRemoved, `Removing ${last} with open connections: the drain timed out`);
    case 'at-maximum': {
      if (storedReason(observation, 'Autoscaling') === R.maximumReached) return null;
      const note = `Cannot add a reader: the maximum is ${policy.max}, and ${load}`;
      return { ...event(E.readerLimitReached, note), type: 'Warning' };
    }
  }
}
