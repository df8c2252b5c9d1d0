import { escapeLines } from '@radondb/api/logs';

/**
 * Where a command prints. A command's answer goes to standard output, everything about it to
 * standard error. Both escape every control character that is not from `paint` or `control`,
 * except for newlines and tabs. That does not change the value of JSON or of `toYaml`.
 */
export interface Terminal {
  readonly isTty: boolean;
  readonly columns: number;
  readonly rows: number;
  out(text: string): void;
  err(text: string): void;
  /** Writes to standard output unchanged, for a format that has no escapes. */
  data(text: string): void;
  /** Colours, where somebody looks and did not ask for none (NO_COLOR). */
  paint(colour: Colour, text: string): string;
  /** A control sequence that the terminal will obey: `2A` for `ESC [ 2A`. */
  readonly control: (code: string) => string;
}

const COLOURS = {
  bold: [1, 22],
  dim: [2, 22],
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  cyan: [36, 39],
} as const;
export type Colour = keyof typeof COLOURS;

/**
 * Our own sequences begin with random parameters, which are removed on output. No text from a
 * server can contain them, and the sequences still have no width in a table.
 */
const OWN = `\u001b[${crypto.getRandomValues(new Uint8Array(8)).join(';')};`;

export function escapeForeign(text: string): string {
  return text.split(OWN).map(escapeLines).join(OWN);
}

export function processTerminal(
  env: NodeJS.ProcessEnv,
  { stdout, stderr }: Pick<NodeJS.Process, 'stdout' | 'stderr'> = process,
): Terminal {
  const isTty = stdout.isTTY === true;
  const colours = isTty && !env['NO_COLOR'] && env['TERM'] !== 'dumb';
  const safe = (text: string): string => escapeForeign(text).replaceAll(OWN, '\u001b[');
  return {
    isTty,
    get columns() {
      return stdout.columns || 100;
    },
    get rows() {
      return stdout.rows || 40;
    },
    out: (text) => void stdout.write(safe(text)),
    err: (text) => void stderr.write(safe(text)),
    data: (text) => void stdout.write(text),
    paint: (colour, text) => {
      const [on, off] = COLOURS[colour];
      return colours ? `${OWN}${on}m${text}${OWN}${off}m` : text;
    },
    control: (code) => `${OWN}${code}`,
  };
}
