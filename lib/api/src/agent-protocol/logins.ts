/** What an agent has found by logging in to its own mysqld over the clients' port. */
import { type Static, Type } from 'typebox';
import { text } from './parts.ts';

export const loginReportSchema = Type.Object({
  replicas: Type.Enum(['unchecked', 'accepted', 'refused'], { type: 'string' }),
  /**
   * `unchecked` until mysqld has been open to clients. `needs-writes`: init_connect writes, so
   * clients are refused only while the server is read-only.
   */
  clients: Type.Enum(['unchecked', 'accepted', 'needs-writes', 'refused'], { type: 'string' }),
  /** Why a login was refused. */
  cause: Type.Optional(text),
});

export type LoginReport = Static<typeof loginReportSchema>;

/** Why the member could not serve as the primary; null if nothing is known against it. */
export function loginRefusalOf(
  report: { readonly logins?: LoginReport | undefined } | null | undefined,
): string | null {
  const { replicas, clients, cause } = report?.logins ?? {};
  if (replicas === 'refused') return `refuses replication logins (${cause})`;
  return clients === 'refused' ? `refuses client logins (${cause})` : null;
}
