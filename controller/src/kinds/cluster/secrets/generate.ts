import { randomBytes } from 'node:crypto';

/**
 * 128 random bits, with no character that is special in a DSN, a shell or my.cnf. It must not be
 * longer: MySQL truncates SOURCE_PASSWORD to 32 characters, and replication could not log in.
 */
export function newPassword(): string {
  return randomBytes(16).toString('hex');
}

export function newInternalPasswords(): Record<'agent' | 'replication', string> {
  return { agent: newPassword(), replication: newPassword() };
}
