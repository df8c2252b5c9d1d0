/**
 * Parses the CSV files of the log tables. mysqld escapes quotes, backslashes and newlines there, so
 * no statement can imitate a row (ADR 60).
 */
import { decodeBytes, type Line } from './line-splitter.ts';

/** The agent's own account, which connects through the loopback interface only. */
/** The second one has no privileges, and only checks that clients can log in. */
const AGENT_USERS = ['radondb_agent', 'radondb_probe'];
const QUARTER_HOUR_MS = 900_000;
const TEXT = String.raw`"((?:[^"\\]|\\.){0,512})"`;
const TIME = String.raw`"(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6})"`;
const DURATION = String.raw`"(-?[\d:.]{1,20})"`;
const SLOW_ROW = new RegExp(
  String.raw`^${TIME},${TEXT},${DURATION},${DURATION},(-?\d+),(-?\d+),${TEXT},-?\d+,-?\d+,\d+,"`,
  's',
);
const GENERAL_ROW = new RegExp(String.raw`^${TIME},${TEXT},(\d+),\d+,"([\w ]{1,64})","`, 's');
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r' };
const SWE7: Readonly<Record<string, string>> = { Ä: '[', Å: ']', É: '@', ü: '~' };

/** The text fields are as in the file. Read them with `textOf`, `clientOf` and `timeOf`. */
interface Row {
  readonly time: string;
  readonly client: string;
  readonly connectionId: number;
  readonly text: string;
  readonly isCut: boolean;
}

export interface SlowRow extends Row {
  readonly duration: string;
  readonly lockTime: string;
  readonly rowsSent: number;
  readonly rowsExamined: number;
  /** Empty if the session has no default schema. */
  readonly schema: string;
}

export interface GeneralRow extends Row {
  readonly command: string;
  /** The uncut `text`. Read it with `wholeText`. */
  readonly whole?: Buffer | undefined;
}

/** Null for a damaged row. */
export function parseSlowRow({ text, end }: Line): SlowRow | null {
  const head = SLOW_ROW.exec(text);
  const tail = /",(\d+)$/.exec(end ?? text.slice(-32));
  if (head === null || tail === null) return null;
  const [prefix, time = '', client = '', duration = '', lockTime = '', sent, examined, db] = head;
  return {
    time,
    client,
    duration,
    lockTime,
    rowsSent: Number(sent),
    rowsExamined: Number(examined),
    schema: db ?? '',
    connectionId: Number(tail[1]),
    text: text.slice(prefix.length, end === undefined ? -tail[0].length : undefined),
    isCut: end !== undefined,
  };
}

/** Null for a damaged row. */
export function parseGeneralRow({ text, end, whole }: Line): GeneralRow | null {
  const head = GENERAL_ROW.exec(text);
  if (head === null || !(end ?? text).endsWith('"')) return null;
  const [prefix, time = '', client = '', id, command = ''] = head;
  return {
    time,
    client,
    command,
    connectionId: Number(id),
    text: text.slice(prefix.length, end === undefined ? -1 : undefined),
    isCut: end !== undefined,
    ...(whole && { whole: whole.subarray(prefix.length, -1) }),
  };
}

export function unescapeField(field: string): string {
  return field.replaceAll(/\\(.?)/gs, (_, next: string) => ESCAPES[next] ?? next);
}

/** One character for each byte. It overwrites `whole`, so that the text stays out of the heap. */
export function wholeText({ text, whole }: GeneralRow): string {
  if (whole === undefined) return unescapeField(text);
  let length = 0;
  for (let at = 0; at < whole.length; at += 1) {
    const isEscape = whole[at] === 0x5c;
    const byte = whole[isEscape ? ++at : at] ?? 0;
    whole[length++] = isEscape ? (ESCAPES[String.fromCharCode(byte)]?.charCodeAt(0) ?? byte) : byte;
  }
  return whole.toString('latin1', 0, length);
}

export function textOf(field: string): string {
  return decodeBytes(unescapeField(field));
}

/** From `account[login name] @ host [address]`. The account is empty before authentication. */
export function clientOf({ client }: Row): { readonly user: string; readonly host: string } {
  // MySQL converts this field from the session's character set, and swe7 has no brackets.
  const text = textOf(client);
  const ascii = text.endsWith('Å') ? text.replaceAll(/[ÄÅÉü]/g, (it) => SWE7[it] ?? it) : text;
  const [, same, other, host, address] =
    /^(?:(.*)\[\1\]|.*?\[(.*)\]) @ (\S*) \[([^\]]*)\]$/s.exec(ascii) ?? [];
  return { user: same ?? other ?? '', host: address || host || '' };
}

export function isAgent({ client }: Row): boolean {
  return AGENT_USERS.some(
    (user) => client.startsWith(`${user}[${user}] @ `) || client.startsWith(`[${user}] @ `),
  );
}

/**
 * A row has the time in its session's time zone, which is not recorded. The offset is the multiple
 * of 15 minutes that brings the row closest to the time when the file was written.
 */
export function timeOf({ time }: Row, writtenAtMs: number): number {
  const localMs = Date.parse(`${time.replace(' ', 'T')}Z`);
  const utcMs = localMs + Math.round((writtenAtMs - localMs) / QUARTER_HOUR_MS) * QUARTER_HOUR_MS;
  // The time of a file is coarser than mysqld's clock.
  return utcMs <= writtenAtMs + 1_000 ? utcMs : Math.floor(writtenAtMs);
}
