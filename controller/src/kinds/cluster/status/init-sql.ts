/** A cluster with `spec.initSql` is not Ready before its primary has run the script. Pure. */

import type { CompleteMysqlCluster, MysqlClusterStatus } from '@radondb/api';
import type { ConditionDraft, ConditionType } from '@radondb/api/status';
import { CONTROLLER_REASONS as R } from '../facts/reasons.ts';
import type { Observation } from '../observation.ts';

export function initSqlConditions(
  cluster: CompleteMysqlCluster | null,
  { cluster: stored, reports }: Pick<Observation, 'cluster' | 'reports'>,
  computed: MysqlClusterStatus,
): readonly ConditionDraft[] {
  const before = (stored['status'] as MysqlClusterStatus | undefined)?.conditions;
  const done = before?.find(({ type, status }) => type === 'Initialized' && status === 'True');
  if (done !== undefined) return [done];
  // A standby receives the result from the active site.
  if (cluster?.spec.initSql === undefined || computed.sites?.role === 'Standby') return [];
  const reported = reports.get(computed.primary ?? '')?.initSql;
  const { state, message } = reported ?? { state: 'running', message: 'Waiting to run it.' };
  const draft = (type: ConditionType, is: boolean, reason: string): ConditionDraft => ({
    type,
    status: is ? 'True' : 'False',
    reason,
    message: `spec.initSql: ${message}`,
  });
  if (state === 'done') return [draft('Initialized', true, R.initSqlDone)];
  if (state === 'skipped') return [draft('Initialized', true, R.initSqlSkipped)];
  const reason = state === 'failed' ? R.initSqlFailed : R.initSqlPending;
  const isReady = computed.conditions?.some((it) => it.type === 'Ready' && it.status === 'True');
  const initialized = draft('Initialized', false, reason);
  // The other causes of Ready=False come first.
  if (isReady !== true) return [initialized];
  const progress = draft(state === 'failed' ? 'Stalled' : 'Reconciling', true, reason);
  return [initialized, draft('Ready', false, reason), progress];
}
