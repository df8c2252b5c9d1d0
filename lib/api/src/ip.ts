const OCTET = '(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])';
const V4 = new RegExp(`^${OCTET}(\\.${OCTET}){3}$`);

export function isIPv4(text: string): boolean {
  return V4.test(text);
}

/** IPv4, or IPv6 with at most one `::`. */
export function isIP(text: string): boolean {
  return isIPv4(text) || isIPv6(text);
}

function isIPv6(text: string): boolean {
  const halves = text.split('::');
  if (halves.length > 2 || !text.includes(':')) return false;
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')));
  if (!groups.every((group) => /^[0-9A-Fa-f]{1,4}$/.test(group))) return false;
  return halves.length === 2 ? groups.length < 8 : groups.length === 8;
}

/** The wildcard address for a pod. The API server's Service has the cluster's first IP family. */
export function listenHostOf(env: Readonly<Record<string, string | undefined>>): string {
  return env['KUBERNETES_SERVICE_HOST']?.includes(':') === true ? '::' : '0.0.0.0';
}

/** The prefix of a valid network in binary digits. IPv4 is within `::ffff:0:0/96`. */
function prefixOf(cidr: string): string {
  const [address = '', length] = cidr.split('/');
  const binary = (groups: string[], radix: number, width: number): string =>
    groups
      .map((it) =>
        Number.parseInt(it || '0', radix)
          .toString(2)
          .padStart(width, '0'),
      )
      .join('');
  if (isIPv4(address)) return MAPPED + binary(address.split('.'), 10, 8).slice(0, Number(length));
  const [head = '', tail = ''] = address.split('::').map((it) => binary(it.split(':'), 16, 16));
  return (head + tail.padStart(128 - head.length, '0')).slice(0, Number(length));
}

const MAPPED = '1'.repeat(16).padStart(96, '0');

/** What a valid network has always meant to Kubernetes, which refuses other spellings since 1.36. */
export function canonicalNetwork(cidr: string): string {
  const prefix = prefixOf(cidr);
  const [start, group, radix] = prefix.startsWith(MAPPED) ? [96, /.{8}/g, 10] : [0, /.{16}/g, 16];
  const groups = prefix.padEnd(128, '0').slice(start).match(group) ?? [];
  const address = groups
    .map((it) => Number.parseInt(it, 2).toString(radix))
    .join(start ? '.' : ':');
  // RFC 5952 omits the longest run of zeros.
  const [zeros] = address.match(/\b0(:0)+\b/g)?.toSorted((a, b) => b.length - a.length) ?? [];
  const short = zeros ? address.replace(new RegExp(`:?\\b${zeros}\\b:?`), '::') : address;
  return `${short}/${prefix.length - start}`;
}

/** Whether a valid network is a part of another of its family, and not all of it. */
export function isSubnet(inner: string, outer: string): boolean {
  const [part, whole] = [prefixOf(inner), prefixOf(outer)];
  const isSameFamily = part.startsWith(MAPPED) === whole.startsWith(MAPPED);
  return isSameFamily && part !== whole && part.startsWith(whole);
}
