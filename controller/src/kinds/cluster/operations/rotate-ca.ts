/**
 * Replaces the operator's CA of a cluster. `tls/plan.ts` takes the steps; this tracks them. Pure.
 */
import { STATE_KEYS } from '../../../certificates/certificates.ts';
import { REFUSAL_REMEDY, rotationIdOf, rotationProgress } from '../tls/state.ts';
import { RETRY_HINT } from './checks.ts';
import type { Operation, RequestOf } from './operation.ts';
import { ended, withMessage } from './record.ts';

export const rotateCa: Operation<RequestOf<'rotate-ca'>> = {
  action: 'RotateCA',
  conflictsWith: ({ operation }) => operation === 'rotate-ca',
  validate: (_request, { tls }) =>
    tls.authority['ca.crt'] === undefined
      ? `The cluster has no CA to rotate: see its conditions, ${RETRY_HINT}.`
      : null,
  start: () => ({ message: 'Creating a new CA.' }),
  poll(record, _request, input) {
    const { tls, nowMs } = input;
    if (tls.refusal !== null) {
      const message = `${tls.refusal} ${REFUSAL_REMEDY} A rotation that has begun then continues by itself.`;
      return ended(record, 'Failed', message, input);
    }
    const progress = rotationProgress(tls, nowMs);
    if (progress !== null) return withMessage(record, progress);
    if (tls.authority[STATE_KEYS.rotation] !== rotationIdOf(record)) return record;
    if (tls.behind.length > 0)
      return withMessage(
        record,
        `Step 3 of 3: waiting for ${tls.behind.join(', ')} to drop the old CA.`,
      );
    return ended(
      record,
      'Done',
      'The CA has been replaced, and the old one is not trusted.',
      input,
    );
  },
};
