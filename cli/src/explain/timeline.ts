/** A change of primary as a table of what was reached and how long it took. Pure. */
import type { FailoverStatus } from '@radondb/api';
import { describeStep } from '@radondb/api/status';
import { renderTable } from '../output/table.ts';
import type { Terminal } from '../terminal.ts';

const BAR_WIDTH = 24;

/** @param isLatest false: a later epoch exists, so this one was given up unless it opened */
export function timelineLines(
  failover: FailoverStatus,
  terminal: Terminal,
  isLatest = true,
): readonly string[] {
  const { epoch, kind, cause, from, to, noticedAt, unavailableMs, steps } = failover;
  const who =
    from === undefined ? `${to ?? 'not elected yet'}` : `${from} → ${to ?? 'not elected yet'}`;
  const unfinished = isLatest ? 'still without writes' : 'abandoned; counted in the next epoch';
  const away =
    kind === 'bootstrap'
      ? 'the first primary'
      : unavailableMs === undefined
        ? unfinished
        : `${unavailableMs} ms without writes`;
  const total = Math.max(unavailableMs ?? 0, ...steps.map(({ afterMs }) => afterMs), 1);
  let last = 0;
  const rows = steps.map(({ name, afterMs, detail }) => {
    const tookMs = Math.max(0, afterMs - last);
    const row = [
      `  +${text(afterMs)}`,
      `${text(tookMs)}`,
      bar(last / total, tookMs / total),
      detail ?? describeStep(name),
    ];
    last = afterMs;
    return row;
  });
  return [
    `${terminal.paint('bold', `epoch ${epoch}`)}  ${kind}  ${who}  ${terminal.paint(kind === 'failover' ? 'yellow' : 'green', away)}`,
    `  ${noticedAt}  ${cause}`,
    ...(rows.length === 0
      ? ['  No steps were reported.']
      : renderTable(['  AFTER', 'TOOK', '', 'STEP'], rows)),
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
