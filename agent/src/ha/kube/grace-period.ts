import { recordOf } from '@radondb/api';
import { type Logger, messageOf, timeoutSignal } from '@radondb/runtime';
import type { PodIdentity } from '../../config/pod-settings.ts';
import { patchPod } from './patch-pod.ts';

const ANSWER_MS = 3_000;

/**
 * The time between SIGTERM and the kubelet's SIGKILL, or null if it is unknown. It is read when the
 * signal arrives, because a deletion can override the value in the pod's spec.
 */
export async function readGraceMs(
  identity: PodIdentity,
  pod: string,
  log: Logger,
): Promise<number | null> {
  try {
    // An empty patch returns the pod, and needs no further permission.
    const text = await patchPod(identity, { pod, value: {} }, timeoutSignal(ANSWER_MS));
    const { metadata, spec } = recordOf(JSON.parse(text ?? '{}'));
    const seconds =
      recordOf(metadata)['deletionGracePeriodSeconds'] ??
      recordOf(spec)['terminationGracePeriodSeconds'];
    log.info({ seconds }, "read the pod's grace period");
    return typeof seconds === 'number' && seconds > 0 ? seconds * 1_000 : null;
  } catch (error) {
    log.warn(
      { error: messageOf(error) },
      "cannot read the pod's grace period; only the kubelet limits the shutdown",
    );
    return null;
  }
}
