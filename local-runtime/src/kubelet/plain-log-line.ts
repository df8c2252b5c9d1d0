import { isRecord, tryParseJson } from '@radondb/api';

const LEVELS: Readonly<Record<number, string>> = Object.freeze({
  10: 'trace',
  20: 'debug',
  30: 'info',
  40: 'warn',
  50: 'error',
  60: 'fatal',
});
/** Fields that are shown separately or only identify the source of the line. */
const ENVELOPE = new Set(['level', 'time', 'pid', 'hostname', 'msg', 'name', 'member', 'cluster']);

/** A parsed line of pino's JSON log. */
export interface LogLine {
  readonly timeMs: number;
  readonly level: string;
  readonly message: string;
  /** `agent`, or the log of mysqld that the line is from. */
  readonly type: string;
  /** `key=value`, in the order of the line. */
  readonly fields: string;
}

export function parseLogLine(line: string): LogLine | null {
  const value = line.startsWith('{') ? tryParseJson(line) : null;
  if (!isRecord(value)) return null;
  const { time, level, msg, type } = value;
  const timeMs = typeof time === 'number' ? time : Date.parse(String(time));
  if (Number.isNaN(new Date(timeMs).getTime())) return null;
  return {
    timeMs,
    level: typeof level === 'number' ? (LEVELS[level] ?? String(level)) : String(level ?? 'info'),
    message: String(msg ?? ''),
    type: typeof type === 'string' ? type : 'agent',
    fields: Object.entries(value)
      .filter(([name, field]) => !ENVELOPE.has(name) && !(name === 'type' && field === 'agent'))
      // Most lines of mysqld's error log are no errors, so a search for that word must not find them.
      .map(([name, field]) =>
        name === 'type' && field === 'error' ? 'source=mysqld' : `${name}=${show(field)}`,
      )
      .join(' '),
  };
}

/** Formats a line of an agent's log as plain text, without its timestamp. */
export function plainLogLine(line: string): string {
  const parsed = parseLogLine(line);
  if (parsed === null) return line.trim();
  return [parsed.level, parsed.message, parsed.fields].filter((part) => part !== '').join(' ');
}

function show(field: unknown): string {
  if (isRecord(field) && typeof field['message'] === 'string') {
    return JSON.stringify(field['message']);
  }
  return typeof field === 'string' && /^[^\s"=]+$/.test(field) ? field : JSON.stringify(field);
}
