import { readFile } from 'node:fs/promises';
import { PortInUseError } from '../errors.ts';
import { commandLineOf, pidWithOpenFile } from '../processes/proc.ts';
import { isFreePort, LOOPBACK } from './free-port.ts';

/** A port and what it is for, in words: `the raft port of demo-0`. */
export interface NamedPort {
  readonly port: number;
  readonly what: string;
}

/** @throws PortInUseError that names every port that somebody else has, and who as far as we can see. */
export async function requireFreePorts(ports: readonly NamedPort[]): Promise<void> {
  const complaints = await portsInUse(LOOPBACK, ports);
  if (complaints.length === 0) return;
  throw new PortInUseError(
    `${complaints.join('\n')}\nA cluster keeps its ports. Stop the process that uses them, then start again.`,
  );
}

/** One line for each port of this address that somebody else has. */
export async function portsInUse(
  host: string,
  ports: readonly NamedPort[],
): Promise<readonly string[]> {
  const complaints: string[] = [];
  for (const { port, what } of ports) {
    if (await isFreePort(port, host)) continue;
    complaints.push(`${host}:${port} (${what}) is in use${await describeHolder(port, host)}`);
  }
  return complaints;
}

async function describeHolder(port: number, host: string): Promise<string> {
  const pid = await findListener(port, host);
  if (pid === null) return '';
  const command = (await commandLineOf(pid)).join(' ');
  return ` by process ${pid} (${command.length > 100 ? `${command.slice(0, 100)}…` : command})`;
}

/** The process that listens on a TCP port, at this address or at all; null when /proc does not tell. */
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
  // The kernel prints an IPv4 address as one number of this machine: its last byte first.
  const bytes = host.split('.').toReversed();
  const hexHost = bytes
    .map((it) => Number(it).toString(16).toUpperCase().padStart(2, '0'))
    .join('');
  for (const line of table.split('\n').slice(1)) {
    const fields = line.trim().split(/\s+/);
    const [, local = '', , state] = fields;
    const [address = '', at] = local.split(':');
    // Zeros: all addresses. In the table of IPv6, one of IPv4 stands at the end.
    const isMeant = /^0+$/.test(address) || address.endsWith(hexHost);
    // 0A: LISTEN
    if (isMeant && at === hexPort && state === '0A') return fields[9] ?? null;
  }
  return null;
}
