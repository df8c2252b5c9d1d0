/** Logins from a chosen source address, for tests of host restrictions. */
import { connect } from 'node:net';
import type { Connection } from 'mysql2/promise';
import mysql from './mysql2.ts';

export const PASSWORD = 'Host-pw-12345';

export interface Path {
  readonly host: string;
  readonly port: number;
  readonly from: string;
  readonly tls?: boolean;
}

export async function connectFrom(
  { host, port, from, tls }: Path,
  user: string,
  password = PASSWORD,
) {
  const connection = await mysql.createConnection({
    stream: connect({ host, port, localAddress: from }),
    ...{ user, password, rowsAsArray: true },
    ...(tls && { ssl: { rejectUnauthorized: false } }),
  });
  return connection.on('error', () => {});
}

/** The account that the last user got, or the number of the error. Later users use COM_CHANGE_USER. */
export async function accountFrom(path: Path, ...[first, ...later]: string[]): Promise<string> {
  let connection: Connection | undefined;
  try {
    connection = await connectFrom(path, first);
    for (const user of later) await connection.changeUser({ user, password: PASSWORD });
    return (await connection.query('SELECT CURRENT_USER()'))[0][0][0];
  } catch (error) {
    return error.errno > 0 ? String(error.errno) : error.message;
  } finally {
    connection?.destroy();
  }
}
