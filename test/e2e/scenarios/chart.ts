/** An application's chart gets its cluster, account and backup schedule from one dependency. */
import assert from 'node:assert/strict';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { applyTo } from '../../nodes/control-plane.ts';
import { MYSQL_IMAGE } from '../../nodes/images.ts';
import { ok } from '../../nodes/operator.ts';
import { HOST_ADDRESS } from '../../nodes/places.ts';
import { startMinio } from '../../support/backup/minio.ts';
import { parentChartIn, runHelm } from '../../support/install/cluster-chart.ts';
import { DeployedCluster } from '../deployed-cluster.ts';
import type { Scenario, Stage } from '../scenario.ts';

const NAMESPACE = 'store';
const RELEASE = 'store';

export const CHART_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a parent chart keeps its data through a reinstall',
    act: async (stage) => {
      const { nodes } = stage;
      const minio = await startMinio({ host: HOST_ADDRESS });
      try {
        const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
        const { accessKeyId, secretAccessKey } = minio.credentials;
        await applyTo(nodes.kubectl, join(nodes.folder, 'store.json'), [
          { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels } },
          {
            apiVersion: 'v1',
            kind: 'Secret',
            metadata: { name: 's3', namespace: NAMESPACE },
            stringData: { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey },
          },
        ]);
        await installTwice(stage, { s3: { ...minio.settings.s3, credentialsSecret: 's3' } });
        // After a failure, the namespace stays so that its logs are saved.
        await ok(nodes, ['delete', 'namespace', NAMESPACE], 180_000);
      } finally {
        await minio.stop();
      }
    },
  },
];

async function installTwice({ nodes, say }: Stage, store: object): Promise<void> {
  const home = await mkdtemp(join(nodes.folder, 'helm-'));
  const cluster = new DeployedCluster(nodes, NAMESPACE, `${RELEASE}-mysql-ha`);
  const values = join(home, 'values.json');
  const mysql = {
    cluster: { backup: { store, automatic: false } },
    backupSchedules: { rare: { schedule: '0 2 1 1 *' } },
  };
  await writeFile(values, JSON.stringify({ image: MYSQL_IMAGE, mysql }));
  const chart = [await parentChartIn(home), '--values', values, '--wait', '--wait-for-jobs'];
  const helm = async (command: string, ...args: string[]): Promise<string> => {
    const target = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', NAMESPACE];
    const output = await runHelm(home, [command, RELEASE, ...args, ...target, '--timeout=180s']);
    say(`helm ${command} has succeeded`);
    return output;
  };
  const assertWorks = async (rows: number): Promise<void> => {
    assert.equal((await cluster.kubectl(['logs', `job/${RELEASE}`])).trim(), String(rows));
    const output = await helm('test', '--logs');
    assert.match(output, /^app@%\tstore-mysql-ha-\d/m);
    assert.match(output, /^web_shop@%\tstore-mysql-ha-\d/m);
  };
  const generations = (): Promise<string> =>
    cluster.kubectl(['get', 'myc,myu,myd,backupschedules', '-o=jsonpath={..metadata.generation}']);

  await helm('install', ...chart);
  await assertWorks(1);
  await helm('upgrade', ...chart);
  assert.equal(await generations(), '1 1 1 1');
  await assert.rejects(helm('upgrade', ...chart, '--set=mysql.cluster.replics=5'), /replics/);

  // Users do not wait for the old pods to stop before they install again.
  const before = new Set((await cluster.pods()).map(({ uid }) => uid));
  await helm('uninstall', '--wait');
  assert.equal(await generations(), '');
  await helm('install', ...chart, '--set=mysql.cluster.deletionProtection=true');
  await assertWorks(2);
  assert.equal(await cluster.whatIsMissing(3, before), null);

  assert.match(await helm('uninstall', '--wait'), /kept.*\[MysqlCluster\] store-mysql-ha/s);
  await helm('install', ...chart);
  await assertWorks(3);

  await cluster.patch({ replicas: 0, deletionProtection: false });
  const members = `--selector=radondb.com/cluster=${cluster.name}`;
  await cluster.kubectl(['wait', 'pods', members, '--for=delete', '--timeout=150s'], 160_000);
  await assert.rejects(helm('test', '--logs'), /Can't connect to MySQL server/);
}
