import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { UserInfo } from '../admission/request.ts';
import { StatusError } from '../status-error.ts';

/**
 * Issues and verifies bearer tokens. A token contains its user and is signed with the key of the
 * data folder, so the server stores no tokens.
 */
export class Tokens {
  readonly #key: Buffer;

  constructor(key: Buffer) {
    this.#key = key;
  }

  issue(user: UserInfo): string {
    const claims = Buffer.from(JSON.stringify(user)).toString('base64url');
    return `${claims}.${this.#sign(claims)}`;
  }

  /** @returns null for a token that was not issued here. */
  read(token: string): UserInfo | null {
    const [claims = '', signature = ''] = token.split('.');
    const expected = createHash('sha256').update(this.#sign(claims)).digest();
    const given = createHash('sha256').update(signature).digest();
    if (!timingSafeEqual(expected, given)) return null;
    return JSON.parse(Buffer.from(claims, 'base64url').toString()) as UserInfo;
  }

  #sign(claims: string): string {
    return createHmac('sha256', this.#key).update(claims).digest('base64url');
  }
}

/** @throws StatusError 401 */
export function authenticate(headers: IncomingHttpHeaders, tokens: Tokens): UserInfo {
  const [scheme, token = ''] = (headers.authorization ?? '').split(' ');
  const user = scheme?.toLowerCase() === 'bearer' ? tokens.read(token) : null;
  if (user === null) throw new StatusError(401, 'Unauthorized', 'Unauthorized');
  const impersonated = headers['impersonate-user'];
  const authenticated = [...user.groups, 'system:authenticated'];
  if (typeof impersonated !== 'string') return { ...user, groups: authenticated };
  const groups = headers['impersonate-group']?.toString().split(',') ?? [];
  const asked = groups.map((one) => one.trim());
  return { username: impersonated, groups: [...asked, 'system:authenticated'] };
}
