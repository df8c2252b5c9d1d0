/** Sends `spec.readOnly` to the primary, and reports whether it is in effect. Pure. */
import type { CompleteMysqlCluster, MemberReport } from '@radondb/api';
import { type ConditionDraft, draftsOf } from '@radondb/api/status';
import { openPrimary } from '../facts/open-primary.ts';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';

/** A cutover waits for the condition. */
const SOON_MS = 250;
const draft = draftsOf('ReadOnly');

/** @param isInForce false while the cluster is paused or its spec is invalid */
export function planReadOnly(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  isInForce: boolean,
): FeaturePlan {
  const stored = storedStatus(observation).conditions?.find(({ type }) => type === 'ReadOnly');
  const primary = openPrimary(observation);
  const isRecorded = primary === null ? stored?.status === 'True' : primary.log.readOnly === true;
  const isWanted = cluster === null ? isRecorded : cluster.spec.readOnly === true;
  if (!isWanted && !isRecorded && stored === undefined) return {};
  const condition = isWanted ? whileWanted(primary, stored) : whileUnwanted(primary, stored);
  if (!isInForce || primary === null) return { conditions: [condition] };
  const order = { do: 'set-read-only', member: primary.member, readOnly: isWanted } as const;
  return {
    conditions: [condition],
    ...(isWanted !== isRecorded && { actions: [order] }),
    isBusy: condition.reason === R.readOnlyPending || condition.reason === R.readOnlyEnding,
    ...(isWanted &&
      isRecorded &&
      condition.reason === R.readOnlyPending &&
      primary.readOnly?.obstacle === undefined && { busyRequeueMs: SOON_MS }),
  };
}

function whileWanted(primary: MemberReport | null, stored?: ConditionDraft): ConditionDraft {
  const pending = (why: string): ConditionDraft =>
    draft('False', R.readOnlyPending, `Clients may still write: ${why}.`);
  const inForce = draft(
    'True',
    R.readOnlyInForce,
    'No client can write, whichever member is the primary, until spec.readOnly is false.',
  );
  // The next primary opens read-only, so a failover changes nothing.
  const wasInForce = stored?.status === 'True';
  if (primary === null) return wasInForce ? inForce : pending('waiting for a primary');
  if (primary.log.readOnly !== true)
    return pending(
      'the members have not recorded spec.readOnly yet. If this persists, check that the cluster is not paused, and see its events',
    );
  if (primary.site?.role === 'standby')
    return draft(
      'False',
      R.readOnlyReplicating,
      'The cluster applies the changes of its source or of the active site. It will be read-only after a cutover or promotion.',
    );
  const { isEnforced = false, obstacle } = primary.readOnly ?? {};
  if (obstacle !== undefined) return pending(obstacle);
  return isEnforced || wasInForce ? inForce : pending(`${primary.member} is setting read_only`);
}

function whileUnwanted(primary: MemberReport | null, stored?: ConditionDraft): ConditionDraft {
  const isOver =
    primary === null
      ? stored?.reason === R.readWrite
      : primary.log.readOnly !== true && primary.readOnly === undefined;
  return isOver
    ? draft('False', R.readWrite, 'spec.readOnly is false.')
    : draft('Unknown', R.readOnlyEnding, 'Waiting for the primary to accept writes again.');
}
