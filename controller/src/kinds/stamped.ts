import type { Condition } from '@radondb/api';
import type { ConditionDraft } from '@radondb/api/status';

/** Keeps the transition time of `before` while the status stays the same. */
export function stamped(
  draft: ConditionDraft,
  before: readonly Condition[] | undefined,
  generation: number | undefined,
  nowMs: number,
): Condition {
  const known = before?.find(({ type, status }) => type === draft.type && status === draft.status);
  return {
    ...draft,
    lastTransitionTime: known?.lastTransitionTime ?? new Date(nowMs).toISOString(),
    ...(generation !== undefined && { observedGeneration: generation }),
  };
}
