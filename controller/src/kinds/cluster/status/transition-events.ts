import type { FieldProblem, MysqlCluster } from '@radondb/api';
import { EVENT_REASONS, type PlannedEvent } from '../actions.ts';
import type { Observation } from '../observation.ts';

/** Events for what has changed since the stored status: an invalid spec, or a new primary. */
export function transitionEvents(
  { cluster, reports }: Observation,
  problems: readonly FieldProblem[],
): readonly PlannedEvent[] {
  const events: PlannedEvent[] = [];
  const before = cluster['status'] as MysqlCluster['status'];
  const wasInvalid = before?.conditions?.some(({ reason }) => reason === EVENT_REASONS.invalidSpec);
  if (problems.length > 0 && wasInvalid !== true) {
    const note = problems.map(({ field, message }) => `${field} ${message}`).join('; ');
    events.push({ type: 'Warning', reason: EVENT_REASONS.invalidSpec, action: 'Validate', note });
  }
  const logs = [...reports.values()].flatMap((report) => (report === null ? [] : [report.log]));
  const latest = logs.toSorted((a, b) => b.epoch - a.epoch)[0];
  if (
    latest?.phase === 'open' &&
    latest.primary !== null &&
    before?.primary !== undefined &&
    latest.primary !== before.primary
  ) {
    const note = `${latest.primary} is now the primary (epoch ${latest.epoch}); the previous primary was ${before.primary}`;
    events.push({ type: 'Normal', reason: EVENT_REASONS.failover, action: 'ElectPrimary', note });
  }
  return events;
}
