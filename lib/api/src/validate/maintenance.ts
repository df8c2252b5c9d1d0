import { parseDurationMs } from '../duration.ts';
import { WINDOW_LENGTH_MESSAGE } from '../v1/maintenance.ts';
import type { ProblemRule } from './rule.ts';
import { checkSchedule } from './schedule.ts';

export const checkMaintenance: ProblemRule = ({ spec: { maintenance } }) => {
  if (maintenance === undefined) return [];
  const path = 'spec.maintenance';
  const problems = checkSchedule(maintenance, { path, consequence: 'the window would never open' });
  const durationMs = parseDurationMs(maintenance.duration);
  if (durationMs >= 60_000 && durationMs <= 168 * 3_600_000) return problems;
  const field = `${path}.duration`;
  return [...problems, { field, reason: 'FieldValueInvalid', message: WINDOW_LENGTH_MESSAGE }];
};
