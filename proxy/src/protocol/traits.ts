/** The few facts about a statement that the server does not report, read from its text. */

export interface Kill {
  readonly scope: 'QUERY' | 'CONNECTION';
  readonly id: number;
}

export interface Traits {
  /** It sets the characteristics of the next transaction only. */
  readonly isForNext?: boolean;
  /** It asks what the previous statement did, which only the same server can answer. */
  readonly asksForLast?: boolean;
  /** The client will ask what it did. */
  readonly invitesQuestion?: boolean;
  readonly mayMakeTemporaryTable?: boolean;
  /** It begins by creating a permanent table. */
  readonly createsTable?: boolean;
  readonly kill?: Kill | undefined;
}

export const NO_TRAITS: Traits = Object.freeze({});

/** A longer text is no statement about the session, so only its beginning is read. */
export const READ_CHARACTERS = 2_048;

/** Most statements contain none of these. */
const KEYWORDS =
  /transaction|\b(?:create|call|kill|warning|error|diagnostics|row_count)|found_rows/i;
/** White space or a comment. The alternatives begin differently, so that no text is slow to read. */
const GAP = String.raw`(?:\s|\/\*(?!!)(?:[^*]|\*(?!\/))*\*\/|--[^\n]*\n|#[^\n]*\n)`;
const FOR_NEXT = new RegExp(
  String.raw`set${GAP}+transaction${GAP}+(?:isolation|read)\b|@@\`?transaction_(?:isolation|read_only)\`?${GAP}*:?=`,
  'i',
);
const ASKS =
  /\b(?:found_rows|row_count)\s*\(|\bshow\s+(?:count\s*\(\s*\*\s*\)\s+)?(?:warnings|errors)\b|\bget\s+(?:\w+\s+)?diagnostics\b|@@(?:\w+\.)?`?(?:warning|error)_count\b/i;
const CREATE_TABLE = new RegExp(String.raw`^${GAP}*create${GAP}+table\b`, 'i');
const KILL = new RegExp(
  String.raw`^${GAP}*kill${GAP}+(?:(query|connection)${GAP}+)?('?)(\d{1,10})\2(?:${GAP}|;)*$`,
  'i',
);

/** A text that only resembles such a statement can keep a session from moving, and does no other harm. */
export function traitsOf(text: string): Traits {
  if (!KEYWORDS.test(text)) return NO_TRAITS;
  return {
    isForNext: FOR_NEXT.test(text),
    asksForLast: ASKS.test(text),
    invitesQuestion: /\bsql_calc_found_rows\b/i.test(text),
    mayMakeTemporaryTable: /\b(?:temporary|call)\b/i.test(text),
    createsTable: CREATE_TABLE.test(text),
    kill: text.length < READ_CHARACTERS ? killIn(text) : undefined,
  };
}

function killIn(text: string): Kill | undefined {
  const [, scope, , id] = KILL.exec(`${text}\n`) ?? [];
  if (id === undefined || Number(id) >= 2 ** 32) return undefined;
  return { scope: scope?.toUpperCase() === 'QUERY' ? 'QUERY' : 'CONNECTION', id: Number(id) };
}
