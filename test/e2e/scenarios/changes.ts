/** What a person asks for. */
import assert from 'node:assert/strict';
import { tlsSecretName } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import { MYSQL_IMAGE } from '../../nodes/images.ts';
import type { MemberPod } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { deletePrimary } from './processes.ts';

const ROLLED_WITHIN_MS = 240_000;
const GONE_WITHIN_MS = 120_000;
/** The same image under another name. */
const OTHER_MYSQL_IMAGE = 'mirror.example/mysql:9.7';

export const CHANGE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'pod of the primary deleted, twice in a row',
    act: async (stage) => {
      await deletePrimary(stage, []);
      await stage.writesGoOn();
      await deletePrimary({ ...stage, primary: await nextPrimary(stage) }, []);
    },
  },
  {
    name: 'static setting changed',
    isShort: true,
    wholeWithinMs: ROLLED_WITHIN_MS,
    act: async ({ mysql, pods, mustGo, say }) => {
      for (const { uid } of pods) mustGo(uid);
      // Only a start of mysqld changes it.
      await mysql.patch({ mysql: { config: { table_open_cache: 1_000 } } });
      say('spec.mysql.config is changed');
    },
  },
  {
    name: 'resources changed',
    wholeWithinMs: ROLLED_WITHIN_MS,
    act: async ({ mysql, pods, mustGo, say }) => {
      for (const { uid } of pods) mustGo(uid);
      await mysql.patch({ mysql: { resources: { limits: { memory: '1536Mi' } } } });
      say('spec.mysql.resources is changed');
    },
  },
  {
    name: 'image of MySQL changed',
    wholeWithinMs: ROLLED_WITHIN_MS,
    act: async ({ nodes, mysql, pods, mustGo, say }) => {
      for (const node of nodes.nodes) await node.nameImage(MYSQL_IMAGE, OTHER_MYSQL_IMAGE);
      for (const { uid } of pods) mustGo(uid);
      await mysql.patch({ mysql: { image: OTHER_MYSQL_IMAGE } });
      say(`spec.mysql.image is ${OTHER_MYSQL_IMAGE}`);
    },
  },
  {
    name: 'certificates renewed',
    act: async ({ mysql, pods, say, signal }) => {
      const logs = ['logs', '-l', `radondb.com/cluster=${mysql.name}`, '--tail=-1'];
      const reloads = async () => (await mysql.kubectl(logs)).split('has reloaded its TLS').length;
      const expected = (await reloads()) + pods.length;
      await mysql.kubectl(['delete', 'secret', tlsSecretName(mysql.name)]);
      say('the Secret with the certificates is deleted');
      const haveReloaded = async () => (await reloads()) >= expected;
      await untilTrue('all members have reloaded', signal, haveReloaded, GONE_WITHIN_MS);
      assert.deepEqual(await mysql.pods(), pods);
    },
  },
  {
    name: 'volume of a replica lost',
    act: async ({ mysql, replica, mustGo, say }) => {
      mustGo(replica.uid);
      await mysql.kubectl(['delete', 'pvc', `data-${replica.name}`, '--wait=false']);
      await mysql.kubectl(['delete', 'pod', replica.name]);
      say(`${replica.name} has lost its claim and begins with an empty volume`);
    },
  },
  {
    name: 'volume of the primary lost',
    act: async ({ mysql, primary, mustGo, say }) => {
      mustGo(primary.uid);
      await mysql.kubectl(['delete', 'pvc', `data-${primary.name}`, '--wait=false']);
      await mysql.kubectl(['delete', 'pod', primary.name]);
      say(`${primary.name} has lost its claim and begins with an empty volume`);
    },
  },
  scaled(3, 5),
  scaled(5, 3),
  scaled(3, 1),
  scaled(1, 3),
  {
    name: 'hibernated and woken',
    isOutage: true,
    act: async (stage) => {
      const { mysql, pods, mustGo, say, signal } = stage;
      for (const { uid } of pods) mustGo(uid);
      await mysql.kubectl(['scale', 'myc', mysql.name, '--replicas=0']);
      const isEmpty = async () => (await mysql.pods()).length === 0;
      await untilTrue('all pods are gone', signal, isEmpty, GONE_WITHIN_MS);
      say('there is no pod any more');
      await mysql.kubectl(['scale', 'myc', mysql.name, `--replicas=${pods.length}`]);
      say('it is woken');
    },
  },
  {
    name: 'deleted and made again under the same name',
    isOutage: true,
    act: async ({ mysql, pods, mustGo, say, findServices, signal }) => {
      for (const { uid } of pods) mustGo(uid);
      const kept = JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'json']));
      await mysql.kubectl(['delete', 'myc', mysql.name, '--timeout=60s']);
      const isEmpty = async () => (await mysql.pods()).length === 0;
      await untilTrue('all pods are gone', signal, isEmpty, GONE_WITHIN_MS);
      say('it is gone, but for its volumes and what belongs to them');
      await mysql.create(kept.spec);
      say('it is applied again');
      const ready = ['wait', `myc/${mysql.name}`, '--for=condition=Ready', '--timeout=120s'];
      await mysql.kubectl(ready, 130_000);
      await findServices();
    },
  },
];

function scaled(from: number, to: number): Scenario {
  return {
    name: `scaled from ${from} to ${to}`,
    members: to,
    wholeWithinMs: ROLLED_WITHIN_MS,
    act: async ({ mysql, say }) => {
      await mysql.kubectl(['scale', 'myc', mysql.name, `--replicas=${to}`]);
      say(`spec.replicas is ${to}`);
    },
  };
}

/** As the agents label it, since the controller's status may be older. For a moment after a failover nobody has the label. */
async function nextPrimary({ mysql, primary, signal }: Stage): Promise<MemberPod> {
  const labels = `radondb.com/cluster=${mysql.name},radondb.com/role=primary`;
  let next: MemberPod | undefined;
  await untilTrue('another pod is labelled as the primary', signal, async () => {
    const names = await mysql.kubectl(['get', 'pods', '-l', labels, '-o', 'name']);
    const labelled = names.trim().split('\n');
    next = (await mysql.pods()).find(
      ({ name, uid }) => uid !== primary.uid && labelled.includes(`pod/${name}`),
    );
    return next !== undefined;
  });
  return next ?? primary;
}
