/** Writes a JSON document as SQL that gives each scalar its type again. Pure; byte strings. */
import { rangeOf, TupleBuffer } from './tuple-buffer.ts';

/** Sends a long value apart from its statement, and returns SQL for its bytes. It may decline. */
export type Spill = (value: Buffer) => string | undefined;

const TOKEN = /-?\d[\d.e+-]*|true|false|["[\]{},]/g;
/**
 * Fractions with an exponent, more than 15 digits, or a trailing zero as a DECIMAL has it. MySQL
 * 5.7 prints a negative zero without a fraction.
 */
const INEXACT = /^-0$|^(?=-?\d+[.e])(?:.*e|-?[\d.]{17}|.*\.\d+0$)/;
/** The server's JSON parser makes an integer unsigned from here on. */
const FIRST_UNSIGNED = 2 ** 32;
/** By the number of `enum_field_types` that MySQL prints before a binary value. */
const BLOBS: Readonly<Record<string, string>> = {
  249: 'TINYBLOB',
  250: 'MEDIUMBLOB',
  251: 'LONGBLOB',
  252: 'BLOB',
};
const [BIT, BINARY] = ['16', '254'];

interface Scalar {
  readonly literal: string;
  /** Some types have no literal. Only a value from a column of this type has them. */
  readonly column?: string;
}

/**
 * The server's JSON parser knows only the types of JSON itself, and can miss a long fraction by one
 * bit. Such scalars are set again from SQL.
 *
 * @param types the result of `jsonTypes`. Without it, only numbers are corrected, by how they
 *   print.
 * @returns the number of JSON_TABLEs that it has used
 */
export function addJson(
  to: TupleBuffer,
  value: Buffer,
  types: readonly string[] | null,
  spill?: Spill,
): number {
  const text = value.toString('latin1');
  const spilled = spill?.(value);
  const pairs = new TupleBuffer();
  const columns = new Map<string, { alias: string; literals: string[] }>();
  const read = ({ literal, column }: Scalar): string => {
    if (column === undefined) return literal;
    const group = columns.getOrInsert(column, { alias: `t${columns.size}`, literals: [] });
    return `${group.alias}.a->'$[${group.literals.push(literal) - 1}]'`;
  };
  let at = 0;
  if (types !== null || /\d[.e]|-0\b/.test(text))
    forEachScalar(text, (token, path) => {
      const scalar = exactScalar(token, types?.[at++] ?? guessType(token), spill);
      if (scalar === null) return;
      pairs.addText(',');
      pairs.addValue(rangeOf(Buffer.from(jsonPath(path), 'latin1')), true);
      pairs.addText(`,${read(scalar)}`);
    });
  const tables = [...columns].map(
    ([column, { alias, literals }]) =>
      `(SELECT JSON_ARRAYAGG(v) a FROM JSON_TABLE(JSON_ARRAY(${literals.join(',')}),'$[*]' COLUMNS(v ${column} PATH '$')) t) ${alias}`,
  );
  if (tables.length > 0) to.addText('(SELECT ');
  if (pairs.length > 0) to.addText('JSON_REPLACE(');
  if (spilled === undefined) to.addValue(rangeOf(value), true);
  else to.addText(`CONVERT(${spilled} USING utf8mb4)`);
  if (pairs.length > 0) to.addText(`${pairs.take()})`);
  if (tables.length > 0) to.addText(` FROM ${tables.join(',')})`);
  return tables.length;
}

type Path = readonly (string | number)[];

/** Skips null. In `path`, the empty string stands for a key that is yet to be read. */
function forEachScalar(text: string, visit: (token: string, path: Path) => void): void {
  const path: (string | number)[] = [];
  TOKEN.lastIndex = 0;
  for (let found = TOKEN.exec(text); found !== null; found = TOKEN.exec(text)) {
    if (found[0] === '"') TOKEN.lastIndex = endOfString(text, found.index);
    const token = text.slice(found.index, TOKEN.lastIndex);
    const last = path.at(-1);
    if (token === '[') path.push(0);
    else if (token === '{') path.push('');
    else if (token === ']' || token === '}') path.pop();
    else if (token === ',') path[path.length - 1] = typeof last === 'number' ? last + 1 : '';
    else if (last === '') path[path.length - 1] = token;
    else visit(token, path);
  }
}

/** A regular expression would overflow its stack on millions of escapes. */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

function jsonPath(steps: Path): string {
  return `$${steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')}`;
}

/** Null if the parser gives the same value. */
function exactScalar(token: string, type: string | null, spill?: Spill): Scalar | null {
  switch (type ?? '') {
    case 'DOUBLE':
      return INEXACT.test(token) ? { literal: token.includes('e') ? token : `${token}e0` } : null;
    case 'DECIMAL':
      return { literal: token.includes('.') ? token : `${token}.` };
    case 'INTEGER':
      return Number(token) < FIRST_UNSIGNED ? null : { literal: token };
    case 'UNSIGNED INTEGER':
      return Number(token) < FIRST_UNSIGNED ? { literal: `CAST(${token} AS UNSIGNED)` } : null;
    case 'DATE':
    case 'TIME':
      return { literal: `${type}'${token.slice(1, -1)}'` };
    case 'DATETIME':
      return { literal: `TIMESTAMP'${token.slice(1, -1)}'` };
    case 'TIMESTAMP':
      return { literal: `'${token.slice(1, -1)}'`, column: 'TIMESTAMP(6)' };
    case 'BIT':
    case 'BLOB':
      return binaryScalar(token, spill);
    default:
      return null;
  }
}

/** @param token such as `"base64:type15:AP8="` */
function binaryScalar(token: string, spill?: Spill): Scalar {
  const [, type = '', base64 = ''] = token.slice(1, -1).split(/:(?:type(?=\d+:))?/);
  const bytes = Buffer.from(base64.replaceAll('\\n', ''), 'base64');
  const hex = (): string => `X'${bytes.toString('hex')}'`;
  const blob = BLOBS[type];
  if (blob !== undefined) return { literal: spill?.(bytes) ?? hex(), column: blob };
  if (type === BINARY) return { literal: hex(), column: `BINARY(${bytes.length})` };
  if (type !== BIT) return { literal: hex() };
  return { literal: `CAST(${hex()} AS UNSIGNED)`, column: `BIT(${8 * bytes.length})` };
}

/** A DOUBLE is printed with the fewest digits that identify it; any other fraction is a DECIMAL. */
function guessType(token: string): 'DOUBLE' | 'DECIMAL' | null {
  if (!INEXACT.test(token)) return null;
  const digits = (text: string): string =>
    text.replaceAll(/e.*|\D/g, '').replaceAll(/^0+|0+$/g, '');
  const isDouble =
    token.includes('e') ||
    (!/\.\d+0$/.test(token) && digits(token) === digits(Number(token).toExponential()));
  return isDouble ? 'DOUBLE' : 'DECIMAL';
}
