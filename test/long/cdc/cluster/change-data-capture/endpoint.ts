/** The accounts and the binlog endpoint of a local cluster. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRuntime, dataFolderLayout } from '@radondb/local-runtime';
import { parseAllDocuments } from 'yaml';
import { kubectlOf } from '../../../../support/cluster/demo-kubectl.ts';
import { eventually } from '../../../../support/mysql/mysqld-sandbox.ts';
import { blocks } from '../../../applications/cluster/applications/guide.ts';
import { guide } from './clients.ts';

/** Writes the guide's manifests to a file in `folder`, after `change` has seen the cluster's spec. */
export async function writeManifests(folder: string, change, schema = 'shop'): Promise<string> {
  const [migrator] = blocks('Online tools', 'yaml', 'guides/change-a-large-table.md');
  const text = [guide('Enable the endpoint', 'yaml'), migrator, guide('Maxwell', 'yaml')].join(
    '---\n',
  );
  const objects = parseAllDocuments(text.replaceAll('shop', schema)).map((it) => it.toJS());
  change(objects[0].spec);
  const file = join(folder, 'cluster.yaml');
  await writeFile(file, objects.map((object) => JSON.stringify(object)).join('\n---\n'));
  return file;
}

/** @param demo its `folder`, and its `data` folder */
export async function endpointLogin(demo, user: string) {
  const kubectl = await kubectlOf(demo);
  await kubectl('wait', '--for=condition=Ready', '--timeout=2m', `myu/${user}`);
  const { data } = JSON.parse(await kubectl('get', `secret/${user}-mysql`, '-o', 'json'));
  const runtime = await connectRuntime(dataFolderLayout(demo.data));
  let status: unknown;
  await eventually(
    'the binlog endpoint',
    async () => {
      await sleep(200);
      [{ status }] = await runtime.clusters();
      return status.conditions.some(
        (it) => it.type === 'BinlogEndpointReady' && it.status === 'True',
      );
    },
    120_000,
  );
  const [host, port] = status.endpoints.binlog.split(':');
  return { host, port, user, password: atob(data.password), ca: atob(data['ca.crt']) };
}
