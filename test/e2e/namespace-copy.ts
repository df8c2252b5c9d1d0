/** Backs up and restores a namespace with its volumes, in the order and with the changes of Velero. */
import { execFile } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { NodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { ok } from '../nodes/operator.ts';
import type { DeployedCluster } from './deployed-cluster.ts';
import { processesOf } from './pod-processes.ts';

const FIRST = 'pvc,sa,secrets,configmaps,pods,replicasets,services';
const THEN = 'mybk,mybs,deployments,myc,myd,myu,pdb,rolebindings,roles,statefulsets';
const copyFiles = (from, to) =>
  promisify(execFile)('cp', ['-a', '--sparse=always', `${from}/.`, to]);

/** Each member is frozen while its volume is copied, so the volumes are of different moments. */
export async function backUpNamespace(nodes: NodeCluster, mysql: DeployedCluster, settle) {
  const get = async (...args) => JSON.parse(await mysql.kubectl(['get', ...args, '-o', 'json']));
  const volumes = new Map();
  for (const { name, containerId } of await mysql.pods()) {
    const { spec } = await get('pv', (await get('pvc', `data-${name}`)).spec.volumeName);
    const files = mkdtempSync(join(nodes.folder, 'snapshot-'));
    const { agent, mysqld } = processesOf(containerId);
    for (const pid of [agent, mysqld]) process.kill(pid, 'SIGSTOP');
    await copyFiles(spec.local.path, files);
    for (const pid of [mysqld, agent]) process.kill(pid, 'SIGCONT');
    volumes.set(`data-${name}`, { spec, files });
    await settle();
  }
  return { volumes, first: (await get(FIRST)).items, later: (await get(THEN)).items };
}

/**
 * Restores the volumes and the pods.
 * @param honorsLabel as Velero does. Other tools also copy the objects that ask to be excluded.
 * @returns the function that restores the custom resources and the StatefulSet
 */
export async function restorePods(nodes: NodeCluster, backup, namespace, honorsLabel) {
  await ok(nodes, ['create', 'namespace', namespace]);
  const file = join(nodes.folder, 'restored.json');
  const bound = new Map();
  for (const [claim, { spec, files }] of backup.volumes) {
    const path = mkdtempSync(`${spec.local.path}-copy-`);
    await copyFiles(files, path);
    const name = basename(path).toLowerCase();
    const own = { ...spec, local: { path }, claimRef: { namespace, name: claim } };
    await applyTo(nodes.kubectl, file, [
      { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec: own },
    ]);
    bound.set(claim, name);
  }
  const create = async (objects) => {
    const items = objects
      .filter(
        ({ metadata }) => !(honorsLabel && metadata.labels?.['velero.io/exclude-from-backup']),
      )
      // Kubernetes refuses such a pod, and its ReplicaSet creates another.
      .filter(({ spec }) => honorsLabel || !spec?.topologySpreadConstraints?.[0].matchLabelKeys)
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
  // The copied proxy pods serve until the caller resumes the rollout, which can take minutes.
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
