/** What becomes of a node, with everything on it. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openTransactions } from '../../chaos/open-transactions.ts';
import { untilTrue } from '../../nodes/cluster.ts';
import type { RealNode } from '../../nodes/node.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario, Stage } from '../scenario.ts';

/** Longer than any lease and election. */
const CUT_MS = 8_000;
/** For the controller to give the members a setting, or for them to recover from an outage. */
const SETTINGS_MS = 4_000;
/** With writes going on all the time. */
const RECEIVES_NOTHING_MS = 3_000;

export const NODE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'node of the primary loses power',
    isShort: true,
    wholeWithinMs: 180_000,
    act: async (stage) => {
      const node = await losePrimaryNode(stage);
      await node.boot();
      await node.join();
      stage.say(`${node.place.name} has booted`);
    },
  },
  {
    name: 'node of the primary cut off',
    act: async (stage) => {
      const node = stage.nodeOf(stage.primary);
      await node.cutOff();
      stage.say(`${node.place.name} is cut off`);
      await stage.writesGoOn();
      stage.say('writes are answered without it');
      await sleep(CUT_MS, undefined, { signal: stage.signal });
      await node.connectAgain();
      stage.say(`${node.place.name} is connected again`);
    },
  },
  {
    name: 'pod of the primary cut off from all pods, as a NetworkPolicy does',
    act: async (stage) => {
      const { primary, say, signal, writesGoOn } = stage;
      const node = stage.nodeOf(primary);
      await node.isolate(primary.ip, true);
      say(`${primary.name} reaches no pod, and none reaches it`);
      await writesGoOn();
      say('writes are answered without it');
      await sleep(CUT_MS, undefined, { signal });
      await node.isolate(primary.ip, false);
      say(`${primary.name} is let through again`);
    },
  },
  {
    name: 'packets of the primary are dropped for up to 5 s, and no session is lost',
    act: async ({ mysql, primary, pods, nodeOf, say, signal, writesGoOn }) => {
      const node = nodeOf(primary);
      const account = { ...(await mysql.credentials()), port: 3306 };
      const services = Object.values(await mysql.services()).map((host) => ({ ...account, host }));
      const proxies = pods.map(({ ip }) => ({ ...account, host: ip, port: 6446 }));
      const readers = proxies.map((login) => ({ ...login, port: 6447 }));
      await mysql.patch({ ha: { failover: { delay: '7s' } } });
      await sleep(SETTINGS_MS, undefined, { signal });
      for (const ms of [450, 850, 1_500, 3_200, 5_000]) {
        const finish = await openTransactions([...services, ...proxies], readers);
        await node.isolate(primary.ip, true);
        const errors = await finish(sleep(ms).then(() => node.isolate(primary.ip, false)));
        if (errors.length > 0) throw new Error(`after ${ms} ms: ${errors.join('; ')}`);
        say(`every session has committed after an outage of ${ms} ms`);
        await writesGoOn();
        await sleep(SETTINGS_MS, undefined, { signal });
      }
      await mysql.patch({ ha: { failover: { delay: '0s' } } });
      await sleep(SETTINGS_MS, undefined, { signal });
    },
  },
  {
    name: 'pod replaced, volume and all, while the old one runs on with a frozen agent (X14)',
    // With `strict`, a replica whose agent is frozen receives nothing, so this would test nothing.
    cluster: { spec: { ha: { durability: 'standard' } } },
    wholeWithinMs: 180_000,
    act: async (stage) => {
      const old = processesOf(stage.replica.containerId);
      process.kill(old.agent, 'SIGSTOP');
      const data = await replace(stage);
      if (receivedAgoMs(data) > RECEIVES_NOTHING_MS) throw new Error('it receives nothing already');
      await untilTrue('the old server is cut off', stage.signal, async () => {
        await sleep(100, undefined, { signal: stage.signal });
        return receivedAgoMs(data) > RECEIVES_NOTHING_MS;
      });
      stage.say('the old server is sent nothing any more');
      await stage.whole();
      stage.say('the new one works');
      await mustNotCount(stage, data);
    },
  },
  {
    name: 'pod of a node that is cut off replaced, volume and all, and the node comes back with it (X14)',
    wholeWithinMs: 180_000,
    act: async (stage) => {
      const node = stage.nodeOf(stage.replica);
      await node.cutOff();
      const data = await replace(stage);
      await stage.whole();
      stage.say('the new one works');
      await node.connectAgain();
      stage.say(`${node.place.name} is connected again, and ${stage.replica.name} is there twice`);
      await sleep(CUT_MS, undefined, { signal: stage.signal });
      await mustNotCount(stage, data);
    },
  },
  {
    name: 'node of the primary drained',
    act: async ({ mysql, primary, pods, nodes, say, mustGo, writesGoOn }) => {
      mustGo(primary.uid);
      say(`${primary.node} is drained`);
      const flags = ['--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=120s'];
      await mysql.kubectl(['drain', primary.node, ...flags], 130_000);
      say('it is empty');
      await writesGoOn();
      const other = pods.find(({ node }) => node !== primary.node);
      const refused = await nodes.kubectl([
        'drain',
        other?.node ?? '',
        ...flags.slice(0, 3),
        '--timeout=3s',
      ]);
      if (refused.code === 0)
        throw new Error('a second node could be drained: two members are away');
      say(`${other?.node} cannot be drained as well: the PodDisruptionBudget holds`);
      for (const node of [primary.node, other?.node ?? '']) await mysql.kubectl(['uncordon', node]);
      say('both take pods again');
    },
  },
];

