/** Names and constants of the link between two sites. */

/** Not one of `MEMBER_PORTS`: those are part of every cluster's restart revision. */
export const LINK_PORT = 7443;

/** The keys of the link Secret, which are also the file names in a pod. */
export const LINK_FILES = Object.freeze({
  ca: 'ca.crt',
  certificate: 'tls.crt',
  key: 'tls.key',
  sharedKey: 'shared.key',
});

/**
 * An optional key of the link Secret: its earlier shared keys, one in each line. They only decrypt
 * passwords.
 */
export const FORMER_KEYS_FILE = 'former.keys';

/** An optional key of the link Secret: the age private key of an encrypted archive. */
export const ARCHIVE_KEY_FILE = 'archive.key';

/** The Service that the other site connects to. */
export function linkServiceName(cluster: string): string {
  return `${cluster}-link`;
}

/** Splits an address that the schema has accepted. */
export function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  return { host, port: Number(address.slice(colon + 1)) };
}
