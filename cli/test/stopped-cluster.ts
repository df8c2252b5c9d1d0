import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clusterLayout, openDataFolder } from '@radondb/local-runtime';

const STATE = {
  format: 2,
  members: ['demo-0'],
  ports: { primary: 13_306, replicas: 13_307, members: { 'demo-0': 18_000 } },
};

/** A data folder with a cluster that does not run. */
export async function stoppedCluster(
  root: string,
  conditions: readonly object[] = [],
): Promise<void> {
  const layout = await openDataFolder(root);
  const files = clusterLayout(layout, 'demo');
  mkdirSync(join(files.members, 'demo-0/logs'), { recursive: true });
  writeFileSync(files.stateFile, JSON.stringify(STATE));
  const credentials = { user: 'app', password: 's3cret', database: 'app' };
  writeFileSync(files.credentialsFile, JSON.stringify(credentials));
  const cluster = {
    apiVersion: 'radondb.com/v1',
    kind: 'MysqlCluster',
    metadata: { name: 'demo' },
    spec: {},
    status: {
      epoch: 4,
      conditions: [
        { type: 'Ready', status: 'True', reason: 'R', message: 'm', lastTransitionTime: 'x' },
        ...conditions,
      ],
      members: [{ name: 'demo-0', role: 'primary', state: 'primary', why: '', fenced: false }],
    },
  };
  writeFileSync(files.lastStatusFile, JSON.stringify(cluster));
}
