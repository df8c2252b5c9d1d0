import { access } from 'node:fs/promises';
import { connect } from 'node:net';
import { codeOf } from '@radondb/runtime';
import type { MysqlAddress } from '../../ports.ts';

const ANSWER_MS = 1_000;

/**
 * Whether mysqld is shutting down after SIGTERM or SHUTDOWN. It removes its socket file within
 * milliseconds (9.7.4), but exits only seconds later. The address is checked too, in case something
 * else removed the file.
 */
export async function isClosing(socket: string, address: MysqlAddress): Promise<boolean> {
  try {
    await access(socket);
    return false;
  } catch (error) {
    return codeOf(error) === 'ENOENT' && (await refuses(address));
  }
}

async function refuses({ host, port }: MysqlAddress): Promise<boolean> {
  return await new Promise((resolve) => {
    const connection = connect({ host, port });
    const settle = (isRefused: boolean): void => {
      connection.destroy();
      resolve(isRefused);
    };
    connection.setTimeout(ANSWER_MS, () => settle(false));
    connection.once('connect', () => settle(false));
    connection.once('error', (error) => settle(codeOf(error) === 'ECONNREFUSED'));
  });
}
