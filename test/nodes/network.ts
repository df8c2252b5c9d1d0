/** The bridge between the nodes and the cables to it. A node is cut off by taking its cable's end down. */
import { runCommand } from '@radondb/binaries';
import { HOST_ADDRESS, HOST_PREFIX, IS_IPV6, type Place } from './places.ts';

const BRIDGE = 'nodes';
/** Duplicate address detection would make each new IPv6 address unusable for a second. */
const FORWARD = IS_IPV6
  ? 'cd /proc/sys/net/ipv6/conf && echo 1 > all/forwarding && echo 0 > default/accept_dad'
  : 'echo 1 > /proc/sys/net/ipv4/ip_forward';
const NO_DAD = IS_IPV6 ? ' nodad' : '';

/** In this process's own network. */
export async function openNetwork(places: readonly Place[]): Promise<void> {
  await ip('link set lo up');
  await shell(FORWARD);
  await ip(`link add ${BRIDGE} type bridge`);
  await ip(`addr add ${HOST_ADDRESS}/${HOST_PREFIX} dev ${BRIDGE}${NO_DAD}`);
  await ip(`link set ${BRIDGE} up`);
  // Addresses of Services are on no link; kube-proxy rewrites them on their way out.
  await ip(`${IS_IPV6 ? '-6' : '-4'} route add default dev ${BRIDGE}`);
  for (const { podNetwork, address } of places) await ip(`route add ${podNetwork} via ${address}`);
}

/** Connects the namespace of that process, and tells it the way to the pods of the others. */
export async function connect(place: Place, places: readonly Place[], init: number): Promise<void> {
  const cable = cableOf(place);
  const card = `eth0 address ${place.hardwareAddress} netns ${init}`;
  await ip(`link add ${cable} type veth peer name ${card}`);
  await ip(`link set ${cable} master ${BRIDGE} up`);
  const others = places.filter(({ name }) => name !== place.name);
  const words = [
    `ip addr add ${place.address}/${HOST_PREFIX} dev eth0${NO_DAD}`,
    'ip link set eth0 up',
    `ip route add default via ${HOST_ADDRESS}`,
    ...others.map(({ podNetwork, address }) => `ip route add ${podNetwork} via ${address}`),
    FORWARD,
  ].join(' && ');
  await shell(`nsenter --target ${init} --net --mount --pid sh -c '${words}'`);
}

/** Nobody hears anything more: not even that its sockets are closed. */
export async function unplug(place: Place): Promise<void> {
  await ip(`link delete ${cableOf(place)}`);
}

/** Without ARP, a lost node causes no "host unreachable" errors here, as on a cloud network. */
export async function pinNeighbor(
  { address, hardwareAddress }: Place,
  isPinned: boolean,
): Promise<void> {
  const state = isPinned ? 'permanent' : 'stale';
  await ip(`neigh replace ${address} lladdr ${hardwareAddress} dev ${BRIDGE} nud ${state}`);
}

export async function cut(place: Place): Promise<void> {
  await ip(`link set ${cableOf(place)} down`);
}

export async function mend(place: Place): Promise<void> {
  await ip(`link set ${cableOf(place)} up`);
}

const cableOf = ({ name }: Place): string => `to-${name}`;

async function run(words: string) {
  return await runCommand({ file: 'ip', args: words.split(' ') }, { timeoutMs: 60_000 });
}

async function ip(words: string): Promise<void> {
  const { code, stderr } = await run(words);
  if (code !== 0) throw new Error(`ip ${words}: ${stderr.trim()}`);
}

async function shell(words: string): Promise<void> {
  const { code, stderr } = await runCommand(
    { file: 'sh', args: ['-c', words] },
    { timeoutMs: 60_000 },
  );
  if (code !== 0) throw new Error(`${words}: ${stderr.trim()}`);
}
