/** Reports members whose agent refuses to start, and therefore cannot report that itself. Pure. */
import { CONDITION_REASONS, type Condition, recordOf } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { isPodReady } from '../pod-facts.ts';
import { MYSQL_CONTAINER } from '../resources/pod-template.ts';

/** The agent's exit code for a cause that a restart does not remove (sysexits.h). */
const EX_CONFIG = 78;

export function failedAgentConditions(
  { objects, reports }: Pick<Observation, 'objects' | 'reports'>,
  pods: readonly { readonly name: string }[],
): readonly Pick<Condition, 'type' | 'status' | 'reason' | 'message'>[] {
  const failures = pods.flatMap(({ name: member }) => {
    const status = objects.get(objectKey('Pod', member))?.['status'];
    // The last exit stays in the status after a successful start.
    const cause = reports.get(member) || isPodReady(status) ? null : whyRefused(status);
    return cause === null ? [] : [`${member} cannot start: ${cause}`];
  });
  if (failures.length === 0) return [];
  const reason = CONDITION_REASONS.memberFailed;
  const idle = 'Manual action is required: see the condition Stalled.';
  return [
    { type: 'Stalled', status: 'True', reason, message: `${failures.join('; ')}.` },
    { type: 'Reconciling', status: 'False', reason, message: idle },
  ];
}

function whyRefused(status: unknown): string | null {
  const { containerStatuses } = recordOf(status);
  const { state, lastState } = recordOf(
    (Array.isArray(containerStatuses) ? containerStatuses : []).find(
      (it) => recordOf(it)['name'] === MYSQL_CONTAINER,
    ),
  );
  const ended = recordOf(state)['terminated'] ?? recordOf(lastState)['terminated'];
  const { exitCode, message } = recordOf(ended);
  if (exitCode !== EX_CONFIG) return null;
  if (typeof message === 'string' && message !== '') return message;
  // One such exit can be due to a ConfigMap that the kubelet has not updated yet.
  const isRepeated = recordOf(recordOf(state)['waiting'])['reason'] === 'CrashLoopBackOff';
  return isRepeated ? 'see the log of its agent' : null;
}
