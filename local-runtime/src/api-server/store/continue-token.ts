import { recordOf, tryParseJson } from '@radondb/api';
import { badRequest } from '../status-error.ts';

/** The position of a paginated list: its revision, and the last key that was returned. */
export interface ContinueToken {
  readonly revision: number;
  readonly after: string;
}

export function encodeContinue({ revision, after }: ContinueToken): string {
  return Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: revision, start: after })).toString(
    'base64url',
  );
}

/** @throws StatusError 400 */
export function decodeContinue(token: string): ContinueToken {
  const { rv, start } = recordOf(tryParseJson(Buffer.from(token, 'base64url').toString()));
  if (typeof rv === 'number' && typeof start === 'string') return { revision: rv, after: start };
  throw badRequest('continue key is not valid');
}
