/** The controller's runtime: everything between the Kubernetes API and a reconcile function. Knows nothing of MySQL. */
export * from './client/answers.ts';
export * from './client/api-error.ts';
export type { Credentials, KubeConnection, TlsMaterial } from './client/connection.ts';
export { createKubeClient, type KubeClientOptions } from './client/kube-client.ts';
export * from './client/paths.ts';
export { createTransport, type Transport } from './client/transport.ts';
export type { WriteGuard } from './client/write-guard.ts';
export { type Clock, leaseClock, sleep, systemClock } from './clock.ts';
export { EVENT_LIMITS, type EventLimits } from './events/event-book.ts';
export {
  createEventRecorder,
  type EventRecorderOptions,
  type RunningEventRecorder,
} from './events/event-recorder.ts';
export * from './gate.ts';
export { changedBeyondStatus, type KeySource, keysFrom } from './keys-from.ts';
export * from './kube-object.ts';
export {
  type ElectionOptions,
  LEASE_TIMES,
  type LeaseTimes,
  runElected,
  WorkNotEndedError,
} from './leader/run-elected.ts';
export { LeadershipLostError, Term } from './leader/term.ts';
export { createRuntimeMetrics, type RuntimeMetrics } from './metrics.ts';
export type * from './ports.ts';
export * from './reflector/reflector.ts';
export {
  CONTROLLER_TIMES,
  type ControllerOptions,
  type ControllerTimes,
  type RunningController,
  runController,
} from './run-controller.ts';
