import { CROWDED, hostOf, type Session } from '@radondb/agent-client/activity';
import { formatMs } from '@radondb/api/history';
import { escapeControls } from '@radondb/api/logs';
import { renderTable } from '../output/table.ts';
import type { Terminal } from '../terminal.ts';
import type { Activity, DigestActivity, LockWait } from './activity.ts';

type Table = readonly (readonly string[])[];
type Section = readonly [name: string, header: readonly string[], rows: Table];

/** @param height the most lines; the tables are shortened evenly to fit */
export function activityLines(
  title: string,
  activity: Activity,
  { paint }: Pick<Terminal, 'paint'>,
  height: number = Number.POSITIVE_INFINITY,
): readonly string[] {
  const { queriesPerSecond, connections, lockWaits, sessions, digests } = activity;
  const isCrowded = connections.open + connections.internal >= connections.max * CROWDED;
  const sections: readonly Section[] = [
    sessionSection('Blocked applier', activity.blockedAppliers),
    sessionSection('Running DDL', activity.ddl),
    ['Lock waits', ['WAITER', 'WAIT', 'LOCK', 'HOLDER', 'STATEMENT'], lockWaits.map(waitRow)],
    sessionSection('Lock holders', holdersOf(lockWaits)),
    sessionSection('Active sessions', sessions),
    [
      'Connections by account',
      ['USER', 'HOST', 'SESSIONS', 'ACTIVE'],
      activity.accounts.map((it) => [it.user, hostOf(it), String(it.sessions), String(it.active)]),
    ],
    sessionSection('Idle sessions', isCrowded ? activity.idleSessions : []),
    [
      'Statement digests',
      [
        'TIME/s',
        'CALLS/s',
        'TOTAL',
        'CALLS',
        'AVERAGE',
        'ROWS/CALL',
        'DIGEST',
        'SCHEMA',
        'STATEMENT',
      ],
      digests.map(digestRow),
    ],
  ];
  const summary = [
    `${Math.round(queriesPerSecond)} queries/s`,
    `${connections.open} of ${connections.max} connections`,
    `${connections.active} active`,
    ...(isCrowded ? [`${connections.internal} more used by the operator`] : []),
    lockWaits.length === 0 ? 'no lock waits' : paint('red', 'lock waits'),
    ...(activity.blockedAppliers.length > 0 ? [paint('red', 'replication is blocked')] : []),
  ];
  const linesOf = (rows: number): readonly string[] => [
    `${paint('bold', title)}  ${summary.join(', ')}`,
    ...sections.flatMap(([name, header, table]) => {
      if (table.length === 0) return [];
      const cells = table.slice(0, rows).map((row) => row.map(oneLine));
      const [head = '', ...body] = renderTable(header, cells);
      return ['', paint('bold', name), paint('dim', head), ...body];
    }),
  ];
  let rows = Math.max(...sections.map(([, , table]) => table.length));
  while (rows > 1 && linesOf(rows).length > height) rows -= 1;
  return linesOf(rows);
}

function sessionSection(name: string, sessions: readonly Session[]): Section {
  const header = [
    'ID',
    'USER',
    'HOST',
    'SCHEMA',
    'TIME',
    'TRX',
    'STATE',
    'CURRENT OR LAST STATEMENT',
  ];
  return [name, header, sessions.map(sessionRow)];
}

function holdersOf(waits: readonly LockWait[]): readonly Session[] {
  const holders = waits.flatMap(({ holder, isRootCause }) => (isRootCause && holder) || []);
  return [...new Map(holders.map((it) => [it.id, it])).values()];
}

function waitRow({ kind, object, waiter, holder }: LockWait): readonly string[] {
  const holderId = holder === null ? 'no session' : String(holder.id);
  return [String(waiter.id), `${waiter.seconds}s`, `${kind} ${object}`, holderId, waiter.statement];
}

function sessionRow(session: Session): readonly string[] {
  const { id, user, schema, seconds, transactionSeconds, command, state, statement } = session;
  const idle = transactionSeconds === null ? 'idle' : 'idle in transaction';
  const percent = session.progressPercent;
  const doing =
    typeof percent === 'number' ? `${percent}% ${state}` : (state || command).slice(0, 32);
  return [
    String(id),
    session.person ?? user,
    hostOf(session),
    schema ?? '-',
    `${seconds}s`,
    transactionSeconds === null ? '-' : `${transactionSeconds}s`,
    command === 'Sleep' ? idle : doing,
    statement,
  ];
}

function digestRow(digest: DigestActivity): readonly string[] {
  const { msPerSecond, callsPerSecond, totalMs, calls, schema, statement } = digest;
  return [
    formatMs(msPerSecond),
    String(callsPerSecond),
    formatMs(totalMs),
    String(calls),
    formatMs(totalMs / Math.max(1, calls)),
    String(Math.round(digest.rowsPerCall)),
    digest.digest.slice(0, 16) || '-',
    schema ?? '-',
    statement,
  ];
}

export function oneLine(text: string): string {
  return escapeControls(text.replaceAll(/\s+/g, ' '));
}
