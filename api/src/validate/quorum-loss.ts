import { parseDurationMs } from '../duration.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

export const checkQuorumLossTimeout: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.quorumLossTimeout) >= 30_000
    ? []
    : [
        {
          field: 'spec.ha.quorumLossTimeout',
          reason: 'FieldValueInvalid',
          message: 'must be at least 30s: members that only restart must not be given up',
        },
      ];

export const warnOfDegrade: WarningRule = ({ spec: { ha } }) =>
  ha.quorumLossPolicy === 'block'
    ? []
    : [
        {
          field: 'spec.ha.quorumLossPolicy',
          message: ha.failover.enabled
            ? `acknowledged writes can be lost: ${ha.quorumLossTimeout} after the majority is gone, the cluster goes on with what one member has, and pods that were deleted by force and still run would serve beside it; remove the line to have it wait`
            : 'has no effect while spec.ha.failover.enabled is false',
        },
      ];
