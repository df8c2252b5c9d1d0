import { redactStatement } from '@radondb/api/logs';
import { LEVELS, type LogRecord } from './record.ts';
import { clientOf, type SlowRow, textOf, timeOf } from './table-row.ts';

export function slowRecord(row: SlowRow, writtenAtMs: number): LogRecord {
  return {
    type: 'slow',
    level: LEVELS.info,
    time: timeOf(row, writtenAtMs),
    msg: 'slow query',
    durationMs: millisecondsOf(row.duration),
    lockMs: millisecondsOf(row.lockTime),
    rowsSent: row.rowsSent,
    rowsExamined: row.rowsExamined,
    ...clientOf(row),
    connectionId: row.connectionId,
    schema: textOf(row.schema) || undefined,
    statement: redactStatement(textOf(row.text)),
    truncated: row.isCut || undefined,
  };
}

/** From a TIME value, such as `00:00:01.500000`. */
function millisecondsOf(time: string): number {
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return Math.round(seconds * 1e6) / 1e3;
}
