import type { Condition } from '@radondb/api';
import type { Declared } from '@radondb/local-runtime/apply';

interface Progress {
  readonly isSettled: boolean;
  readonly text: string;
}

/** An object is settled when it runs its spec, or when the spec itself defers the rest. */
export function progressOf({ metadata, status }: Declared): Progress {
  if ((status?.observedGeneration ?? -1) < (metadata.generation ?? 0))
    return { isSettled: false, text: 'waiting for the controller' };
  const find = (type: string, value: string): Condition | undefined =>
    status?.conditions?.find((it) => it.type === type && it.status === value);
  const cause =
    find('Stalled', 'True') ??
    find('Paused', 'True') ??
    find('Ready', 'False') ??
    find('Ready', 'Unknown') ??
    find('Reconciling', 'True') ??
    find('ConfigApplied', 'False');
  if (cause === undefined) {
    const isReady = find('Ready', 'True') !== undefined;
    return { isSettled: isReady, text: isReady ? 'Ready' : 'waiting for the controller' };
  }
  const isDeferred =
    cause.type === 'Paused' || ['Hibernated', 'WaitingForWindow'].includes(cause.reason);
  return { isSettled: isDeferred, text: `${cause.message} (${cause.reason})` };
}
