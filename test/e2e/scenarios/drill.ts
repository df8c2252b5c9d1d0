/** The drill with the production sample, under the name of the cluster that the clients write to. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openStore } from '@radondb/backup/store';
import { parse, parseAllDocuments } from 'yaml';
import { rightsOf } from '../../integration/controller/rights-of.ts';
import { untilTrue } from '../../nodes/cluster.ts';
import { applyTo } from '../../nodes/control-plane.ts';
import { HOST_ADDRESS } from '../../nodes/places.ts';
import { startMinio } from '../../support/backup/minio.ts';
import { startDrill } from '../../support/cluster/drill.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { IDENTITY, RECIPIENT } from './backup.ts';

const SAMPLE = join(import.meta.dirname, '../../../manifests/samples/production.yaml');
const KINDS = 'myc,mybk,mybs,myu,myd,all,pvc,secret,cm,sa,role,rolebinding,pdb,netpol';

export const DRILL_SCENARIOS: readonly Scenario[] = [
  {
    name: 'drill of the production sample',
    act: (stage) =>
      leavingNothing(stage, async (start) => {
        const { result, rows, table, skipped } = await (await start()).ends(0);
        stage.say(`\n${table}`);
        assert.deepEqual([result, skipped], ['passed', []]);
        assert.match(rows['crash-primary'].message, /^Killed mysqld .* became the primary/);
        assert.ok(rows['crash-primary'].clientErrors > 0);
        assert.match(rows.latency.message, /of demo-drill-proxy\.\w+\.svc:3306/);
        for (const step of [
          'switchover',
          'delete-primary',
          'crash-primary',
          'restart',
          'backup',
          'restore',
        ]) {
          assert.ok(rows[step].acknowledgedWrites > 0, step);
          assert.equal(rows[step].lostWrites, 0, step);
        }
      }),
  },
  {
    name: 'drill that cannot start, and one that is interrupted',
    act: (stage) =>
      leavingNothing(stage, async (start, keys) => {
        await stopsAtQuota(stage, start);
        const stuck = await (await start({ 'pod.nodeSelector': { disk: 'none' } }, '15s')).ends(1);
        stage.say(`\n${stuck.table}`);
        assert.deepEqual(stuck.failed, ['create']);
        assert.match(stuck.rows.create.message, /Unschedulable.*selector/);
        const drill = await start({ replicas: 1, 'routing.proxy.enabled': false });
        await drill.reaches('backup');
        const isUploading = async () => (await keys()).some((key) => key.endsWith('started.json'));
        await untilTrue('the backup has started', stage.signal, isUploading, 240_000);
        const { mysql } = stage;
        assert.match(await mysql.kubectl(['get', 'mybk', '-l', 'radondb.com/drill']), /demo-drill/);
        // The cleanup must then start a writer after the members are gone.
        await mysql.kubectl(['delete', 'pod', 'demo-drill-writer', '--wait=false']);
        drill.child.kill('SIGINT');
        const { failed, table } = await drill.ends(130);
        stage.say(`\n${table}`);
        assert.deepEqual(failed, []);
        assert.match(table, /PersistentVolumes node-.* remain if/);
      }),
  },
];

type Start = (changes?: object, timeout?: string) => Promise<ReturnType<typeof startDrill>>;

/** This user cannot read quotas, so the drill learns of this one from an event. */
async function stopsAtQuota({ mysql, say }: Stage, start: Start): Promise<void> {
  await mysql.kubectl(['create', 'quota', 'full', '--hard=pods=1']);
  try {
    const status = JSON.stringify({ status: { hard: { pods: '1' }, used: { pods: '3' } } });
    await mysql.kubectl(['patch', 'quota', 'full', '--subresource=status', '-p', status]);
    const { rows, table, failed } = await (await start({}, '1m')).ends(1);
    say(`\n${table}`);
    assert.deepEqual(failed, ['create']);
    assert.match(rows.create.message, /^(?!Not finished).*exceeded quota: full/);
  } finally {
    await mysql.kubectl(['delete', 'quota', 'full']);
  }
}

