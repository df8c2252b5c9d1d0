/** Compares an address with the host part of an account, as mysqld does without name resolution. */
import { isIPv4 } from './ip.ts';

/**
 * The source address of relayed connections. Any process may bind it, and accounts rarely name it.
 */
export const NEUTRAL_ADDRESS = '127.255.255.254';

/** A dual-stack socket reports an IPv4 peer as `::ffff:10.0.0.1`. mysqld removes that prefix. */
export function plainAddress(address: string | undefined): string {
  return address?.replace(/^::ffff:(?=\d+\.)/i, '') ?? '';
}

export function admitsAll(pattern: string): boolean {
  return /^%*$/.test(pattern);
}

export function admits(pattern: string, address: string): boolean {
  const network = /^(\d+\.\d+\.\d+\.\d+)\/(?:(\d+)|(\d+\.\d+\.\d+\.\d+))$/.exec(pattern);
  if (network === null) return admitsAll(pattern) || isLike(pattern.toLowerCase(), address);
  const [, base = '', bits, dotted] = network;
  const mask = dotted === undefined ? -(2 ** (32 - Number(bits))) | 0 : numberOf(dotted);
  // MySQL masks only the client's address, so a pattern with host bits admits nobody.
  return isIPv4(address) && mask !== 0 && (numberOf(address) & mask) === numberOf(base);
}

function numberOf(address: string): number {
  return address.split('.').reduce((sum, part) => (sum << 8) | Number(part), 0);
}

/** `%` and `_` as in LIKE. It returns only to the last `%`, so no pattern can make it slow. */
function isLike(pattern: string, text: string): boolean {
  let [at, next] = [0, 0];
  let wildcard: { readonly next: number; at: number } | null = null;
  while (at < text.length) {
    // A backslash makes the next character literal.
    const width = pattern[next] === '\\' ? 2 : 1;
    if (pattern[next] === '%') {
      next += 1;
      wildcard = { next, at };
    } else if (pattern[next] === '_' || pattern[next + width - 1] === text[at]) {
      next += width;
      at += 1;
    } else if (wildcard === null) {
      return false;
    } else {
      wildcard.at += 1;
      ({ next, at } = wildcard);
    }
  }
  return admitsAll(pattern.slice(next));
}
