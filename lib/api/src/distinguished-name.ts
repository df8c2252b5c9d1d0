/** MySQL compares the subject and issuer of a certificate with OpenSSL's one-line form, byte by byte. */

/** As OpenSSL spells them. */
const ATTRIBUTES =
  'C ST L O OU CN DC UID SN GN street postalCode title serialNumber emailAddress'.split(' ');
const ATTRIBUTE = /(\w+)=((?:[^\\,+"; ]|\\.| (?!,|$))+)(?:,(?!$)|$)/gy;

/**
 * Converts `CN=app,O=Shop` (RFC 4514) to `/O=Shop/CN=app`, and escapes what is not ASCII. Null for
 * other spellings: with a space after each comma, OpenSSL and keytool print opposite orders.
 */
export function onelineName(written: string): string | null {
  const name = /^\/[\w.]+=/.test(written) ? written : fromRfc4514(written);
  return (
    name?.toWellFormed().replaceAll(/[^ -~]+/g, (it) => encodeURI(it).replaceAll('%', '\\x')) ??
    null
  );
}

function fromRfc4514(written: string): string | null {
  const parts = [...written.matchAll(ATTRIBUTE)];
  if (parts.map(([all]) => all).join('') !== written) return null;
  let name = '';
  for (const [, key = '', escaped = ''] of parts) {
    const attribute = ATTRIBUTES.find((it) => it.toLowerCase() === key.toLowerCase());
    if (attribute === undefined || /^[ #]/.test(escaped)) return null;
    const value = escaped.replaceAll(/\\(?:([\dA-F]{2})|(.))/gi, (_, hex?: string, own = '') =>
      hex === undefined ? String(own) : `\\x${hex.toUpperCase()}`,
    );
    name = `/${attribute}=${value.replaceAll(/[/+]/g, '\\$&')}${name}`;
  }
  return name;
}
