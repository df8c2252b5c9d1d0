/** The rules for `spec.ha`. */
import { parseDurationMs } from '../duration.ts';
import { invalid } from './problems.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

const MAX_FAILOVER_DELAY_MS = 3_600_000;

export const checkFailoverDelay: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.failover.delay) <= MAX_FAILOVER_DELAY_MS
    ? []
    : [
        invalid(
          'spec.ha.failover.delay',
          'must be at most 1h: to disable automatic failover, set spec.ha.failover.enabled to false',
        ),
      ];

export const warnOfFailoverOff: WarningRule = ({ spec }) =>
  spec.ha.failover.enabled || spec.replicas === 1
    ? []
    : [
        {
          field: 'spec.ha.failover.enabled',
          message:
            'automatic failover is disabled: if the primary fails, writes stop until it returns or this field is set to true',
        },
      ];

export const checkQuorumLossTimeout: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.quorumLossTimeout) >= 30_000
    ? []
    : [
        invalid(
          'spec.ha.quorumLossTimeout',
          'must be at least 30s, so that a restart is not mistaken for a lost member',
        ),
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

export const checkMaxLag: ProblemRule = ({ spec }) =>
  parseDurationMs(spec.ha.maxLag) >= 1_000
    ? []
    : [invalid('spec.ha.maxLag', 'must be at least 1s: members are polled twice a second')];

export const checkFlowControl: ProblemRule = ({ spec }) => {
  const maxCatchUp = spec.ha.flowControl?.maxCatchUp;
  if (maxCatchUp === undefined || parseDurationMs(maxCatchUp) >= 500) return [];
  return [
    invalid(
      'spec.ha.flowControl.maxCatchUp',
      'must be at least 500ms: a shorter backlog cannot be measured reliably',
    ),
  ];
};
