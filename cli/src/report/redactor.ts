/** Adds the known values of Secrets to the redaction that logs get. Pure. */
import { REDACTED, redactMessage } from '@radondb/api/logs';

/** Shorter ones would take half of the words of a log with them; nothing of ours is that short. Characters. */
const SHORTEST_SECRET = 6;

export type Redactor = (text: string) => string;

/** @param secrets values that must not be in any text, in whatever spelling */
export function redactor(secrets: readonly string[]): Redactor {
  const spellings = [...new Set(secrets.flatMap(spellingsOf))]
    .filter((text) => text.length >= SHORTEST_SECRET)
    // The longest first: a part of it must not be all that is taken away.
    .toSorted((a, b) => b.length - a.length);
  return (text) => {
    let clean = text;
    for (const spelling of spellings) clean = clean.replaceAll(spelling, REDACTED);
    return redactMessage(clean);
  };
}

function spellingsOf(secret: string): readonly string[] {
  if (secret.length < SHORTEST_SECRET) return [];
  const bytes = Buffer.from(secret, 'utf8');
  return [
    ...[secret, secret.trim(), encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1)],
    ...[bytes.toString('base64'), bytes.toString('base64url'), bytes.toString('hex')],
    // Each line of a key alone, as a log would wrap it.
    ...(secret.includes('\n') ? secret.split('\n').filter((line) => line.length >= 40) : []),
  ];
}
