/** What a proxy needs to terminate TLS, and so to move the sessions of any account. */
import type { TlsMaterial } from '@radondb/agent-client';
import type { InspectSessionsAnswer, LocateSessionAnswer } from '@radondb/api/agent-protocol';

export interface Termination {
  /** The certificate for clients, and the CAs of mysqld. It is the same object until they change. */
  tls(): TlsMaterial;
  /** A name that the certificate of every mysqld covers. */
  readonly serverName: string;
  /** Calls `inspectSessions` of that member's agent. */
  inspect(member: string, ids: number[]): Promise<InspectSessionsAnswer>;
  /** Calls `locateSession` of that member's agent. */
  locate(member: string, id: number): Promise<LocateSessionAnswer>;
}
