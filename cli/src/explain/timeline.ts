/** A change of primary as a table of what was reached and how long it took. Pure. */
import type { FailoverStatus } from '@radondb/api';
import { renderTable } from '../output/table.ts';
import type { Terminal } from '../terminal.ts';

/** What each step means, in the order in which they come. */
const MEANING: Readonly<Record<string, string>> = Object.freeze({
  clientsLeft: 'proxies stopped sending new statements to the old primary and drained running ones',
  shut: 'the old primary disconnected its remaining clients',
  quiet: 'no commit on the old primary is waiting for an acknowledgement',
  readOnly: 'the old primary is read-only',
  targetHasAll: 'the target has applied all transactions of the old primary',
  earlierEpochs: 'earlier epochs of this outage ended before their primary accepted writes',
  revoked: 'the old epoch is revoked: members stop acknowledging its writes',
  elected: 'a quorum has promised, and a member with every acknowledged write is elected',
  drained: 'the new primary has applied its relay log',
  applierStopped: 'its replication applier has stopped',
  recorded: 'its primary role is recorded on disk',
  semiSync: 'semi-synchronous replication is enabled',
  binlogBegun: 'it has rotated its binlog, so that replicas find their position quickly',
  prepared: 'it is writable, with clients still blocked',
  barrier: 'replicas have acknowledged its first transaction',
  opened: 'it accepts clients',
});
const BAR_WIDTH = 24;

/** @param isLatest false: a later epoch exists, so this one was given up unless it opened */
export function timelineLines(
  failover: FailoverStatus,
  terminal: Terminal,
  isLatest = true,
): readonly string[] {
  const { epoch, kind, cause, from, to, noticedAt, unavailableMs, steps } = failover;
  const who = from === undefined ? `${to ?? 'nobody yet'}` : `${from} → ${to ?? 'nobody yet'}`;
  const unfinished = isLatest ? 'still without writes' : 'given up; counted in the next epoch';
  const away =
    kind === 'bootstrap'
      ? 'the first primary'
      : unavailableMs === undefined
        ? unfinished
        : `${unavailableMs} ms without writes`;
  const total = Math.max(unavailableMs ?? 0, ...steps.map(({ afterMs }) => afterMs), 1);
  let last = 0;
  const rows = steps.map(({ name, afterMs }) => {
    const tookMs = Math.max(0, afterMs - last);
    const row = [
      `  +${text(afterMs)}`,
      `${text(tookMs)}`,
      bar(last / total, tookMs / total),
      name,
      terminal.paint('dim', MEANING[name] ?? ''),
    ];
    last = afterMs;
    return row;
  });
  return [
    `${terminal.paint('bold', `epoch ${epoch}`)}  ${kind}  ${who}  ${terminal.paint(kind === 'failover' ? 'yellow' : 'green', away)}`,
    `  ${noticedAt}  ${cause}`,
    ...(rows.length === 0
      ? ['  No steps were reported.']
      : renderTable(['  AFTER', 'TOOK', '', 'REACHED', ''], rows)),
  ];
}

function bar(begin: number, length: number): string {
  const from = Math.min(BAR_WIDTH - 1, Math.floor(begin * BAR_WIDTH));
  const width = Math.max(1, Math.min(BAR_WIDTH - from, Math.round(length * BAR_WIDTH)));
  return `${' '.repeat(from)}${'█'.repeat(width)}`.padEnd(BAR_WIDTH);
}

function text(ms: number): string {
  return `${ms < 10 && ms % 1 !== 0 ? ms.toFixed(1) : Math.round(ms)} ms`;
}
