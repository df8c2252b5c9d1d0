import { parseDurationMs } from '../duration.ts';
import type { ProblemRule } from './rule.ts';

export const checkFlowControl: ProblemRule = ({ spec }) => {
  const maxCatchUp = spec.ha.flowControl?.maxCatchUp;
  if (maxCatchUp === undefined || parseDurationMs(maxCatchUp) >= 500) return [];
  return [
    {
      field: 'spec.ha.flowControl.maxCatchUp',
      reason: 'FieldValueInvalid',
      message: 'must be at least 500ms: a shorter backlog cannot be measured reliably',
    },
  ];
};
