/** Host restrictions through the proxies, where the client and each pod have their own address. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { MEMBER_PORTS, NEUTRAL_ADDRESS } from '@radondb/api';
import { applyTo } from '../../nodes/control-plane.ts';
import { HOST_ADDRESS, POD_NETWORK } from '../../nodes/places.ts';
import { until } from '../../support/cluster/find-in-logs.ts';
import { accountFrom, connectFrom, PASSWORD } from '../../support/mysql/login-from.ts';
import type { Scenario, Stage } from '../scenario.ts';

/** In the pod network, but on no node. The test's own network namespace gets it. */
const INSIDE = '10.244.200.1';

export async function declare(
  { nodes, mysql }: Stage,
  name: string,
  hosts: string[],
  more: object = {},
): Promise<void> {
  const metadata = { name, namespace: mysql.namespace };
  const spec = { clusterRef: { name: mysql.name }, passwordSecretRef: { name }, hosts, ...more };
  await applyTo(nodes.kubectl, join(nodes.folder, 'user.json'), [
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: PASSWORD } },
    { apiVersion: 'radondb.com/v1', kind: 'MysqlUser', metadata, spec },
  ]);
  await mysql.kubectl(['wait', `myu/${name}`, '--for=condition=Ready', '--timeout=60s'], 70_000);
}

/** Through each proxy of each pod, and through the Service. */
async function assertOnlyPodsGetIn({ mysql }: Stage): Promise<void> {
  const paths = (await mysql.pods()).flatMap(({ ip: host }) =>
    [MEMBER_PORTS.primaryProxy, MEMBER_PORTS.replicasProxy].map((port) => ({ host, port })),
  );
  for (const path of paths)
    for (const tls of [true, false]) {
      const [outside, inside] = [HOST_ADDRESS, INSIDE].map((from) => ({ ...path, from, tls }));
      assert.deepEqual(
        [
          ...[await accountFrom(outside, 'pods'), await accountFrom(outside, 'anyone', 'pods')],
          ...[await accountFrom(outside, 'anyone'), await accountFrom(inside, 'pods')],
        ],
        ['1045', '1045', 'anyone@%', `pods@${POD_NETWORK}`],
        JSON.stringify(outside),
      );
    }
  const service = { host: (await mysql.services()).any, port: 3306, from: HOST_ADDRESS, tls: true };
  assert.equal(await accountFrom(service, 'anyone'), 'anyone@%');
}

export const HOST_SCENARIOS: readonly Scenario[] = [
  {
    name: 'host restrictions hold through the proxies',
    act: async (stage) => {
      const { mysql, primary, replica, say } = stage;
      execFileSync('ip', ['address', 'replace', `${INSIDE}/32`, 'dev', 'lo']);
      const outside = { host: replica.ip, port: MEMBER_PORTS.primaryProxy, from: HOST_ADDRESS };
      await declare(stage, 'anyone', ['%']);
      // As in manifests/samples/account.yaml: the network has both the client and the proxy.
      await declare(stage, 'wide', ['10.0.0.0/8']);
      assert.equal(await accountFrom({ ...outside, tls: true }, 'wide'), 'wide@10.0.0.0/8');

      const { user, password } = await mysql.credentials();
      const movable = await connectFrom(outside, user, password);
      const encrypted = await connectFrom({ ...outside, tls: true }, 'anyone');
      const seenAs = async () => (await movable.query('SELECT USER()'))[0][0][0];
      try {
        assert.equal(await seenAs(), `${user}@${replica.ip}`);
        await declare(stage, 'pods', [POD_NETWORK]);
        await until('the session moves', async () => (await seenAs()).endsWith(NEUTRAL_ADDRESS));
        await assert.rejects(encrypted.query('DO 1'), /closed state|ECONNRESET|Connection lost/);
        await new Promise((resolve) => setTimeout(resolve, 2_000));
        await assertOnlyPodsGetIn(stage);
        say('only the pod network gets in');

        await mysql.kubectl(['delete', 'pod', primary.name], 120_000);
        await stage.whole();
        assert.equal(await seenAs(), `${user}@${NEUTRAL_ADDRESS}`);
        await assertOnlyPodsGetIn(stage);
        say('the same after a switchover, and with a new pod address');
      } finally {
        movable.destroy();
        encrypted.destroy();
        await mysql.kubectl(['delete', 'myu', 'anyone', 'wide', 'pods'], 60_000);
      }
    },
  },
];
