/** Parses mysqld's error log. mysqld replaces the newlines in a message, so each is one line. */
import { type LogSettings, redactMessage } from '@radondb/api/logs';
import { decodeBytes, type Line } from './line-splitter.ts';
import { LEVELS, type LogRecord } from './record.ts';

const HEADER =
  /^(\d{4}-\d\d-\d\dT[\d:.]{8,15}(?:Z|[+-]\d\d:\d\d)) (\d{1,10}) \[(System|ERROR|Warning|Note)\] \[(MY-\d{6})\] \[(\w{1,32})\] /;
const SEVERITIES = {
  System: { level: LEVELS.info, shownAt: ['error', 'warning', 'note'] },
  ERROR: { level: LEVELS.error, shownAt: ['error', 'warning', 'note'] },
  Warning: { level: LEVELS.warn, shownAt: ['warning', 'note'] },
  Note: { level: LEVELS.info, shownAt: ['note'] },
} as const;

/** Messages that a healthy member cannot avoid. They are treated as notes. */
const EXPECTED: Readonly<Record<string, RegExp>> = {
  // The init file locks root. With --initialize, mysqld would log a password instead.
  'MY-010453': /^root@localhost is created with an empty password/,
  // Every root CA is self-signed.
  'MY-010068': /is self signed/,
  // The mode of a volume's mount point is not ours to choose, and nothing reads the PID file.
  'MY-011810': /^Insecure configuration for --pid-file/,
  // It is the operator's default on 9.7, because a REPLACE otherwise makes replicas diverge.
  'MY-011069': /^The syntax '--innodb_native_foreign_keys' is deprecated/,
  // GTIDs prevent the loops that it warns of.
  'MY-010190': /^using --replicate-same-server-id/,
  // Each start resets the passwords of internal accounts, some of which are created only on demand.
  'MY-010236': /^Following users were specified in ALTER USER IF EXISTS.*radondb_/,
};

export interface ErrorEntry {
  readonly severity: keyof typeof SEVERITIES;
  /** Absent for text that mysqld prints directly, such as a stack trace. */
  readonly header?: {
    readonly timeMs: number;
    readonly connectionId: number;
    readonly code: string;
    readonly subsystem: string;
  };
  /** One character for each byte. */
  message: string;
  isCut: boolean;
}

/** Consecutive lines without a header become one entry. */
export function parseErrorLines(lines: readonly Line[]): readonly ErrorEntry[] {
  const entries: ErrorEntry[] = [];
  for (const { text, end } of lines) {
    const [prefix, time = '', id, severity, code = '', subsystem = ''] = HEADER.exec(text) ?? [];
    const timeMs = Date.parse(time);
    const last = entries.at(-1);
    const isCut = end !== undefined;
    if (prefix !== undefined && !Number.isNaN(timeMs)) {
      const message = text.slice(prefix.length);
      entries.push({
        severity: EXPECTED[code]?.test(message) ? 'Note' : (severity as ErrorEntry['severity']),
        header: { timeMs, connectionId: Number(id), code, subsystem },
        message,
        isCut,
      });
    } else if (last !== undefined && last.header === undefined) {
      last.message += `\n${text}`;
      last.isCut ||= isCut;
    } else if (text.trim() !== '') {
      entries.push({ severity: 'ERROR', message: text, isCut });
    }
  }
  return entries;
}

export function isShown({ severity }: ErrorEntry, level: LogSettings['errorLevel']): boolean {
  return SEVERITIES[severity].shownAt.some((it) => it === level);
}

export function errorRecord(entry: ErrorEntry, writtenAtMs: number): LogRecord {
  const { header, severity, message, isCut } = entry;
  return {
    type: 'error',
    // Text without a header has no severity: it can be a crash report or a progress message.
    level: header === undefined ? LEVELS.warn : SEVERITIES[severity].level,
    time: header?.timeMs ?? Math.floor(writtenAtMs),
    code: header?.code,
    subsystem: header?.subsystem,
    connectionId: header?.connectionId || undefined,
    msg: redactMessage(decodeBytes(message)),
    truncated: isCut || undefined,
  };
}
