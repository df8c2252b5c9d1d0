/** `spec.primary` with zones, and a maintenance window. */
import assert from 'node:assert/strict';
import { untilTrue } from '../../nodes/cluster.ts';
import type { Scenario } from '../scenario.ts';

const ZONE_LABEL = 'topology.kubernetes.io/zone';

export const ROLE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'primary moved to the preferred zone in a window',
    act: async ({ mysql, nodes, pods, primary, say, signal }) => {
      const target = pods.find(({ node }) => node !== primary.node);
      assert.ok(target !== undefined, 'all members are on one node');
      for (const { place } of nodes.nodes)
        await mysql.kubectl([
          'label',
          'node',
          place.name,
          `${ZONE_LABEL}=zone-${place.name}`,
          '--overwrite',
        ]);
      const get = (path: string) =>
        mysql.kubectl(['get', 'myc', mysql.name, '-o', `jsonpath={${path}}`]);
      await mysql.patch({
        maintenance: {
          schedule: `0 ${(new Date().getUTCHours() + 12) % 24} * * *`,
          duration: '1h',
        },
        primary: { preferred: { zones: [`zone-${target.node}`] }, switchBack: { delay: '0s' } },
      });
      const isWaiting = async () =>
        (await get('.status.maintenance.pending')).includes('switchover');
      await untilTrue('the switchover waits for the window', signal, isWaiting);
      assert.equal(await get('.status.primary'), primary.name);
      await mysql.patch({ maintenance: { schedule: '* * * * *' } });
      say('the window is open');
      const hasMoved = async () => {
        const name = await get('.status.primary');
        return pods.find((pod) => pod.name === name)?.node === target.node;
      };
      await untilTrue('the primary is in the preferred zone', signal, hasMoved);
      await mysql.patch({ maintenance: null, primary: null });
      await mysql.kubectl(['label', 'nodes', '--all', `${ZONE_LABEL}-`]);
    },
  },
];
