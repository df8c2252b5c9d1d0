/** A fake API server with one available cluster, and Jobs that end as a test says. */
import { CLUSTER_CONFIG_FILE } from '@radondb/api';
import { keyOf } from '@radondb/kube';
import {
  BACKUP_SCHEDULES,
  BACKUPS,
  CONFIG_MAPS,
  JOBS,
  MYSQL_CLUSTERS,
  NAMESPACES,
  PODS,
} from '@radondb/kube/resources';
import { ObjectStore } from '../../../../lib/kube/src/reflector/object-store.ts';
import { aFakeApi, silent } from '../../../../lib/kube/test/support/builders.ts';
import { ClusterBackups } from '../../../src/kinds/backup/cluster-backups.ts';
import { createBackupReconcile } from '../../../src/kinds/backup/reconcile.ts';
import { createScheduleReconcile } from '../../../src/kinds/backup-schedule/kind.ts';
import { clusterConfig } from '../../../src/kinds/cluster/resources/config-map.ts';
import { BY_CLUSTER } from '../../../src/kinds/stored-backups.ts';
import { World } from '../accounts/world.ts';
import { aModel } from '../cluster/resources/a-model.ts';

export const STORE = { s3: { bucket: 'backups', credentialsSecret: 'keys' } };
export const named = (name) => ({ namespace: 'shop', name });
const signal = new AbortController().signal;

export const ORIGIN = 'radondb.com/origin';

/** The Backup as if it had been exported elsewhere. */
export function withOrigin({ metadata, ...rest }, changes) {
  const origin = { ...JSON.parse(metadata.annotations?.[ORIGIN] ?? '{}'), ...changes };
  return { ...rest, metadata: { ...metadata, annotations: { [ORIGIN]: JSON.stringify(origin) } } };
}

export function aContainerStatus(state: object) {
  return { name: 'backup', state, ready: false, restartCount: 0, image: 'agent', imageID: '' };
}

export class BackupWorld extends World {
  progress = undefined;
  #ids = 0;
  #created = new Map();
  #stored = this.read;

