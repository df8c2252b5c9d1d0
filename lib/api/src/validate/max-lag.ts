import { parseDurationMs } from '../duration.ts';
import type { ProblemRule } from './rule.ts';

export const checkMaxLag: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.maxLag) >= 1_000
    ? []
    : [
        {
          field: 'spec.ha.maxLag',
          reason: 'FieldValueInvalid',
          message: 'must be at least 1s: members are polled twice a second',
        },
      ];
