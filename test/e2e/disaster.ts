/** The disaster of support/backup/disaster.ts in real pods, with MinIO. Run by long/restore/cluster/disaster.test.ts. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { openStore } from '@radondb/backup/store';
import { MysqlConnection } from '@radondb/mysql/checker';
import { startNodeCluster, untilTrue } from '../nodes/cluster.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { HOST_ADDRESS } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { surviveDisaster } from '../support/backup/disaster.ts';
import { startMinio } from '../support/backup/minio.ts';
import { CLI } from '../support/mysql/single-server.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { say } from './progress.ts';

const namespace = 'shop';

/** The plugin finds an UPDATE without WHERE, and restores the table to the moment before it. */
async function bringBackRows(mysql: DeployedCluster, kubeconfig: string) {
  const plugin = async (...args) => {
    const all = [...CLI, ...args, '--kubeconfig', kubeconfig, '-n', namespace];
    return (await promisify(execFile)(process.execPath, all)).stdout;
  };
  const login = { ...(await mysql.credentials()), host: (await mysql.services()).any };
  const session = await MysqlConnection.open(login, { connectMs: 20_000, statementMs: 60_000 });
  try {
    await session.rows('CREATE TABLE app.prices (id INT KEY, price INT)');
    await session.rows('INSERT INTO app.prices VALUES (1, 10), (2, 20)');
    await session.rows('UPDATE app.prices SET price = 0');
    let gtid = '';
    await untilTrue('the UPDATE is found', signal, async () => {
      const listing = await plugin('backup', 'find', 'demo', '--table', 'app.prices');
      gtid = /(\S+) +app\.prices +UPDATE +2/.exec(listing)?.[1] ?? '';
      return gtid !== '';
    });
    say(
      await plugin(
        'restore',
        'demo',
        '--table',
        'app.prices',
        '--before-gtid',
        gtid,
        '--overwrite',
        '--yes',
      ),
    );
    assert.deepEqual(await session.rows('SELECT price FROM app.prices'), [
      { price: 10 },
      { price: 20 },
    ]);
  } finally {
    session.close();
  }
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(1_100_000);
const nodes = await startNodeCluster({ nodes: 3, programs, signal, onStep: say });
const minio = await startMinio({ host: HOST_ADDRESS });
try {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  await ok(nodes, ['create', 'namespace', namespace]);
  const mysql = new DeployedCluster(nodes, namespace, 'demo');
  const { accessKeyId, secretAccessKey } = minio.credentials;
  const credentials = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
  const storeSpec = { s3: { ...minio.settings.s3, credentialsSecret: 's3' } };
  const metadata = { name: 's3', namespace };
  await surviveDisaster({
    namespace,
    folder: nodes.folder,
    storeSpec,
    storeSecrets: [{ apiVersion: 'v1', kind: 'Secret', metadata, stringData: credentials }],
    store: await openStore(storeSpec, { credentials }),
    storeAccess: { credentials },
    kubectl: (args) => mysql.kubectl(args),
    address: async () => ({ host: (await mysql.services()).any, port: 3306 }),
    killPrimary: async (name) =>
      void (await mysql.kubectl(['delete', 'pod', name, '--grace-period=0', '--force'])),
    say,
  });
  await bringBackRows(mysql, nodes.controlPlane.kubeconfig);
} finally {
  await minio.stop();
  await nodes.down();
}
