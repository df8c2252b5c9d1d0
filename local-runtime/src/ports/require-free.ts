import { readFile } from 'node:fs/promises';
import { LOOPBACK, PortInUseError } from '@radondb/runtime/command';
import { commandLineOf, pidWithOpenFile } from '../processes/proc.ts';
import { isFreePort } from './free-port.ts';

/** A port and its description for error messages, such as `mysqld of demo-0`. */
export interface NamedPort {
  readonly port: number;
  readonly what: string;
}

/** @throws PortInUseError that lists every port in use and, if known, its process */
export async function requireFreePorts(ports: readonly NamedPort[]): Promise<void> {
  const conflicts = await portsInUse(LOOPBACK, ports);
  if (conflicts.length === 0) return;
  throw new PortInUseError(
    `${conflicts.join('\n')}\nA cluster keeps its ports. Stop the process that uses them, then start again.`,
  );
}

/** Returns one message for each port that is in use on `host`. */
export async function portsInUse(
  host: string,
  ports: readonly NamedPort[],
): Promise<readonly string[]> {
  const conflicts: string[] = [];
  for (const { port, what } of ports) {
    if (await isFreePort(port, host)) continue;
    conflicts.push(`${host}:${port} (${what}) is in use${await describeHolder(port, host)}`);
  }
  return conflicts;
}

async function describeHolder(port: number, host: string): Promise<string> {
  const pid = await findListener(port, host);
  if (pid === null) return '';
  const command = (await commandLineOf(pid)).join(' ');
  return ` by process ${pid} (${command.length > 100 ? `${command.slice(0, 100)}…` : command})`;
}

/** The PID that listens on a TCP port of `host` or of the wildcard address. Null if unknown. */
export async function findListener(port: number, host = LOOPBACK): Promise<number | null> {
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    const inode = listenerInode(await readFile(table, 'utf8').catch(() => ''), port, host);
    if (inode !== null) return await pidWithOpenFile(`socket:[${inode}]`);
  }
  return null;
}

/** The inode of the listening socket in a table such as /proc/net/tcp. */
export function listenerInode(table: string, port: number, host = LOOPBACK): string | null {
  const hexPort = port.toString(16).toUpperCase().padStart(4, '0');
  // The kernel prints an IPv4 address in host byte order, which is little-endian here.
  const bytes = host.split('.').toReversed();
  const hexHost = bytes
    .map((it) => Number(it).toString(16).toUpperCase().padStart(2, '0'))
    .join('');
  for (const line of table.split('\n').slice(1)) {
    const fields = line.trim().split(/\s+/);
    const [, local = '', , state] = fields;
    const [address = '', at] = local.split(':');
    // All zeros is the wildcard address. An IPv4-mapped IPv6 address ends with the IPv4 address.
    const matchesHost = /^0+$/.test(address) || address.endsWith(hexHost);
    // 0A: LISTEN
    if (matchesHost && at === hexPort && state === '0A') return fields[9] ?? null;
  }
  return null;
}
