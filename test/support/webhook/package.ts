/** The package under test, from one place. */

export * from '@radondb/kube/webhook-certificates';
export * from '@radondb/webhook';
export * from '../../../lib/kube/src/webhook-certificates/apply-step.ts';
export * from '../../../lib/kube/src/webhook-certificates/rotate.ts';
export * from '../../../lib/kube/src/webhook-certificates/store.ts';
export { parseAdmissionReview } from '../../../webhook/src/review/admission-review.ts';
export { reviewDefault, reviewValidate } from '../../../webhook/src/review.ts';
export type { RunningWebhook, WebhookOptions } from '../../../webhook/src/server.ts';
