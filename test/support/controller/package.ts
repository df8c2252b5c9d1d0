/** The controller's runtime, from one place. */
export * from '@radondb/kube';
export { connectByKubeconfig } from '@radondb/kube/kubeconfig';
export { CONFIG_MAPS, EVENTS, LEASES } from '@radondb/kube/resources';
export { pino } from 'pino';
export { LeadershipLostError, Term } from '../../../lib/kube/src/leader/term.ts';