  /** The fake API server gives every object the same creation time. */
  read = (resource, name) => {
    const object = this.#stored(resource, name);
    if (resource !== JOBS || object === undefined) return object;
    const { uid } = object.metadata;
    if (!this.#created.has(uid)) this.#created.set(uid, this.now);
    return {
      ...object,
      metadata: { ...object.metadata, creationTimestamp: this.#created.get(uid) },
    };
  };

  static async start(backup = {}) {
    const world = new BackupWorld(await aFakeApi());
    await world.put(NAMESPACES, { name: 'shop' });
    const spec = backup === null ? {} : { backup: { store: STORE, ...backup } };
    await world.put(MYSQL_CLUSTERS, named('demo'), { spec });
    await world.setTimeline('first');
    await world.setCluster({ Available: 'True', Ready: 'True' });
    return world;
  }

  get now() {
    return new Date(this.nowMs).toISOString();
  }

  async setTimeline(clusterId) {
    const config = JSON.stringify(clusterConfig(aModel({}, { clusterId })));
    await this.put(CONFIG_MAPS, named('demo-config'), { data: { [CLUSTER_CONFIG_FILE]: config } });
  }

  async setCluster(statuses, more = {}) {
    const conditions = Object.entries(statuses).map(([type, status]) => ({
      type,
      status,
      message: `${type} is ${status}.`,
      lastTransitionTime: this.now,
    }));
    const observedGeneration = this.read(MYSQL_CLUSTERS, named('demo')).metadata.generation;
    await this.setStatus(MYSQL_CLUSTERS, named('demo'), {
      observedGeneration,
      conditions,
      ...more,
    });
  }

  async all(resource) {
    return (await this.client.list(resource, {}, { signal })).items;
  }

  async names(resource = BACKUPS) {
    return (await this.all(resource)).map(({ metadata }) => metadata.name).toSorted();
  }

  backup(name) {
    return this.read(BACKUPS, named(name));
  }

  async addBackup(name, spec = {}, labels = {}) {
    await this.put(
      BACKUPS,
      named(name),
      { spec: { clusterRef: { name: 'demo' }, ...spec } },
      labels,
    );
    await this.settle();
  }

  /** Removes a Backup and its Jobs, but not its data. */
  async drop(name) {
    await this.patch(BACKUPS, named(name), { metadata: { finalizers: [] } });
    await this.delete(BACKUPS, named(name));
    for (const job of await this.names(JOBS))
      if (job.startsWith(`${name}-`)) await this.delete(JOBS, named(job));
  }

  /** Creates a Backup again as Velero does. */
  async recreate({ metadata: { name, labels, annotations, finalizers }, spec }) {
    if (this.backup(name) !== undefined) await this.drop(name);
    const metadata = { ...named(name), labels, annotations, finalizers };
    await this.put(BACKUPS, named(name), { metadata, spec });
    await this.settle();
  }

  async addSchedule(name, spec) {
    await this.put(BACKUP_SCHEDULES, named(name), {
      spec: { clusterRef: { name: 'demo' }, ...spec },
    });
    await this.settle();
  }

  /** The Job that the status of the Backup names, with its request. */
  job(name) {
    const job = this.read(JOBS, named(this.backup(name).status.job?.name));
    if (job === undefined) return undefined;
    const pod = job.spec.template.spec;
    return { ...job, pod, request: JSON.parse(pod.containers[0].env[0].value) };
  }

  async setContainer(name, state, owner = this.job(name).metadata) {
    const job = this.job(name).metadata.name;
    const metadata = {
      ...named(`${job}-pod`),
      labels: { 'batch.kubernetes.io/job-name': job },
      ownerReferences: [{ apiVersion: 'batch/v1', kind: 'Job', name: job, uid: owner.uid }],
    };
    await this.put(PODS, metadata, { metadata });
    const status = { podIP: '10.0.0.9', containerStatuses: [aContainerStatus(state)] };
    await this.setStatus(PODS, metadata, status);
  }

  /** Ends the current Job of a Backup, by default with success. */
  async endJob(name, result = this.successOf(name)) {
    await this.setContainer(name, { terminated: { exitCode: 0, message: JSON.stringify(result) } });
  }

  async finish(name, result = undefined) {
    await this.endJob(name, result);
    await this.settle();
  }

  successOf(name) {
    const { kind } = this.job(name).request.task;
    if (kind === 'verify')
      return { verification: { outcome: 'Verified', message: 'ok', at: this.now } };
    if (kind === 'delete') return {};
    const retention = { deleted: [] };
    if (kind === 'retain') return { retention };
    this.#ids += 1;
    const id = `20260101T000000Z-${String(this.#ids).padStart(8, '0')}`;
    const sizes = { bytes: 100, storedBytes: 10, encrypted: false };
    return {
      backup: { id, donor: 'demo-1', consistentAt: this.now, mysqlVersion: '9.7.4', ...sizes },
      retention,
    };
  }

  async deps(client = this.client) {
    const storeOf = async (resource) => {
      const store = new ObjectStore(BY_CLUSTER);
      for (const object of await this.all(resource))
        store.put({ key: keyOf(object.metadata), ...object.metadata, object });
      return store;
    };
    return {
      client,
      read: this.read,
      now: () => this.nowMs,
      events: { record: (event) => this.events.push(event) },
      operator: { agentImage: 'agent:1', namespace: 'system', mysqlImages: { '9.7': 'mysql:9.7' } },
      backups: await storeOf(BACKUPS),
      schedules: await storeOf(BACKUP_SCHEDULES),
      jobCount: () => 0,
      progress: () => Promise.resolve(this.progress),
    };
  }

  /** Reconciles all schedules and Backups until nothing changes. */
  async settle(client = this.client) {
    const kinds = [
      [BACKUP_SCHEDULES, createScheduleReconcile],
      [BACKUPS, createBackupReconcile],
    ];
    for (let writes = -1, round = 0; writes !== this.writes; round += 1) {
      if (round > 10) throw new Error('the reconcilers do not come to rest');
      writes = this.writes;
      for (const [resource, create] of kinds)
        for (const name of await this.names(resource))
          await create(await this.deps(client))(`shop/${name}`, { signal, logger: silent });
    }
  }

  /** What a reconcile of the cluster does about backups. @returns its BackupRecent condition */
  async maintain() {
    const cluster = this.read(MYSQL_CLUSTERS, named('demo'));
    await new ClusterBackups(await this.deps()).maintain(cluster, cluster.status, signal);
    await this.settle();
    const status = new ClusterBackups(await this.deps()).withCondition('shop/demo', cluster.status);
    return status.conditions.find(({ type }) => type === 'BackupRecent');
  }
}
