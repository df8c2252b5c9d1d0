/** More nodes are lost than the cluster survives. The primary's is left, so that every acknowledged write must still be there. */
import type { MysqlClusterStatus } from '@radondb/api';
import { untilTrue } from '../../nodes/cluster.ts';
import type { Scenario } from '../scenario.ts';

const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute';
/** Kubernetes has to notice the nodes, collect their pods, and perhaps start the controller elsewhere. */
const RECOVERED_WITHIN_MS = 360_000;

export const MAJORITY_SCENARIOS: readonly Scenario[] = [
  {
    name: 'nodes of both replicas lose power, with quorumLossPolicy: degrade',
    isOutage: true,
    wholeWithinMs: 240_000,
    act: async ({ mysql, pods, primary, nodeOf, mustGo, say, signal, writesGoOn, whole }) => {
      await mysql.patch({ ha: { quorumLossPolicy: 'degrade', quorumLossTimeout: '30s' } });
      const lost = pods.filter((pod) => pod !== primary).map(nodeOf);
      const names = lost.map(({ place }) => place.name);
      for (const { uid } of pods) mustGo(uid);
      await Promise.all(lost.map((node) => node.losePower()));
      await mysql.kubectl(['taint', 'nodes', ...names, OUT_OF_SERVICE]);
      say(`${names.join(' and ')} are off, and tainted so`);
      const isRecovered = async (): Promise<boolean> => {
        const text = await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'jsonpath={.status}']);
        const { operations = [] } = JSON.parse(text) as MysqlClusterStatus;
        return operations.some((it) => it.operation === 'recover' && it.state === 'Done');
      };
      await untilTrue('the cluster is recovered', signal, isRecovered, RECOVERED_WITHIN_MS);
      await writesGoOn();
      say(`${primary.name} takes writes alone`);
      for (const node of lost) {
        await node.boot();
        await node.join();
      }
      await mysql.kubectl(['taint', 'nodes', ...names, `${OUT_OF_SERVICE}-`]);
      say('the nodes are back, with their volumes');
      await whole();
      await mysql.patch({ ha: { quorumLossPolicy: 'block' } });
    },
  },
];
