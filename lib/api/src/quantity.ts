/** Kubernetes quantities, such as `500m`, `2` and `1.5Gi`. */

export const NANO = 1_000_000_000n;
const FORM = /^([+-]?)(\d+(?:\.\d*)?|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d{1,3})?$/;
/** The subset that our own fields use: no sign, no exponent, and digits around a decimal point. */
const PLAIN = /^\d+(\.\d+)?[A-Za-z]*$/;
const DECIMAL = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];
const BINARY = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** The value is `digits * numerator / denominator`. */
interface Parts {
  readonly isNegative: boolean;
  readonly digits: string;
  readonly numerator: bigint;
  readonly denominator: bigint;
}

/** Any quantity in billionths, rounded up as Kubernetes does; null if the text is not one. */
export function quantityNanos(text: string): bigint | null {
  const parts = split(text);
  if (parts === null) return null;
  const [whole = '', fraction = ''] = parts.digits.split('.');
  const dividend = BigInt(whole + fraction) * NANO * parts.numerator;
  const divisor = 10n ** BigInt(fraction.length) * parts.denominator;
  const nanos = (dividend + divisor - 1n) / divisor;
  return parts.isNegative ? -nanos : nanos;
}

/**
 * A plain quantity in billionths, for exact comparisons: `700m` equals `0.7`.
 * @throws RangeError for anything else
 */
export function parseQuantity(quantity: string | number): bigint {
  const nanos = PLAIN.test(String(quantity)) ? quantityNanos(String(quantity)) : null;
  if (nanos !== null) return nanos;
  throw new RangeError(`${JSON.stringify(quantity)} is not an amount: write 500m, 2 or 20Gi`);
}

/**
 * A plain quantity in cores or bytes; null if the text is not one. Keep the floating-point
 * arithmetic: a memory limit that came out one byte different would restart the cluster.
 */
export function readQuantity(text: string): number | null {
  const parts = PLAIN.test(text) ? split(text) : null;
  if (parts === null) return null;
  return (Number(parts.digits) * Number(parts.numerator)) / Number(parts.denominator);
}

function split(text: string): Parts | null {
  const [, sign, digits, suffix = ''] = FORM.exec(text) ?? [];
  if (digits === undefined) return null;
  const decimal = DECIMAL.indexOf(suffix);
  const binary = Math.max(0, BINARY.indexOf(suffix));
  const exponent = decimal >= 0 ? (decimal - 3) * 3 : binary > 0 ? 0 : Number(suffix.slice(1));
  return {
    isNegative: sign === '-',
    digits,
    numerator: 1024n ** BigInt(binary) * 10n ** BigInt(Math.max(0, exponent)),
    denominator: 10n ** BigInt(Math.max(0, -exponent)),
  };
}

/** A size for a message, such as `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  if (bytes < 100 * 1024) return `${(bytes / 1024).toFixed(1)} KiB`;
  const [size, unit] = bytes >= 1024 ** 3 ? [1024 ** 3, 'GiB'] : [1024 ** 2, 'MiB'];
  return `${(bytes / size).toFixed(1)} ${unit}`;
}
