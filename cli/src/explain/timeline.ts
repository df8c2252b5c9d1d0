/** A change of primary as a table of what was reached and how long it took. Pure. */
import type { FailoverStatus } from '@radondb/api';
import { renderTable } from '../output/table.ts';
import type { Terminal } from '../terminal.ts';

/** What each step means, in the order in which they come. */
const MEANING: Readonly<Record<string, string>> = Object.freeze({
  clientsLeft:
    'proxies begin nothing new on the old primary; what was under way has ended, or had its time',
  shut: 'the old primary has shut out whoever had not left',
  quiet: 'none of its commits waits for an acknowledgement',
  readOnly: 'it takes no writes from anybody',
  targetHasAll: 'the next primary has applied all that it wrote',
  earlierEpochs: 'earlier epochs of this outage ended before their primary accepted writes',
  revoked: 'the old primaryship is over in the log: every member promises not to write for it',
  elected: 'a quorum has promised; a member that holds every acknowledged write is elected',
  drained: 'it has applied everything that it had received',
  applierStopped: 'its applier has stopped: nothing comes from the old primary any more',
  recorded: 'its disk says that it is primary, whatever happens now',
  semiSync: 'its commits wait for acknowledgements',
  binlogBegun: 'its binlog goes on in a new file, where replicas find their place at once',
  prepared: 'it is writable behind the fence',
  barrier: 'its first transaction is acknowledged: the replicas follow it',
  opened: 'clients are let in',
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
      ? ['  The members have reported no steps of it.']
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
