/** Waits for the members of a scratch cluster, and reads what the writer has left on each. */
import { DRILL_TABLE, MEMBER_PORTS, type MysqlCluster } from '@radondb/api';
import { PODS } from '@radondb/kube/resources';
import { MysqlConnection, type Row } from '@radondb/mysql/checker';
import { ConnectionError } from '../exit-codes.ts';
import { getIfExists } from '../kube/agent.ts';
import { conditionOf } from '../kube/await-spec.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { kubeLogin } from '../kube/login.ts';
import type { Call } from '../restore/follow.ts';
import { lookAround } from '../status/surroundings.ts';
import { withPodPort } from './pod-port.ts';
import { until } from './wait.ts';

const DEADLINES = { connectMs: 10_000, statementMs: 60_000 };

export async function untilReady(call: Call, name: string): Promise<MysqlCluster> {
  return await until(call, async () => {
    const cluster = await getCluster(call.access, name);
    const [ready, proxy] = [conditionOf(cluster, 'Ready'), conditionOf(cluster, 'ProxyReady')];
    if (ready?.status !== 'True') return ready?.message ?? 'Waiting for the controller.';
    if (proxy?.status === 'False') return proxy.message;
    const late = cluster.status?.members?.find(
      (it) => !['primary', 'following'].includes(it.state),
    );
    return late === undefined ? cluster : `${late.name} is ${late.state}.`;
  });
}

/** Why pods do not start. The user cannot look this up after the cleanup. */
export async function troubles(access: KubeAccess, name: string): Promise<readonly string[]> {
  const cluster = await getCluster(access, name);
  if (conditionOf(cluster, 'Ready')?.status === 'True') return [];
  const { pods, events } = await lookAround(access, cluster);
  return [
    ...pods.slice(0, 1).map((it) => `${it.pod}: ${it.reason}: ${it.message}`),
    ...events.slice(0, 3).map((it) => `${it.object}: ${it.note}`),
  ];
}

export interface Contents {
  /** By member. */
  readonly keys: ReadonlyMap<string, readonly number[]>;
  /** The Unix time of the primary. */
  readonly atMs: number;
}

/** The writer must be idle. A replica is read when it has applied everything. */
export async function readMembers(call: Call, name: string): Promise<Contents> {
  const { access } = call;
  return await until(call, async () => {
    const { primary, members = [] } = (await getCluster(access, name)).status ?? {};
    if (!primary) return `${name} has no primary.`;
    const { user, password, database, ca } = await kubeLogin(access, name, 'primary');
    const query = async (
      member: string,
      sql: string,
      ...values: unknown[]
    ): Promise<readonly Row[]> => {
      const pod = await getIfExists(access, PODS, member);
      if (pod === undefined) throw new ConnectionError(`${member} has no pod.`);
      return await withPodPort(access, pod, MEMBER_PORTS.mysql, async (address) => {
        const login = { ...address, user, password, database: database ?? '', ssl: { ca } };
        const session = await MysqlConnection.open(login, DEADLINES);
        return await session.rows(sql, values).finally(() => session.close());
      });
    };
    const [{ gtids, closed, now } = {}] = await query(
      primary,
      'SELECT @@gtid_executed gtids, @@read_only closed, UNIX_TIMESTAMP(NOW(3)) now',
    );
    if (closed !== 0) return `${primary} does not accept writes.`;
    const keys = new Map<string, readonly number[]>();
    for (const member of new Set([primary, ...members.map((it) => it.name)])) {
      const [{ late } = {}] = await query(
        member,
        'SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 2) late',
        gtids,
      );
      if (late !== 0) return `${member} has not applied all transactions.`;
      // The limit overrides sql_select_limit.
      const rows = await query(member, `SELECT k FROM ${DRILL_TABLE} LIMIT 1000000000`);
      keys.set(
        member,
        rows.map(({ k }) => Number(k)),
      );
    }
    return { keys, atMs: Number(now) * 1_000 };
  });
}
