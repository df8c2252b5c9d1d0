/** Numbers and strings as SQL. Pure; byte strings. */

/** Sends a long value apart from its statement, and returns SQL for its bytes. It may decline. */
export type Spill = (value: Buffer) => string | undefined;

/** With an exponent the server reads a DOUBLE, which also keeps the sign of zero. */
export function double(text: string): string {
  return text.includes('e') ? text : `${text}e0`;
}

export const ESCAPES: Readonly<Record<string, string>> = {
  '\0': '\\0',
  '\n': '\\n',
  '\r': '\\r',
  '\x1a': '\\Z',
  "'": "\\'",
  '\\': '\\\\',
};
const ESCAPED = new RegExp(`[${Object.keys(ESCAPES).join('')}\\]`, 'g');

export function quote(bytes: string): string {
  return `'${bytes.replace(ESCAPED, (found) => ESCAPES[found] ?? found)}'`;
}
