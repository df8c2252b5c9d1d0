/** What an upgrade of the operator, and other clusters beside this one, do to it: nothing. */
import manifest from '../../../package.json' with { type: 'json' };
import { untilTrue } from '../../nodes/cluster.ts';
import { IMAGES, installOperator, OPERATOR_NAMESPACE, ok } from '../../nodes/operator.ts';
import { DeployedCluster, type MemberPod } from '../deployed-cluster.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario, Stage } from '../scenario.ts';

export const VERSION = manifest.version;
const ROLLED_OUT_S = 120;
const READY_S = 120;
const GONE_WITHIN_MS = 90_000;

/** With `--from REVISION`: the cluster was made by that version. */
export const UPGRADE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'upgraded: this operator, members of the previous version',
    act: async (stage) => {
      const { nodes, mysql, pods, primary, say, mustGo, writesGoOn, whole } = stage;
      await installOperator(nodes);
      await hasBeenThere(stage, `:${VERSION}`);
      say('this version of the operator has taken over');
      await whole();
      await mustBeUntouched(mysql, pods, 'containerId');
      say('no container was restarted');
      mustGo(primary.containerId);
      process.kill(processesOf(primary.containerId).agent, 'SIGKILL');
      say(`SIGKILL to the agent of ${primary.name}`);
      await writesGoOn();
      say('writes are answered without it');
      await whole();
      await mustBeUntouched(mysql, pods, 'uid');
      say('no pod was replaced');
    },
  },
  {
    name: 'upgraded: members restarted one after the other, two versions together',
    wholeWithinMs: 240_000,
    act: async ({ mysql, pods, mustGo, say }) => {
      for (const { uid } of pods) mustGo(uid);
      await mysql.kubectl(['annotate', 'myc', mysql.name, 'radondb.com/restart=upgrade']);
      say('a restart is asked for');
    },
  },
];

/** The template names the agent's next image: whatever the new operator restarts, it begins to now. */
async function hasBeenThere({ mysql, signal }: Stage, tag: string): Promise<void> {
  const path = 'jsonpath={.spec.template.spec.initContainers[0].image}';
  await untilTrue('the new operator has been at the cluster', signal, async () =>
    (await mysql.kubectl(['get', 'statefulset', mysql.name, '-o', path])).endsWith(tag),
  );
}

async function mustBeUntouched(
  mysql: DeployedCluster,
  pods: readonly MemberPod[],
  by: 'uid' | 'containerId',
): Promise<void> {
  const now = new Map((await mysql.pods()).map((pod) => [pod.name, pod[by]]));
  const restarted = pods.filter((pod) => now.get(pod.name) !== pod[by]);
  if (restarted.length > 0)
    throw new Error(`${restarted.map(({ name }) => name).join(', ')} was restarted`);
}

export const OPERATOR_SCENARIOS: readonly Scenario[] = [
  {
    name: 'operator upgraded while mysqld of the primary is killed',
    act: async (stage) => {
      const { nodes, mysql, pods, primary, say, whole } = stage;
      // Of the same content: what is asked here is whether another image of the agent restarts a database.
      for (const node of nodes.nodes)
        for (const image of IMAGES) await node.nameImage(`${image}:${VERSION}`, `${image}:next`);
      const there = ['-n', OPERATOR_NAMESPACE];
      const controller = 'deployment/radondb-controller';
      const [operator, agent] = IMAGES;
      await ok(nodes, ['set', 'env', ...there, controller, `RADONDB_AGENT_IMAGE=${agent}:next`]);
      await ok(nodes, ['set', 'image', ...there, 'deployment', '--all', `*=${operator}:next`]);
      say('the next version of the operator is applied');
      const { mysqld } = processesOf(primary.containerId);
      if (mysqld === null) throw new Error(`${primary.name} has no mysqld`);
      process.kill(mysqld, 'SIGKILL');
      say(`SIGKILL to mysqld of ${primary.name}`);
      for (const name of ['controller', 'webhook'])
        await ok(
          nodes,
          [
            'rollout',
            'status',
            ...there,
            `deployment/radondb-${name}`,
            `--timeout=${ROLLED_OUT_S}s`,
          ],
          (ROLLED_OUT_S + 10) * 1_000,
        );
      say('the next version has taken over');
      await hasBeenThere(stage, ':next');
      await whole();
      await mustBeUntouched(mysql, pods, 'containerId');
      say('no container was restarted');
    },
  },
  {
    name: 'two more clusters come and go, in this namespace and in another one',
    act: async ({ nodes, mysql, say, signal }) => {
      const elsewhere = `${mysql.namespace}-too`;
      await ok(nodes, ['create', 'namespace', elsewhere]);
      const more = [
        new DeployedCluster(nodes, mysql.namespace, `${mysql.name}-two`),
        // The same name as that of the cluster that is watched.
        new DeployedCluster(nodes, elsewhere, mysql.name),
      ];
      const ours = await mysql.credentials();
      for (const it of more) {
        await it.create({ replicas: 1, storage: { reclaimPolicy: 'Delete' } });
        const ready = ['wait', `myc/${it.name}`, '--for=condition=Ready', `--timeout=${READY_S}s`];
        await it.kubectl(ready, (READY_S + 10) * 1_000);
        if ((await it.credentials()).password === ours.password)
          throw new Error('two clusters have one password');
        say(`${it.namespace}/${it.name} is Ready`);
      }
      for (const it of more) await it.kubectl(['delete', 'myc', it.name, '--timeout=60s'], 70_000);
      const isGone = async () =>
        (await Promise.all(more.map(async (it) => await it.pods()))).flat().length === 0;
      await untilTrue('their pods are gone', signal, isGone, GONE_WITHIN_MS);
      await ok(nodes, ['delete', 'namespace', elsewhere, '--timeout=60s']);
      say('both are gone, and the namespace');
    },
  },
];
