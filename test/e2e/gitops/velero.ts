/** Velero's server and client, with its plugin for S3 and ours for the volumes of the nodes. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { NodeCluster } from '../../nodes/cluster.ts';
import { ok } from '../../nodes/operator.ts';
import type { Minio } from '../../support/backup/minio.ts';
import { until } from '../production-sample.ts';
import { say } from '../progress.ts';
import { apply, environmentOf, findTool, run, startServer } from './tool.ts';

const PLUGINS = ['velero-plugin-for-aws', 'velero-plugin-for-folders'] as const;

/**
 * @param copyFolder copies a volume or a snapshot, and returns the new folder
 * @returns a function that runs `velero backup create` or `velero restore create` to its end
 */
export async function startVelero(
  nodes: NodeCluster,
  minio: Minio,
  copyFolder: (folder: string) => Promise<string>,
) {
  const { file, version } = await findTool('velero');
  const velero = (...args) => run(file, args, { env: environmentOf(nodes), timeoutMs: 600_000 });
  const plugins = join(nodes.folder, 'velero-plugins');
  mkdirSync(plugins);
  for (const name of PLUGINS) symlinkSync((await findTool(name)).file, join(plugins, name));
  await velero('install', '--crds-only');
  await ok(nodes, ['create', 'namespace', 'velero']);
  // The server reads its own image from this Deployment.
  const image = `--image=registry.invalid/velero:v${version}`;
  await ok(nodes, ['create', '-n', 'velero', 'deployment', 'velero', image, '--replicas=0']);
  const location = {
    apiVersion: 'velero.io/v1',
    metadata: { name: 'default', namespace: 'velero' },
  };
  const config = { region: 'us-east-1', s3ForcePathStyle: 'true', s3Url: minio.endpoint };
  const objectStorage = { bucket: minio.bucket, prefix: 'velero' };
  await apply(
    nodes,
    {
      ...location,
      kind: 'BackupStorageLocation',
      spec: {
        provider: 'aws',
        default: true,
        objectStorage,
        config: { ...config, checksumAlgorithm: '' },
      },
    },
    { ...location, kind: 'VolumeSnapshotLocation', spec: { provider: 'example.com/folders' } },
  );
  const copier = createServer(({ url }, response) => {
    copyFolder(new URL(url, 'http://127.0.0.1').searchParams.get('folder')).then(
      (copy) => response.end(copy),
      (error) => response.writeHead(500).end(error.stack),
    );
  });
  await once(copier.listen(0, '127.0.0.1').unref(), 'listening');
  const server = [file, 'server', '--plugin-dir', plugins, '--metrics-address', '127.0.0.1:8085'];
  await startServer(nodes, 'velero', server, {
    AWS_ACCESS_KEY_ID: minio.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: minio.credentials.secretAccessKey,
    COPY_FOLDER_URL: `http://127.0.0.1:${copier.address().port}/`,
    VELERO_NAMESPACE: 'velero',
    VELERO_SCRATCH_DIR: nodes.folder,
  });
  const statusOf = async (kind, name) =>
    JSON.parse(await ok(nodes, ['get', '-n', 'velero', `${kind}.velero.io`, name, '-o=json']))
      .status;
  await until(
    `Velero ${version} has its store`,
    async () => (await statusOf('backupstoragelocations', 'default')).phase === 'Available',
  );

  return async (command: string) => {
    const [, kind, ...args] = command.split(/ +/);
    const output = await velero(kind, ...args, '--wait');
    const name = /request "(.+)" submitted/.exec(output)[1];
    const status = await statusOf(`${kind}s`, name);
    say(`${command}: ${JSON.stringify(status)}`);
    if (status.phase !== 'Completed') assert.fail(await velero(kind, 'describe', name));
    return status;
  };
}
