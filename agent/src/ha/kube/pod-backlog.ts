/**
 * Annotates the pod with its catch-up time and its running DDL. The controller watches pods, so it
 * updates the estimated failover time and the disruption budget at once. Best effort.
 */
import { differsMuch } from '@radondb/api/status';
import type { Logger } from '@radondb/runtime';
import { tick } from '@radondb/runtime';
import type { PodIdentity } from '../../config/pod-settings.ts';
import { patchPod } from './patch-pod.ts';

const ANNOTATION = 'radondb.com/catch-up-seconds';
const DDL_ANNOTATION = 'radondb.com/running-ddl';
const LOOK_EVERY_MS = 1_000;

/** Resolves when the signal aborts. */
export async function keepBacklogAnnotated(options: {
  readonly member: string;
  /** Zero on the primary. */
  readonly drainMs: () => number;
  readonly hasDdl: () => boolean;
  readonly identity: PodIdentity;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly patch?: typeof patchPod;
}): Promise<void> {
  const { member, drainMs, identity, log, signal, patch = patchPod } = options;
  // Null at first, because an earlier agent of this pod may have left a value.
  let writtenMs: number | null = null;
  let hadDdl = false;
  while (!signal.aborted) {
    const ms = drainMs();
    const seconds = Math.round(ms / 1_000);
    const hasDdl = options.hasDdl();
    if (
      hasDdl !== hadDdl ||
      writtenMs === null ||
      differsMuch(writtenMs, ms) ||
      (ms === 0 && writtenMs > 0)
    ) {
      const annotations = {
        [ANNOTATION]: seconds > 0 ? String(seconds) : null,
        [DDL_ANNOTATION]: hasDdl ? 'true' : null,
      };
      try {
        await patch(identity, { pod: member, value: { metadata: { annotations } } }, signal);
        writtenMs = seconds > 0 ? ms : 0;
        hadDdl = hasDdl;
      } catch (error) {
        log.debug({ error: String(error) }, 'cannot annotate the pod; retrying');
      }
    }
    await tick(LOOK_EVERY_MS, signal);
  }
}
