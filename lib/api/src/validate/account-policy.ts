import { parseDurationMs } from '../duration.ts';
import { parseTimeUs } from '../restore-point.ts';
import { forbidden, invalid } from './problems.ts';
import type { UserRule } from './rule.ts';
import { checkSchedule } from './schedule.ts';

export const checkExpiry: UserRule = ({ spec: { expiresAt } }) =>
  expiresAt === undefined || parseTimeUs(expiresAt) !== null
    ? []
    : [invalid('spec.expiresAt', 'is not a valid time')];

export const checkPasswordRotation: UserRule = ({ spec }) => {
  const path = 'spec.passwordRotation';
  if (spec.passwordRotation === undefined) return [];
  if (spec.passwordSecretRef !== undefined)
    return [forbidden(path, 'applies only to a generated password: remove spec.passwordSecretRef')];
  return checkSchedule(spec.passwordRotation, { path, consequence: 'the password never changes' });
};

export const checkAudit: UserRule = ({ metadata, spec: { audit, administrator, clusterRef } }) => {
  if (audit === undefined) return [];
  if (administrator === true)
    return [
      forbidden(
        'spec.audit',
        'cannot be combined with administrator, because the account could create one that is not audited',
      ),
    ];
  return (metadata.namespace ?? clusterRef.namespace) === clusterRef.namespace
    ? []
    : [
        forbidden(
          'spec.audit',
          `is allowed only in the namespace of the cluster, ${clusterRef.namespace}, because it slows down all accounts`,
        ),
      ];
};

const WEEK_MS = 168 * 3_600_000;

export const checkKeepOldPassword: UserRule = ({ spec }) =>
  parseDurationMs(spec.keepOldPassword) <= WEEK_MS
    ? []
    : [invalid('spec.keepOldPassword', 'must be at most 168h (one week)')];

export const checkAdministrator: UserRule = ({ metadata: { namespace }, spec }) => {
  if (spec.administrator !== true) return [];
  const home = spec.clusterRef.namespace;
  const messages = [
    // A manifest gets its namespace when it is applied, and is checked again then.
    (namespace ?? home) !== home &&
      `is allowed only in the namespace of the cluster, ${home}, because the account controls every schema`,
    spec.binlogAccess === true &&
      'cannot be combined with binlogAccess, because the account could pass its access on: declare another MysqlUser for the binary log',
  ];
  return messages.flatMap((message) => (message ? forbidden('spec.administrator', message) : []));
};
