/** Every user of a machine can connect to the loopback, but the history and the findings are not for all of them. */
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';

const verdicts = new WeakMap<Socket, Promise<boolean>>();

/** Whether this process's user, or root, has opened the connection. Only Linux can tell. */
export function isOwnUser(socket: Socket): Promise<boolean> {
  return verdicts.getOrInsertComputed(socket, checkUser);
}

async function checkUser({ localPort, remotePort }: Socket): Promise<boolean> {
  if (process.platform !== 'linux') return true;
  const tables = ['/proc/net/tcp', '/proc/net/tcp6'].map((it) =>
    readFile(it, 'utf8').catch(() => ''),
  );
  const users = socketUsers((await Promise.all(tables)).join(''), remotePort, localPort);
  return users.length > 0 && users.every((it) => it === 0 || it === process.getuid?.());
}

/** The user IDs of the established sockets from one port to another. */
export function socketUsers(table: string, from = 0, to = 0): readonly number[] {
  const portOf = (address = ''): number => Number.parseInt(address.split(':')[1] ?? '', 16);
  return table
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter(
      ([, local, remote, state]) =>
        portOf(local) === from && portOf(remote) === to && state === '01',
    )
    .map((fields) => Number(fields[7]));
}
