import { parseDurationMs } from '../duration.ts';
import { readQuantity } from '../quantity.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { MINIMUM_MESSAGE } from '../v1/autoscale.ts';
import type { ProblemRule } from './rule.ts';

export const checkAutoscale: ProblemRule = ({ spec: { readers } }) => {
  if (readers.autoscale === undefined) return [];
  const { minReplicas = 0, maxReplicas, target } = readers.autoscale;
  const problems: FieldProblem[] = [];
  const refuse = (field: string, message: string): void => {
    problems.push({ field: `spec.readers.${field}`, reason: 'FieldValueInvalid', message });
  };
  if (minReplicas > maxReplicas) refuse('autoscale.minReplicas', MINIMUM_MESSAGE);
  if (Object.keys(target).length === 0)
    refuse('autoscale.target', 'must set at least one of cpu, activeSessions and connections');
  const cores = target.cpu === undefined ? 1 : (readQuantity(String(target.cpu)) ?? 0);
  if (cores < 0.1 || cores > 1_024)
    refuse('autoscale.target.cpu', 'must be between 100m and 1024 cores');
  if (parseDurationMs(readers.delay) > 0)
    refuse('delay', 'cannot be combined with autoscale, because delayed readers serve no reads');
  return problems;
};
