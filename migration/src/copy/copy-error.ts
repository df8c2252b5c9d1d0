/** SOURCE_CHANGED and NO_SNAPSHOT are temporary: the copy can simply be started again. */
export class CopyError extends Error {
  override readonly name = 'CopyError';
  readonly code: 'SOURCE_CHANGED' | 'NO_SNAPSHOT' | 'TARGET_NOT_EMPTY' | 'COPY_FAILED';

  constructor(code: CopyError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export function sourceChanged(what: string): CopyError {
  return new CopyError(
    'SOURCE_CHANGED',
    `${what} changed on the source during the copy, so the copy has to start again. Do not run DDL on the source until the copy has finished.`,
  );
}
