/**
 * Two ways to back up a namespace with its volumes: Velero, and a tool that copies every object.
 * Both return a function that restores the backup into a namespace. If that restores only the
 * volumes and the pods, it returns another function for the custom resources and the workloads.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { NodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { ok } from '../nodes/operator.ts';
import type { Minio } from '../support/backup/minio.ts';
import type { DeployedCluster } from './deployed-cluster.ts';
import { guide } from './gitops/tool.ts';
import { startVelero } from './gitops/velero.ts';
import { processesOf } from './pod-processes.ts';

const FIRST = 'pvc,sa,secrets,configmaps,pods,replicasets,services';
const THEN = 'mybk,mybs,deployments,myc,myd,myu,pdb,rolebindings,roles,statefulsets';

interface Original {
  readonly nodes: NodeCluster;
  readonly mysql: DeployedCluster;
  /** Waits until the cluster has recovered from a frozen member. */
  readonly settle: () => Promise<void>;
}

const get = async (mysql, ...args) =>
  JSON.parse(await mysql.kubectl(['get', ...args, '-o', 'json']));

async function copyFolder(folder: string) {
  const copy = mkdtempSync(`${folder}-`);
  await promisify(execFile)('cp', ['-a', '--sparse=always', `${folder}/.`, copy]);
  return copy;
}

async function volumesOf(mysql: DeployedCluster) {
  const volumes = [];
  for (const { name } of await mysql.pods()) {
    const { volumeName } = (await get(mysql, 'pvc', `data-${name}`)).spec;
    volumes.push({ member: name, spec: (await get(mysql, 'pv', volumeName)).spec });
  }
  return volumes;
}

/** The member is frozen while its volume is copied, so the snapshots are of different moments. */
async function snapshot({ mysql, settle }: Original, { member, spec }) {
  const { containerId } = (await mysql.pods()).find(({ name }) => name === member);
  const { agent, mysqld } = processesOf(containerId);
  for (const pid of [agent, mysqld]) process.kill(pid, 'SIGSTOP');
  const files = await copyFolder(spec.local.path);
  for (const pid of [mysqld, agent]) process.kill(pid, 'SIGCONT');
  await settle();
  return files;
}

/** Runs the commands of docs/guides/copies.md. */
export async function backUpWithVelero(original: Original, minio: Minio) {
  const { nodes, mysql } = original;
  const volumes = await volumesOf(mysql);
  const velero = await startVelero(nodes, minio, (folder) => {
    const volume = volumes.find(({ spec }) => spec.local.path === folder);
    return volume ? snapshot(original, volume) : copyFolder(folder);
  });
  const [backUp, restore] = guide('copies').match(/^velero .*/gm);
  // The work volume of the operator's backups is not among them.
  assert.equal((await velero(backUp)).volumeSnapshotsCompleted, volumes.length);
  return async (namespace: string) => {
    const command = namespace === 'staging' ? restore : restore.replace(/ --namespace-map.*/, '');
    await velero(command);
  };
}

/** Unlike Velero, it also copies the objects that ask to be excluded. */
export async function backUpEverything(original: Original) {
  const { nodes, mysql } = original;
  const volumes = [];
  for (const volume of await volumesOf(mysql))
    volumes.push({ ...volume, files: await snapshot(original, volume) });
  const [first, later] = [(await get(mysql, FIRST)).items, (await get(mysql, THEN)).items];
  return (namespace: string) => restorePods(nodes, { volumes, first, later }, namespace);
}

async function restorePods(nodes: NodeCluster, backup, namespace) {
  await ok(nodes, ['create', 'namespace', namespace]);
  const file = join(nodes.folder, 'restored.json');
  const bound = new Map();
  for (const { member, spec, files } of backup.volumes) {
    const [claim, path] = [`data-${member}`, await copyFolder(files)];
    const name = basename(path).toLowerCase();
    const own = { ...spec, local: { path }, claimRef: { namespace, name: claim } };
    await applyTo(nodes.kubectl, file, [
      { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec: own },
    ]);
    bound.set(claim, name);
  }
  const create = async (objects) => {
    const items = objects
      // Kubernetes refuses such a pod, and its ReplicaSet creates another.
      .filter(({ spec }) => !spec?.topologySpreadConstraints?.[0].matchLabelKeys)
      .filter(({ status }) => status?.phase !== 'Succeeded')
      .map((it) => restored(it, namespace, bound));
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    const { stderr } = await nodes.kubectl(['create', '-f', file]);
    const errors = stderr.split('\n').filter((it) => it && !/AlreadyExists|^Warning/.test(it));
    if (errors.length > 0) throw new Error(errors.join('\n'));
  };
  await create(backup.first);
  return () => create(backup.later);
}

function restored(original, namespace, bound) {
  const { status: _status, ...object } = structuredClone(original);
  const { name, labels, annotations = {}, finalizers } = object.metadata;
  const { kind, spec, subjects = [] } = object;
  for (const key of Object.keys(annotations))
    if (key.startsWith('pv.kubernetes.io/')) delete annotations[key];
  for (const subject of subjects) subject.namespace = namespace;
  if (kind === 'PersistentVolumeClaim') spec.volumeName = bound.get(name);
  if (kind === 'Pod') delete spec.nodeName;
  if (kind === 'Deployment') spec.paused = true;
  if (kind === 'Service' && spec.clusterIP !== 'None') {
    delete spec.clusterIP;
    delete spec.clusterIPs;
  }
  const marks = { 'velero.io/backup-name': 'nightly', 'velero.io/restore-name': 'nightly-1' };
  return {
    ...object,
    metadata: { name, namespace, labels: { ...labels, ...marks }, annotations, finalizers },
  };
}
