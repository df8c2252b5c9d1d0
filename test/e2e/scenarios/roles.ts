/** `spec.primary` with zones, a maintenance window, and the estimated failover time. */
import assert from 'node:assert/strict';
import { MysqlConnection } from '@radondb/mysql/checker';
import { untilTrue } from '../../nodes/cluster.ts';
import type { Scenario } from '../scenario.ts';

const ZONE_LABEL = 'topology.kubernetes.io/zone';

export const ROLE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'estimated failover time follows the backlog of the replicas',
    act: async ({ mysql, pods, primary, say, signal }) => {
      const login = { ...(await mysql.credentials()), port: 3306 };
      const open = ({ ip }) =>
        MysqlConnection.open({ ...login, host: ip }, { connectMs: 5_000, statementMs: 20_000 });
      const read = (object, path) => mysql.kubectl(['get', object, '-o', `jsonpath={${path}}`]);
      const estimateMs = async () =>
        Number(await read(`myc/${mysql.name}`, '.status.estimatedFailover.slowestMs'));
      const replica = pods.find(({ name }) => name !== primary.name);
      const annotation = () =>
        read(`pod/${replica.name}`, '.metadata.annotations.radondb\\.com/catch-up-seconds');
      const [writer, reader] = [await open(primary), await open(replica)];
      try {
        await writer.rows('CREATE TABLE app.locked (id INT PRIMARY KEY)');
        await untilTrue('the table is locked on a replica', signal, async () => {
          const { ok } = await reader.query('LOCK TABLES app.locked READ');
          return ok;
        });
        await writer.rows('DROP TABLE app.locked');
        say('the applier waits');
        await untilTrue('the estimate rises', signal, async () => (await estimateMs()) > 3_000);
        assert.match(await annotation(), /^\d+$/);
        say('the estimate is above 3 s');
      } finally {
        for (const connection of [writer, reader]) connection.close();
      }
      await untilTrue('the estimate falls', signal, async () => (await estimateMs()) < 1_500);
      say('the estimate is below 1.5 s');
      await untilTrue('the annotation is removed', signal, async () => (await annotation()) === '');
    },
  },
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
