import { parseDurationMs } from '../duration.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

export const checkQuorumLossTimeout: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.quorumLossTimeout) >= 30_000
    ? []
    : [
        {
          field: 'spec.ha.quorumLossTimeout',
          reason: 'FieldValueInvalid',
          message: 'must be at least 30s, so that a restart is not mistaken for a lost member',
        },
      ];

export const warnOfDegrade: WarningRule = ({ spec: { ha } }) =>
  ha.quorumLossPolicy === 'block'
    ? []
    : [
        {
          field: 'spec.ha.quorumLossPolicy',
          message: ha.failover.enabled
            ? `acknowledged writes can be lost: ${ha.quorumLossTimeout} after the majority is lost, the cluster recovers from the data of one member, and force-deleted pods that are still running would serve clients beside it; remove this field to wait for the majority instead`
            : 'has no effect while spec.ha.failover.enabled is false',
        },
      ];
