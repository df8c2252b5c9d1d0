import { createHmac } from 'node:crypto';

/** All members derive the same password. The suffix satisfies validate_password. */
export function derivedAccount(secret: string, user: string): { user: string; password: string } {
  return { user, password: `${createHmac('sha256', secret).update(user).digest('hex')}Aa-1` };
}
