import type { EventLog } from '@radondb/runtime';
import type { ProxyKind } from './backend.ts';
import type { Disconnections } from './disconnections.ts';
import type { HostSource } from './host-restrictions.ts';
import type { KnownAccounts } from './known-accounts.ts';
import type { RouteSource } from './route-table.ts';
import type { SessionFinder, Termination } from './termination.ts';

export interface ProxyOptions {
  /** Port 0 selects a free port. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly kind: ProxyKind;
  readonly routes: RouteSource;
  readonly log: EventLog;
  /** Where closed sessions are counted. By default they are only logged. */
  readonly disconnections?: Pick<Disconnections, 'record' | 'flush'>;
  /** Milliseconds that a new connection waits for a server before it gets an error. */
  readonly waitMs?: number;
  /** New connections that may wait at the same time; one more gets ER_CON_COUNT_ERROR at once. */
  readonly maxWaiting?: number;
  /** The accounts whose unencrypted sessions can move. */
  readonly accounts?: KnownAccounts;
  /** Asked for each new connection. Absent or null: TLS passes through. */
  readonly termination?: () => Termination | null;
  /** Without `termination`: checks the KILL of an unencrypted session on the primary. */
  readonly sessions?: SessionFinder;
  /** Needed unless all clients and servers have loopback addresses. */
  readonly hosts?: HostSource;
  /** Milliseconds that a session waits for the next primary in a switchover. */
  readonly holdMs?: number;
  /** Milliseconds within which read sessions leave the primary once a replica is available. */
  readonly returnMs?: number;
  /** Milliseconds without a command after which a session leaves ahead of a switchover. */
  readonly idleMs?: number;
  /**
   * With `termination`: milliseconds from the greeting until a client must have sent its password.
   */
  readonly loginMs?: number;
}

/** `holdMs` equals `waitMs`, because each step of a switchover can take seconds. */
export const PROXY_DEFAULTS = Object.freeze({
  waitMs: 10_000,
  maxWaiting: 2_000,
  holdMs: 10_000,
  loginMs: 10_000,
  idleMs: 1_000,
  returnMs: 30_000,
});

/** `active` and `waiting` are gauges. The others count since the start. */
export interface ProxyCounters {
  /** Clients joined to a server. */
  readonly active: number;
  /** Clients that connected. */
  readonly accepted: number;
  /** Clients that were sent an error. */
  readonly refused: number;
  /** Clients that were disconnected by a route change. */
  readonly cutOff: number;
  /** Clients that have no server yet. */
  readonly waiting: number;
  /** Sessions that continued on another server. */
  readonly moved: number;
  /** Sessions that planned work closed, by the reason why they could not move. */
  readonly unmoved: Readonly<Record<string, number>>;
}

export interface TcpProxy {
  /** Binds. Resolves with the address taken. @throws the system's error (EADDRINUSE, …). */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  counters(): ProxyCounters;
  /**
   * Closes existing connections between statements where possible. New ones are still served,
   * because a Service takes time to drop the pod. Resolves when the old ones have closed, or after
   * `forMs`.
   */
  drain(forMs: number): Promise<void>;
  /** Stops listening and resets every connection. Resolves when the port is free. */
  close(): Promise<void>;
}
