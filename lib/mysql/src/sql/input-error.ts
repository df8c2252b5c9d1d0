/** The input cannot be imported as it is. The message names the cause and the remedy. */
export class InputError extends Error {
  override readonly name = 'InputError';
  readonly code = 'input';
  /** Null when the line is that of the current statement, or when no line applies. */
  readonly line: number | null;

  constructor(message: string, line: number | null = null) {
    super(message);
    this.line = line;
  }
}
