import { parseDurationMs } from '../duration.ts';
import { READERS_SUFFIX } from '../names.ts';
import { readQuantity } from '../quantity.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { MINIMUM_MESSAGE } from '../v1/autoscale.ts';
import { forbidden, invalid } from './problems.ts';
import type { ProblemRule } from './rule.ts';

const LONGEST_MS = 720 * 3_600_000;

export const checkReadersDelay: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.readers.delay) <= LONGEST_MS
    ? []
    : [
        invalid(
          'spec.readers.delay',
          'must be at most 720h: unapplied relay logs are kept on the volume',
        ),
      ];

/** With this suffix, the StatefulSet and pods could collide with another cluster's readers. */
export const checkName: ProblemRule = ({ metadata }) =>
  metadata.name.endsWith(READERS_SUFFIX)
    ? [
        forbidden(
          'metadata.name',
          `must not end with ${READERS_SUFFIX}: that suffix is reserved for the readers of a cluster`,
        ),
      ]
    : [];

export const checkAutoscale: ProblemRule = ({ spec: { readers } }) => {
  if (readers.autoscale === undefined) return [];
  const { minReplicas = 0, maxReplicas, target } = readers.autoscale;
  const problems: FieldProblem[] = [];
  const refuse = (field: string, message: string): void => {
    problems.push(invalid(`spec.readers.${field}`, message));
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
