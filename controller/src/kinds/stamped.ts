import type { Condition } from '@radondb/api';

/** Keeps the transition time of `before` while the status stays the same. */
export function stamped<Type extends string>(
  draft: Pick<Condition, 'status' | 'reason' | 'message'> & { readonly type: Type },
  before: readonly Condition[] | undefined,
  generation: number | undefined,
  nowMs: number,
): Condition & { type: Type } {
  const known = before?.find(({ type, status }) => type === draft.type && status === draft.status);
  return {
    ...draft,
    lastTransitionTime: known?.lastTransitionTime ?? new Date(nowMs).toISOString(),
    ...(generation !== undefined && { observedGeneration: generation }),
  };
}
