/** Computes the hash that caching_sha2_password stores: SHA-256-crypt with a salt of 20 bytes. */
import { createHash, randomBytes } from 'node:crypto';

const ROUNDS = 5_000;
const DIGITS = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
const NONE = Buffer.alloc(0);

const sha = (...parts: readonly Buffer[]): Buffer =>
  createHash('sha256').update(Buffer.concat(parts)).digest();

export function passwordHashOf(
  text: string,
  saltText: string = randomBytes(10).toString('hex'),
): string {
  const [password, salt] = [Buffer.from(text), Buffer.from(saltText)];
  const repeated = (bytes: Buffer, times: number): Buffer =>
    Buffer.alloc(bytes.length * times, bytes);
  const alternate = sha(password, salt, password);
  const bits = [...password.length.toString(2)].reverse();
  let digest = sha(
    password,
    salt,
    Buffer.alloc(password.length, alternate),
    ...bits.map((bit) => (bit === '1' ? alternate : password)),
  );
  const p = Buffer.alloc(password.length, sha(repeated(password, password.length)));
  const s = Buffer.alloc(salt.length, sha(repeated(salt, 16 + digest.readUInt8(0))));
  for (let round = 0; round < ROUNDS; round += 1) {
    const [first, last] = round % 2 === 1 ? [p, digest] : [digest, p];
    digest = sha(first, round % 3 === 0 ? NONE : s, round % 7 === 0 ? NONE : p, last);
  }
  // The format shuffles the bytes in groups of three, and writes the lowest six bits first.
  const groups = Array.from({ length: 10 }, (_, n) => [0, 10, 20].map((at) => (21 * n + at) % 30));
  const encoded = [...groups, [31, 30]].map((group) => {
    const value = group.reduce((sum, at) => sum * 256 + digest.readUInt8(at), 0);
    return Array.from({ length: group.length + 1 }, (_, n) => DIGITS[(value >> (6 * n)) & 63]).join(
      '',
    );
  });
  return `$A$005$${saltText}${encoded.join('')}`;
}
