import type { UndoRetry } from '@radondb/api/agent-protocol';

/** The undo has changed nothing. The message is a clause that names the cause. */
export class UndoRefusal extends Error {
  override readonly name = 'UndoRefusal';
  /** `conflict`: the rows can be put into side tables. `refused`: they need a restore. */
  readonly outcome: 'conflict' | 'refused';
  readonly retry: UndoRetry | undefined;

  constructor(message: string, outcome: UndoRefusal['outcome'] = 'refused', retry?: UndoRetry) {
    super(message);
    this.outcome = outcome;
    this.retry = retry;
  }
}
