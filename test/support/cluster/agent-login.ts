import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Connection } from 'mysql2/promise';
import { connectMysql } from './profile.ts';
import type { DemoCluster } from './radondb-command.ts';

export function agentPassword(demo: DemoCluster, name: string): string {
  const pod = join(demo.data, 'node/pods/default', name);
  const [uid = ''] = readdirSync(pod);
  return readFileSync(join(pod, uid, 'internal/agent'), 'utf8').trim();
}

/** A connection to a member of a local cluster with the account of its agent. */
export async function adminOf(
  demo: DemoCluster,
  name: string,
  address: string,
): Promise<Connection> {
  const [host = '', port = ''] = address.split(':');
  const login = {
    host,
    port: Number(port),
    user: 'radondb_agent',
    password: agentPassword(demo, name),
    ...demo.profile.client,
  };
  return (await connectMysql(login)).on('error', () => {});
}
