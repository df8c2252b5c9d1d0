/** The same manifests bring a cluster back after a disaster, on this machine and in real pods. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { LOCAL_STORE_CLAIM } from '@radondb/api';
import { VolumeStore } from '../../../../lib/backup/src/store/volume-store.ts';
import { surviveDisaster } from '../../../support/backup/disaster.ts';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { skip as withoutNodes } from '../../../support/cluster/pods-run.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test('a local cluster survives a disaster', {
  skip: 'reason' in found && found.reason,
}, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  const mysql = { version: found.installation.version.slice(0, 3) };
  // `up` needs a cluster.
  const file = join(demo.folder, 'idle.yaml');
  const idle = { metadata: { name: 'idle' }, spec: { replicas: 1, mysql } };
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', ...idle }),
  );
  await demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
  const kubectl = await kubectlOf(demo);
  await kubectl('delete', 'myc', 'idle');
  const volumeDir = join(demo.data, 'backups');
  await surviveDisaster({
    namespace: 'default',
    folder: demo.folder,
    profile: demo.profile,
    mysql,
    storeSpec: { volume: { claimName: LOCAL_STORE_CLAIM } },
    storeSecrets: [],
    store: new VolumeStore(volumeDir, ''),
    storeAccess: { volumeDir },
    kubectl: (args) => kubectl(...args),
    async address() {
      const [host, port] = (await demo.status()).endpoints.primary.split(':');
      return { host, port: Number(port) };
    },
    killPrimary: async (name) =>
      void process.kill((await demo.member(name)).local.mysqldPid, 'SIGKILL'),
    say: (what) => process.stdout.write(`${(performance.now() / 1_000).toFixed(0)} s  ${what}\n`),
  });
});

test('a cluster in real pods survives it, with MinIO', {
  skip: withoutNodes || withoutMinio,
}, async (t) => {
  const args = [
    '--conditions=@radondb/source',
    join(import.meta.dirname, '../../../e2e/disaster.ts'),
  ];
  t.diagnostic((await promisify(execFile)(process.execPath, args, { timeout: 1_200_000 })).stdout);
});
