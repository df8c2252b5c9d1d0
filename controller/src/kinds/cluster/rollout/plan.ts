/** Which pod is restarted next, of voters and readers together. Pure. */

import type { MysqlCluster } from '@radondb/api';
import { matchesPrimary, rankOf } from '@radondb/api/agent-protocol';
import { type ClusterView, refusesLogins, viewCluster } from '@radondb/api/status';
import type { PodFacts } from '../facts/pods.ts';
import type { FeaturePlan } from '../feature.ts';
import { awaitsCopy } from '../migration/plan.ts';
import type { ObjectsPlan } from '../objects/plan.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState } from '../persisted-state.ts';
import type { ClusterModel } from '../resources/model.ts';
import { whyNoneMatches } from '../verify/differing.ts';
import type { DdlWait } from './ddl-wait.ts';
import { nextReaderStep, nextRolloutStep, type RolloutStep } from './next-step.ts';
import { coldTargets, describeWarming, WARM_LIMIT_MS } from './warm-target.ts';

/**
 * Readers restart first, so that a bad configuration fails where no write depends on it. Voters do
 * not wait for a reader that is stuck.
 */
export function planRollout(options: {
  readonly observation: Observation;
  readonly persisted: PersistedState;
  readonly objects: ObjectsPlan;
  readonly pods: readonly PodFacts[];
  readonly model: ClusterModel;
}): RolloutStep {
  const { observation, persisted, objects, pods, model } = options;
  if (model.running === 0) return { kind: 'done' };
  const view = viewOf(observation, persisted);
  const { voters, readers } = namesOf(persisted);
  const podsOf = (names: readonly string[]) => pods.filter(({ name }) => names.includes(name));
  const reader =
    objects.readers === null
      ? ({ kind: 'done' } as const)
      : nextReaderStep({ ...objects.readers, members: readers, pods: podsOf(readers), view });
  if (reader.kind === 'delete') return reader;
  const isNew = persisted.bootstrap || persisted.isRestoring === true || awaitsCopy(observation);
  const voter = nextRolloutStep({
    ...objects.voters,
    members: voters,
    pods: podsOf(voters),
    view,
    isNew,
  });
  if (voter.kind !== 'switchover') return voter.kind === 'done' ? reader : voter;
  const { election } = model.ha;
  const { differing = [] } = election ?? {};
  const targets = view.readyVoters.filter((it) => it !== voter.from && !refusesLogins(view, it));
  const why = whyNoneMatches(observation, voter.from, targets, differing);
  // A primary that refuses logins is an outage, which is ended as in a failover.
  if (why !== null && !refusesLogins(view, voter.from)) return { kind: 'wait', why, isHeld: true };
  // An agent switches over to a voter whose rows differ only if that voter is named.
  const [to = null] = (differing.length > 0 ? targets : [])
    .filter((it) => why !== null || matchesPrimary(differing, voter.from, it))
    .toSorted((a, b) => rankOf(election, a) - rankOf(election, b));
  const cold = coldTargets(view, { to, election, limitMs: WARM_LIMIT_MS });
  if (cold.length > 0) return { kind: 'wait', why: describeWarming(view, cold) };
  return { ...voter, ...(to && { to }) };
}

/** A view of the existing members, whose number can differ from the spec. */
export function viewOf(
  { cluster, reports }: Observation,
  persisted: PersistedState | null,
): ClusterView {
  const { apiVersion, kind, metadata } = cluster;
  const { voters, readers } = namesOf(persisted);
  const spec = { replicas: voters.length, readers: { replicas: readers.length } };
  return viewCluster({ apiVersion, kind, metadata, spec } as MysqlCluster, reports);
}

export function ddlStatus(ddl: DdlWait | null): FeaturePlan {
  if (ddl === null) return {};
  const reason = ddl.isReplay ? 'DDLReplaying' : 'DDLRunning';
  const message = `Switchovers, restarts and evictions must wait because ${ddl.why}. To override this, set spec.ha.waitForDDL to false.`;
  const condition = { type: 'DisruptionAllowed', status: 'False', reason, message } as const;
  return { conditions: [condition], idleRequeueMs: 2_000 };
}