/** Afterwards, the namespace, the live cluster and the bucket must be as they were. */
async function leavingNothing(
  stage: Stage,
  work: (start: Start, keys: () => Promise<string[]>) => Promise<void>,
): Promise<void> {
  const { nodes, mysql, signal } = stage;
  for (const {
    place: { name },
  } of nodes.nodes)
    await mysql.kubectl([
      'label',
      '--overwrite',
      'node',
      name,
      `topology.kubernetes.io/zone=zone-${name}`,
    ]);
  const minio = await startMinio({ host: HOST_ADDRESS });
  const store = await openStore(minio.settings, minio.mounts);
  const keys = async () => (await Array.fromAsync(store.list(''))).map(({ key }) => key);
  const objects = async () => (await mysql.kubectl(['get', KINDS, '-o', 'name'])).split('\n');
  const live = async () => [
    await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'jsonpath={.metadata.generation}']),
    ...(await mysql.pods()).map(({ containerId }) => containerId),
  ];
  try {
    const kubeconfig = await prepareUser(stage, minio.credentials);
    for (const name of ['demo', 'demo-drill'])
      await store.put(`${mysql.namespace}/${name}/earlier/backups/kept`, Buffer.from(name));
    const [known, before] = [await objects(), [await keys(), await live()]];
    const isClean = async () => (await objects()).every((it) => known.includes(it));
    await work(async (changes = {}, timeout = '5m') => {
      await untilTrue('the objects of the last drill are gone', signal, isClean, 60_000);
      const documents = parseAllDocuments(await readFile(SAMPLE, 'utf8'));
      const spec = {
        'mysql.resources': {
          requests: { cpu: '100m', memory: '1Gi' },
          limits: { memory: '1536Mi' },
        },
        'routing.proxy.resources': { requests: { cpu: '100m', memory: '128Mi' } },
        'storage.size': '2Gi',
        'backup.store.s3.bucket': minio.bucket,
        'backup.store.s3.endpoint': minio.endpoint,
        'backup.encryption': { recipients: [RECIPIENT], identitySecret: 'shop-backup-key' },
        networkPolicy: { clients: [{ podSelector: { matchLabels: { app: 'shop' } } }] },
        ...changes,
      };
      documents[0].setIn(['metadata', 'name'], mysql.name);
      for (const [path, value] of Object.entries(spec))
        documents[0].setIn(['spec', ...path.split('.')], value);
      const file = join(nodes.folder, 'drill.yaml');
      await writeFile(file, documents.join(''));
      const place = ['--kubeconfig', kubeconfig, '-n', mysql.namespace];
      return startDrill(['-f', file, '--timeout', timeout, ...place], signal);
    }, keys);
    await untilTrue('the objects of the drill are gone', signal, isClean, 60_000);
    assert.deepEqual([await keys(), await live()], before);
  } finally {
    store.close();
    await minio.stop();
  }
}

/** Creates the Secrets of the sample, and returns a kubeconfig with only the documented permissions. */
async function prepareUser({ nodes, mysql }: Stage, keys): Promise<string> {
  const { namespace } = mysql;
  const metadata = { name: 'driller', namespace };
  const apiGroup = 'rbac.authorization.k8s.io';
  const rbac = { apiVersion: `${apiGroup}/v1`, metadata };
  const rules = rightsOf('drill', { optional: false }).map((it) => ({
    apiGroups: [it.group],
    resources: [it.subresource ? `${it.resource}/${it.subresource}` : it.resource],
    verbs: it.verbs,
  }));
  const stringData = {
    AWS_ACCESS_KEY_ID: keys.accessKeyId,
    AWS_SECRET_ACCESS_KEY: keys.secretAccessKey,
  };
  await applyTo(nodes.kubectl, join(nodes.folder, 'driller.json'), [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'shop-s3', namespace }, stringData },
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'shop-backup-key', namespace },
      stringData: { identity: IDENTITY },
    },
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { ...rbac, kind: 'Role', rules },
    {
      ...rbac,
      kind: 'RoleBinding',
      roleRef: { apiGroup, kind: 'Role', name: metadata.name },
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    },
  ]);
  const config = parse(await readFile(nodes.controlPlane.kubeconfig, 'utf8'));
  config.users[0].user = {
    token: (await mysql.kubectl(['create', 'token', metadata.name])).trim(),
  };
  const file = `${nodes.controlPlane.kubeconfig}-driller`;
  await writeFile(file, JSON.stringify(config));
  return file;
}
