/** Who has which address. Everything is in networks that the program made for itself. */

/** With RADONDB_NODES_IPV6=1, nodes, pods and Services have no IPv4 address, and the DNS domain differs. */
export const IS_IPV6 = process.env['RADONDB_NODES_IPV6'] === '1';
export const CLUSTER_DOMAIN = IS_IPV6 ? 'k8s.example' : 'cluster.local';

/** The machine that the control plane, DNS and the clients are on; the nodes reach each other through it. */
export const HOST_ADDRESS = IS_IPV6 ? 'fd77::1' : '10.77.0.1';
export const HOST_PREFIX = IS_IPV6 ? 64 : 24;
export const SERVICE_NETWORK = IS_IPV6 ? 'fd96::/112' : '10.96.0.0/16';
export const API_SERVICE_ADDRESS = IS_IPV6 ? 'fd96::1' : '10.96.0.1';
/** Of all nodes' pods. */
export const POD_NETWORK = IS_IPV6 ? 'fd44::/48' : '10.244.0.0/16';

export interface Place {
  readonly name: string;
  readonly address: string;
  /** Of its network card, which stays when it boots: others remember it. */
  readonly hardwareAddress: string;
  /** Of this node's pods. */
  readonly podNetwork: string;
}

/** @param count up to 9 */
export function placesOf(count: number): readonly Place[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `node-${index + 1}`,
    address: IS_IPV6 ? `fd77::${11 + index}` : `10.77.0.${11 + index}`,
    hardwareAddress: `02:00:00:4d:00:${11 + index}`,
    podNetwork: IS_IPV6 ? `fd44:0:0:${index + 1}::/64` : `10.244.${index + 1}.0/24`,
  }));
}
