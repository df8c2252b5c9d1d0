/** Which sessions the selectors of `kill-session` mean. Pure. */
import {
  ageOf,
  groupSessions,
  hostOf,
  type Sample,
  type Thread,
} from '@radondb/agent-client/activity';
import { renderTable } from '../output/table.ts';
import { oneLine } from './render.ts';

/** A session must match all that are given. The times are in milliseconds. */
export interface Selectors {
  readonly user?: string;
  readonly host?: string;
  readonly idle?: number;
  readonly olderThan?: number;
  readonly digest?: string;
  readonly query?: boolean;
}

export function selectSessions({ sessions }: Sample, by: Selectors): readonly Thread[] {
  const mustRun = by.query === true || (by.digest !== undefined && by.idle === undefined);
  return [...sessions.values()]
    .filter((it) => it.isClient && !it.command.startsWith('Binlog Dump'))
    .filter((it) => by.user === undefined || it.user === by.user || it.person === by.user)
    .filter((it) => by.host === undefined || it.host === by.host)
    .filter(
      (it) => by.idle === undefined || (it.command === 'Sleep' && 1_000 * it.seconds >= by.idle),
    )
    .filter((it) => 1_000 * ageOf(it) >= (by.olderThan ?? 0))
    .filter((it) => it.digest.startsWith(by.digest ?? '') && !(mustRun && it.command === 'Sleep'));
}

/** One row for each account, host and running statement. */
export function selectionLines(sessions: readonly Thread[]): readonly string[] {
  const doing = (it: Thread): string =>
    it.command === 'Sleep' ? 'idle' : it.normalized.slice(0, 100);
  const keyOf = (it: Thread): string =>
    [it.person ?? it.user, hostOf(it), doing(it)].map(oneLine).join('\n');
  const rows = groupSessions(sessions, keyOf).map(([key, all]) => [
    String(all.length),
    String(all.filter((it) => it.transactionSeconds !== null).length),
    ...key.split('\n'),
  ]);
  return renderTable(['SESSIONS', 'IN TRANSACTION', 'USER', 'HOST', 'STATEMENT'], rows);
}
