/** Samples a server through the cluster's endpoint, or through the agent of a member. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Sample, sampleOf } from '@radondb/agent-client/activity';
import type { Login } from '@radondb/api';
import { messageOf } from '@radondb/runtime';
import type { Context } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import { agentOf } from '../kube/agent.ts';
import { getCluster } from '../kube/clusters.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';
import { withEndpoint } from '../with-endpoint.ts';
import { type Activity, type ActivityOptions, activityOf } from './activity.ts';
import { AGENT_CALL, defaultMember, withMemberAgent } from './member-agent.ts';
import { type People, takeSample } from './sample.ts';

/** Errors 1040, 1203 and 1226. */
const CONNECTION_LIMIT = /Too many connections|max_user_connections/;

export interface WatchOptions extends KubeOptions, ActivityOptions {
  readonly name: string;
  readonly member: string | undefined;
  readonly replica?: boolean;
  readonly interval: number;
}

/** Samples until `show` returns false. */
export async function watchActivity(
  context: Context,
  options: WatchOptions,
  show: (title: string, activity: Activity) => boolean,
): Promise<void> {
  const { name, replica = false } = options;
  const names = new Map<string, Promise<string>>();
  async function repeat(next: () => Promise<Sample>, member?: string): Promise<void> {
    for (let before = await next(), goesOn = true; goesOn;) {
      await sleep(options.interval);
      const now = await next();
      // While all replicas lag, the read endpoint can lead to the primary.
      if (replica && member === undefined && ![...now.sessions.values()].some((it) => it.isApplier))
        throw new NotDoneError(`The read endpoint of ${name} does not lead to a replica`);
      const server = `${replica ? 'replica' : 'primary'} ${member ?? (await names.getOrInsertComputed(now.server, (it) => memberAt(context, options, it)))}`;
      const title = `${name} ${member === undefined ? server : `member ${member}`}`;
      // After a switchover the proxy moves the session to a server with other counters.
      if (now.server === before.server) goesOn = show(title, activityOf(before, now, options));
      before = now;
    }
  }
  if (options.member === undefined) {
    const endpoint = replica ? 'replicas' : 'primary';
    try {
      return await withEndpoint(context, options, { name, endpoint }, (it) =>
        asClient(it, peopleOf(context, options), repeat),
      );
    } catch (error) {
      if (CONNECTION_LIMIT.test(messageOf(error)))
        context.terminal.err(
          `warning: ${name} or its application account is at a connection limit; asking the agent instead\n`,
        );
      else if (!replica) throw error;
    }
  }
  await withAccess(context, options, async (access) => {
    const cluster = await getCluster(access, name);
    const member = options.member ?? defaultMember(cluster, replica);
    await withMemberAgent(access, cluster, member, (members, target) =>
      repeat(async () => sampleOf(await members.activity(target, AGENT_CALL)), member),
    );
  });
}

/** A pod reports its DNS name, and a local member its address. */
async function memberAt(context: Context, options: WatchOptions, server: string): Promise<string> {
  if (server.endsWith('.svc')) return server.replace(/\..*/, '');
  return await withAccess(context, options, async (access) => {
    const cluster = await getCluster(access, options.name);
    for (const { name } of cluster.status?.members ?? [])
      if ((await agentOf(access, cluster, name))?.host === server) return name;
    return server;
  }).catch(() => server);
}

/** Asks an agent once for each new personal account. If it cannot, the user name is shown. */
function peopleOf(context: Context, options: WatchOptions): People {
  const asked = new Set<string>();
  let people: string[][] = [];
  return async (users) => {
    const unknown = users.filter((user) => user.includes('~') && !asked.has(user));
    if (unknown.length === 0) return people;
    for (const user of unknown) asked.add(user);
    const read = await withAccess(context, options, async (access) => {
      const cluster = await getCluster(access, options.name);
      return await withMemberAgent(access, cluster, defaultMember(cluster, false), (members, it) =>
        members.activity(it, AGENT_CALL),
      );
    }).catch(() => null);
    people = read?.people ?? people;
    return people;
  };
}

async function asClient(
  login: Login,
  people: People,
  work: (next: () => Promise<Sample>) => Promise<void>,
): Promise<void> {
  // Loaded on demand: the MySQL driver would slow the start of every other command.
  const { SqlError } = await import('@radondb/mysql/client');
  const { connectToPrimary } = await import('../transfer/connection.ts');
  using connection = await connectToPrimary(login);
  try {
    await work(async () => {
      const deadline = setTimeout(() => connection.close(), AGENT_CALL.timeoutMs);
      return await takeSample((sql) => connection.rows(sql), people).finally(() =>
        clearTimeout(deadline),
      );
    });
    await connection.end();
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    throw new NotDoneError(`Cannot read the Performance Schema: ${error.message}`);
  }
}
