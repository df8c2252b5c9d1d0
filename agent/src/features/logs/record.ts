/** A record of one of mysqld's logs, and its form on standard output. */
import { escapeControls, type LogType } from '@radondb/api/logs';

/** Including the newline. Container runtimes split longer lines. */
export const MAX_RECORD_BYTES = 16 * 1024;
/** The numbers that pino uses in the agent's own lines. */
export const LEVELS = Object.freeze({ info: 30, warn: 40, error: 50 });

export interface LogOrigin {
  readonly cluster: string;
  readonly member: string;
}

export interface LogRecord {
  readonly type: Exclude<LogType, 'agent'>;
  readonly level: number;
  /** Unix milliseconds. */
  readonly time: number;
  readonly msg: string;
  readonly statement?: string;
  readonly truncated?: true | undefined;
  readonly [field: string]: string | number | boolean | undefined;
}

/** One line of JSON. The statement, or else the message, is shortened until the line fits. */
export function encodeRecord(record: LogRecord, origin: LogOrigin): string {
  const { level, time, type, ...rest } = record;
  const field = record.statement === undefined ? 'msg' : 'statement';
  let text = record[field] ?? '';
  let fields = rest;
  for (;;) {
    const line = `${escapeControls(JSON.stringify({ level, time, ...origin, type, ...fields }))}\n`;
    const bytes = Buffer.byteLength(line);
    if (bytes <= MAX_RECORD_BYTES || text === '') return line;
    const length = Math.floor((text.length * (MAX_RECORD_BYTES - 256)) / bytes);
    text = text.slice(0, length).replace(/[\ud800-\udbff]$/, '');
    fields = { ...rest, [field]: text, truncated: true };
  }
}
