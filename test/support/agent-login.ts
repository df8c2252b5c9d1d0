import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import mysql, { type Connection } from 'mysql2/promise';
import type { DemoCluster } from './radondb-command.ts';

/** A connection to a member of a local cluster with the account of its agent. */
export async function adminOf(demo: DemoCluster, name: string, address: string): Promise<Connection> {
  const pod = join(demo.data, 'node/pods/default', name);
  const [uid = ''] = readdirSync(pod);
  const password = readFileSync(join(pod, uid, 'internal/agent'), 'utf8').trim();
  const [host = '', port = ''] = address.split(':');
  const login = { host, port: Number(port), user: 'radondb_agent', password };
  return (await mysql.createConnection(login)).on('error', () => {});
}
