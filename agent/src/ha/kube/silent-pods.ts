/**
 * Removes unreachable members from the Services. After a node failure, Kubernetes keeps sending
 * clients there for most of a minute. The primary notices within seconds, and marks the pod as not
 * ready. A healthy kubelet reverts that at once.
 */
import type { Logger } from '@radondb/runtime';
import { tick } from '@radondb/runtime';
import type { PodIdentity } from '../../config/pod-settings.ts';
import { type PodPatch, patchPod } from './patch-pod.ts';

const LOOK_EVERY_MS = 500;

/** @param now ISO 8601 */
export function notReady(pod: string, now: string): PodPatch {
  const condition = {
    ...{ type: 'Ready', status: 'False', reason: 'MemberSilent', lastTransitionTime: now },
    message: 'The primary receives no health reports from this member.',
  };
  return { pod, of: 'status', value: { status: { conditions: [condition] } } };
}

/** Resolves when the signal aborts. Best effort, as with the role labels. */
export async function keepSilentPodsOut(options: {
  /** The members that send no health reports. Empty unless this member is the primary. */
  readonly silent: () => readonly string[];
  readonly identity: PodIdentity;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly patch?: typeof patchPod;
}): Promise<void> {
  const { silent, identity, log, signal, patch = patchPod } = options;
  let marked: ReadonlySet<string> = new Set();
  let before: readonly string[] = [];
  while (!signal.aborted) {
    const now = silent();
    // Require two checks in a row, because this process may have stalled with reports unread.
    const lasting = now.filter((member) => before.includes(member));
    before = now;
    const done = await Promise.all(
      lasting.map(async (member) => {
        if (marked.has(member)) return [member];
        try {
          await patch(identity, notReady(member, new Date().toISOString()), signal);
          log.info({ peer: member }, 'marked the pod of an unreachable member as not ready');
          return [member];
        } catch (error) {
          log.debug({ peer: member, error: String(error) }, 'cannot patch a pod; retrying');
          return [];
        }
      }),
    );
    marked = new Set(done.flat());
    await tick(LOOK_EVERY_MS, signal);
  }
}
