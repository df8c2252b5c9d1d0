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
            ? `acknowledged writes can be lost: ${ha.quorumLossTimeout} after the majority is lost, the cluster recovers from one member, even if force-deleted pods still serve clients; remove this field to wait for the majority`
            : 'has no effect while spec.ha.failover.enabled is false',
        },
      ];
