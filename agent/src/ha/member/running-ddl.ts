import type { RunningDdl } from '@radondb/api/agent-protocol';
import type { Needs } from './context.ts';

/** An application that creates or truncates tables all the time must not block planned work. */
const LONG_SECONDS = 2;

/** The DDL statement that a switchover or a stop of this member would roll back. */
export function longDdl(context: Needs<'observed' | 'server'>): RunningDdl | null {
  const ddl = recentDdl(context);
  return ddl === context.observed.observation?.ddl ? ddl : null;
}

/** Also a statement that has just ended, so that no eviction slips in before its replay is seen. */
export function recentDdl({ observed, server }: Needs<'observed' | 'server'>): RunningDdl | null {
  if (server.state !== 'up' || observed.hung) return null;
  return observed.lastDdl.findLast((it) => it !== undefined && it.seconds >= LONG_SECONDS) ?? null;
}
