/** The undo has changed nothing. The message is a clause that names the cause. */
export class UndoRefusal extends Error {
  override readonly name = 'UndoRefusal';
  /** `conflict`: the rows can be put into side tables. `refused`: they need a restore. */
  readonly outcome: 'conflict' | 'refused';

  constructor(message: string, outcome: UndoRefusal['outcome'] = 'refused') {
    super(message);
    this.outcome = outcome;
  }
}
