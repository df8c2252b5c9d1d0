/** SOURCE_CHANGED and NO_SNAPSHOT are temporary: the copy can simply be continued later. */
export class CopyError extends Error {
  override readonly name = 'CopyError';
  readonly code: 'SOURCE_CHANGED' | 'NO_SNAPSHOT' | 'TARGET_NOT_EMPTY' | 'COPY_FAILED';

  constructor(code: CopyError['code'], message: string) {
    super(message);
    this.code = code;
  }
}