/** Settles when writes are answered without it. @returns the node, to be booted again */
export async function losePrimaryNode(stage: Stage): Promise<RealNode> {
  const node = stage.nodeOf(stage.primary);
  await node.losePower();
  stage.mustGo(stage.primary.containerId);
  stage.say(`${node.place.name} has lost its power`);
  await stage.writesGoOn();
  stage.say('writes are answered without it');
  return node;
}

/** Whoever deletes a pod by force says that its node is off. It may not be. @returns where the old server has its data */
async function replace({ mysql, replica, say, mustGo, nodeOf }: Stage): Promise<string> {
  const { mysqld } = processesOf(replica.containerId);
  if (mysqld === null) throw new Error(`${replica.name} has no mysqld`);
  await nodeOf(replica).freezeKubelet();
  await mysql.kubectl(['cordon', replica.node]);
  mustGo(replica.uid);
  await mysql.kubectl(['delete', 'pvc', `data-${replica.name}`, '--wait=false']);
  const byForce = ['--wait=false', '--grace-period=0', '--force'];
  await mysql.kubectl(['delete', 'pod', replica.name, ...byForce]);
  say(`${replica.name} and its volume are deleted by force, and its mysqld runs on`);
  return `/proc/${mysqld}/cwd`;
}

/** The next election counts on the new disk, so nothing may have been acknowledged by the old one. */
async function mustNotCount(stage: Stage, oldData: string): Promise<void> {
  const { mysql, primary, replica, say } = stage;
  const { mysqld } = processesOf(primary.containerId);
  if (mysqld === null) throw new Error(`${primary.name} has no mysqld`);
  process.kill(mysqld, 'SIGKILL');
  say(`SIGKILL to mysqld of ${primary.name}`);
  await stage.writesGoOn();
  say('writes are answered without it');
  if (receivedAgoMs(oldData) < RECEIVES_NOTHING_MS)
    throw new Error('the old server receives again');
  stage.nodeOf(replica).thawKubelet();
  await mysql.kubectl(['uncordon', replica.node]);
  await stage.whole();
  // Two members are on one node now, and the next scenario may take that one.
  const moved = (await mysql.pods()).find(({ name }) => name === replica.name);
  stage.mustGo(moved?.uid ?? '');
  await mysql.kubectl([
    'delete',
    `pvc/data-${replica.name}`,
    `pod/${replica.name}`,
    '--wait=false',
  ]);
  say(`${replica.name} goes back to ${replica.node}`);
}

/** When a server last wrote to its relay log. */
export function receivedAgoMs(dataFolder: string): number {
  const logs = readdirSync(dataFolder).filter((name) => /^relay-log\.\d+$/.test(name));
  const writtenAtMs = logs.map((name) => statSync(join(dataFolder, name)).mtimeMs);
  return Date.now() - Math.max(0, ...writtenAtMs);
}
