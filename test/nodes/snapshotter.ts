/**
 * A snapshotter for the volumes of `tmpfs-volumes.ts`. It stops the volume's mysqld, copies the
 * files and lets it continue, so a snapshot holds what a crash at that moment would leave.
 */
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { untilEstablished } from '../e2e/gitops/tool.ts';
import { processesOf } from '../e2e/pod-processes.ts';
import type { NodeCluster } from './cluster.ts';
import { applyTo } from './control-plane.ts';
import { ok } from './operator.ts';

export const SNAPSHOT_CLASS = 'copies';

/** Only the fields that the operator may rely on, so that the API server drops any other. */
export async function installSnapshotApi(nodes: NodeCluster): Promise<void> {
  const text = { type: 'string' };
  const object = (properties, required = []) => ({ type: 'object', properties, required });
  const source = object({ persistentVolumeClaimName: text }, ['persistentVolumeClaimName']);
  const openAPIV3Schema = object({
    spec: object({ source, volumeSnapshotClassName: text }, ['source']),
    status: object({
      readyToUse: { type: 'boolean' },
      creationTime: text,
      restoreSize: text,
      error: object({ message: text }),
    }),
  });
  const name = 'volumesnapshots.snapshot.storage.k8s.io';
  const version = { name: 'v1', served: true, storage: true, subresources: { status: {} } };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name, annotations: { 'api-approved.kubernetes.io': 'unapproved, for tests' } },
    spec: {
      group: 'snapshot.storage.k8s.io',
      scope: 'Namespaced',
      names: { plural: 'volumesnapshots', kind: 'VolumeSnapshot' },
      versions: [{ ...version, schema: { openAPIV3Schema } }],
    },
  };
  await applyTo(nodes.kubectl, join(nodes.folder, 'snapshot-api.json'), [definition]);
  await untilEstablished(nodes);
}

/** The folder with the files of a snapshot, or null while there is no such snapshot that is ready. */
export async function snapshotFolder(nodes: NodeCluster, namespace: string, name: string) {
  const get = ['get', 'volumesnapshot', name, '-n', namespace, '-o', 'json', '--ignore-not-found'];
  const { metadata, status } = JSON.parse((await ok(nodes, get)) || '{}');
  return status?.readyToUse === true ? join(nodes.folder, 'snapshots', metadata.uid) : null;
}

/** One pass: takes the snapshots that are new. They become ready in the next pass. */
export async function serveSnapshots(nodes: NodeCluster, volumes): Promise<void> {
  const { code, stdout } = await nodes.kubectl(['get', 'volumesnapshots', '-A', '-o', 'json']);
  if (code !== 0) return;
  for (const { metadata, spec, status = {} } of JSON.parse(stdout).items) {
    if (status.readyToUse === true || status.error !== undefined) continue;
    const next = status.creationTime
      ? { readyToUse: true }
      : await take(nodes, { metadata, spec }, volumes);
    const patch = ['--subresource=status', '--type=merge', '-p', JSON.stringify({ status: next })];
    await ok(nodes, ['patch', 'volumesnapshot', metadata.name, '-n', metadata.namespace, ...patch]);
  }
}

async function take(nodes: NodeCluster, { metadata, spec }, volumes) {
  const { volumeSnapshotClassName: className = SNAPSHOT_CLASS, source } = spec;
  if (className !== SNAPSHOT_CLASS)
    return { readyToUse: false, error: { message: `the class ${className} does not exist` } };
  const claim = source.persistentVolumeClaimName;
  const volume = volumes.find(({ spec }) => spec.claimRef.name === claim);
  const node = nodes.nodes.find(({ place }) => place.name === volume.metadata.labels.node);
  const path = 'jsonpath={.status.containerStatuses[0].containerID}';
  const pod = ['get', 'pod', claim.replace(/^data-/, ''), '-n', metadata.namespace, '-o', path];
  const { mysqld } = processesOf((await ok(nodes, pod)).replace(/^.*\//, ''));
  const folder = join(nodes.folder, 'snapshots', metadata.uid);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  process.kill(mysqld, 'SIGSTOP');
  try {
    const { code, stderr } = await node.run(['cp', '-aT', volume.spec.local.path, folder]);
    if (code !== 0) throw new Error(`cannot copy ${claim}: ${stderr}`);
  } finally {
    process.kill(mysqld, 'SIGCONT');
  }
  const creationTime = new Date().toISOString();
  return { readyToUse: false, creationTime, restoreSize: volume.spec.capacity.storage };
}
