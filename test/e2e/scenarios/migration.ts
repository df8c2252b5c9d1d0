/** A server outside Kubernetes is migrated into pods with the plugin, while it takes writes. */
import assert from 'node:assert/strict';
import { mkdtemp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCli } from '../../../cli/test/run-cli.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { HOST_ADDRESS } from '../../nodes/places.ts';
import {
  MIGRATOR,
  query,
  SHOP_USER,
  SourceServer,
} from '../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { steadyWriter } from '../../support/workloads/steady-writer.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';

const ROWS = 'CHECKSUM TABLE shop.items, shop.steady';

export const MIGRATION_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a running server is migrated into another cluster',
    act: async (stage) => {
      const { installation } = await serverOfSeries('9.7');
      const folder = await mkdtemp(join(stage.nodes.folder, 'source-'));
      const source = new SourceServer(installation, folder, HOST_ADDRESS);
      try {
        // No DNS server answers in this network.
        await source.create('--skip-name-resolve');
        await migrate(stage, source);
      } finally {
        await source.kill();
        await stage.mysql.kubectl(['delete', 'myc/moved', '--ignore-not-found']);
      }
    },
  },
];

async function migrate({ nodes, mysql, say }: Stage, source: SourceServer): Promise<void> {
  const { host, port } = source;
  const moved = new DeployedCluster(nodes, mysql.namespace, 'moved');
  const plugin = async (command: string, ...args: string[]) => {
    const here = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', mysql.namespace];
    const line = ['migrate', command, moved.name, ...args, '--timeout', '300s', ...here];
    const { code, out, err } = await runCli(line, process.env, { isPlugin: true });
    assert.equal(code, 0, `${out}${err}`);
    say(out.trim());
  };
  const stringData = {
    ...{ username: MIGRATOR.user, password: MIGRATOR.password },
    'ca.crt': await readFile(source.caFile, 'utf8'),
  };
  const metadata = { name: 'source', namespace: mysql.namespace };
  await applyTo(nodes.kubectl, join(nodes.folder, 'source.json'), [
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData },
  ]);
  const writer = await steadyWriter({ host, port, ...SHOP_USER });
  try {
    const from = { host, port, credentialsSecret: 'source', tls: 'VerifyIdentity' };
    await moved.create({ replicas: 2, bootstrap: { migrate: from } });
    await plugin('status', '--wait');
    await source.sql('SET GLOBAL super_read_only=ON');
    await plugin('cutover', '--yes');
  } finally {
    await writer.close();
  }
  const { acknowledged } = await writer.stop();
  await moved.kubectl(['wait', 'myc/moved', '--for=condition=Ready', '--timeout=200s'], 210_000);
  const pods = await moved.pods();
  assert.equal(pods.length, 2);
  for (const { name, ip } of pods) {
    const login = { ...SHOP_USER, host: ip };
    assert.deepEqual(await query(login, ROWS), await source.sql(ROWS), name);
    const found = new Set((await query(login, 'SELECT n FROM steady')).map(({ n }) => n));
    assert.deepEqual([...new Set(acknowledged).difference(found)], [], name);
  }
  await query({ ...SHOP_USER, host: (await moved.services()).any }, 'DELETE FROM digits');
  say(`both members have the ${acknowledged.length} acknowledged rows`);
}
