import { expiryOf } from '../binlog-retention.ts';
import { parseDurationMs } from '../duration.ts';
import { fieldPath } from '../schema/field-problem.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

export const checkBinlogAge: ProblemRule = ({ spec }) => {
  const maxAge = spec.binlog?.maxAge;
  if (maxAge === undefined || parseDurationMs(maxAge) >= 60_000) return [];
  const message = 'must be at least 1m';
  return [{ field: 'spec.binlog.maxAge', reason: 'FieldValueInvalid', message }];
};

export const warnOfBinlogExpiry: WarningRule = ({ spec }) => {
  const expiry = expiryOf(spec.mysql.config);
  if (expiry === null || spec.binlog?.maxAge === undefined) return [];
  const field = fieldPath(['spec', 'mysql', 'config', expiry.name]);
  return [{ field, message: 'has no effect, because spec.binlog.maxAge takes precedence' }];
};
