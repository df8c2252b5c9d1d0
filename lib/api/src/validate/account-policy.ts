import { parseTimeUs } from '../restore-point.ts';
import { forbidden } from './problems.ts';
import type { UserRule } from './rule.ts';
import { checkSchedule } from './schedule.ts';

export const checkExpiry: UserRule = ({ spec: { expiresAt } }) =>
  expiresAt === undefined || parseTimeUs(expiresAt) !== null
    ? []
    : [{ field: 'spec.expiresAt', reason: 'FieldValueInvalid', message: 'is not a valid time' }];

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
