import { BlockList, isIPv4, isIPv6 } from 'node:net';

const UNSPECIFIED = new BlockList();
UNSPECIFIED.addAddress('0.0.0.0', 'ipv4');
UNSPECIFIED.addAddress('::', 'ipv6');

/**
 * Where a member listens on one address of its own, it also speaks from it: its peers and whoever stands between them know it by that
 * address, as they know a pod. Where it listens on all of them, as in a pod, the system chooses.
 */
export function spokenFrom(listen: { readonly host: string }): { readonly localAddress?: string } {
  const { host } = listen;
  const family = isIPv4(host) ? 'ipv4' : isIPv6(host) ? 'ipv6' : null;
  if (family === null || UNSPECIFIED.check(host, family)) return {};
  return { localAddress: host };
}
