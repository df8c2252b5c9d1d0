import type { WarningRule } from './rule.ts';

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
