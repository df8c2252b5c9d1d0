/** Creates the scratch cluster, the record and the Job of a table restore. */
import { randomBytes } from 'node:crypto';
import type { V1PodSpec } from '@kubernetes/client-node';
import {
  EXPIRES_AFTER,
  IN_SWAP,
  IN_USE,
  type MysqlCluster,
  memberName,
  SCRATCH_LIFETIME,
  type TableRestoreJob,
} from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';
import { isAlreadyExists, isForbidden, type KubeObject, unless } from '@radondb/kube';
import { scratchName } from '@radondb/kube/clusters';
import { JOBS, MYSQL_CLUSTERS, PODS } from '@radondb/kube/resources';
import { messageOf, pause } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import { begin, RECORD_FORMAT, type Request, takeTurn } from '@radondb/transfer/tables';
import { canConfirm } from '../../confirm.ts';
import { mayI } from '../../doctor/check-rights.ts';
import { getIfExists } from '../../kube/agent.ts';
import { asCluster, getCluster } from '../../kube/clusters.ts';
import { FIELD_MANAGER, mergePatch } from '../../kube/field-manager.ts';
import { withProgress } from '../../transfer/progress.ts';
import { createCluster } from '../into.ts';
import type { Command } from './command.ts';
import { jobName, restoreJob } from './job.ts';
import type { Prepared } from './prepare.ts';
import { isReusable, removeLeftover } from './scratch.ts';

const POD_WITHIN_MS = 120_000;
/** Between its record and its first pod, a restore holds no lock. */
export const STARTING_MS = POD_WITHIN_MS + 60_000;
const LOOK_MS = 250;

type Asked = Pick<Request, 'key' | 'dropsReplaced' | 'timeoutMs'> & {
  /** The ID in the record, when the command found that no restore was running. */
  readonly previous: string | undefined;
};

export async function recordRestore(
  command: Command,
  cluster: MysqlCluster,
  prepared: Prepared,
  { previous, ...asked }: Asked,
  signal: AbortSignal,
): Promise<Request> {
  const { name, access, routes, watcher } = command;
  await using route = await routes.to(name);
  await using session = await route.open();
  await takeTurn(session);
  // The user may have thought about the question for a long time.
  if ((await watcher.read('request')).request?.value.id !== previous)
    throw new NotDoneError(
      'Another restore of tables has started meanwhile. Run the command again',
    );
  const { metadata } = await obtainScratch(command, prepared, signal);
  const { wanted, point, isRestricted } = prepared;
  const request: Request = {
    ...{ ...asked, wanted, point, isRestricted },
    format: RECORD_FORMAT,
    id: randomBytes(8).toString('hex'),
    cluster: name,
    clusterId: cluster.status?.clusterId ?? '',
    scratch: { name: metadata.name, uid: metadata.uid },
    asks: !command.isConfirmed && canConfirm(),
    checksRoom: !access.isLocal,
  };
  await begin(watcher, request);
  return request;
}

async function obtainScratch(
  { name: origin, access, terminal, watcher, mayPatch }: Command,
  { spec, timeline }: Prepared,
  signal: AbortSignal,
): Promise<KubeObject> {
  const name = scratchName(origin);
  const found = await getIfExists(access, MYSQL_CLUSTERS, name);
  const use = found?.metadata.annotations?.[IN_USE] ?? '';
  if (
    watcher.whyInMemory !== null &&
    (use === IN_SWAP || Date.now() - Date.parse(use) < STARTING_MS)
  )
    throw new NotDoneError(
      `Another restore of tables is using ${name}. Wait for it. Following or finishing it requires ${watcher.whyInMemory}`,
    );
  const annotations = { [IN_USE]: new Date().toISOString() };
  if (
    found?.metadata.labels?.[SCRATCH_LABEL] === origin &&
    isReusable(asCluster(found), spec, timeline)
  ) {
    if (mayPatch) await mergePatch(access, MYSQL_CLUSTERS, name, { metadata: { annotations } });
    terminal.err(`Using the scratch cluster ${name} of an earlier attempt.\n`);
    return found;
  }
  const stoppable = { ...access, call: { ...access.call, signal } };
  const tidy = (): Promise<boolean> => removeLeftover(stoppable, origin);
  if (await withProgress(terminal, () => 'Cleaning up after an earlier restore', tidy))
    terminal.err(`Deleted the scratch cluster ${name} that an earlier restore had left.\n`);
  const expiry = mayPatch && { annotations: { ...annotations, [EXPIRES_AFTER]: SCRATCH_LIFETIME } };
  return await createCluster(
    access,
    { name, labels: { [SCRATCH_LABEL]: origin }, ...expiry },
    spec,
  );
}

/** Resolves to why the restore cannot run in a Job, or to null once that exists. */
export async function startJob(
  command: Command,
  request: Request,
  signal: AbortSignal,
): Promise<string | null> {
  const { access, terminal, watcher } = command;
  if (watcher.whyInMemory !== null) return `A Job requires ${watcher.whyInMemory}`;
  for (const verb of ['create', 'get', 'delete'])
    if (
      !access.isLocal &&
      !(await mayI(access, { group: 'batch', resource: 'jobs', verbs: [] }, verb))
    )
      return 'A Job requires permission to create, get and delete Jobs';
  const { id, cluster, scratch } = request;
  const create = async (): Promise<void> => {
    const { pod, addresses } = await untilPod(command, scratch.name, signal);
    const job = { id, cluster, scratch, ...(addresses && { addresses }) };
    const { annotations } = (await getCluster(access, cluster)).spec.backup?.job ?? {};
    const object = restoreJob(job, await getCluster(access, scratch.name), pod, annotations);
    await access.client
      .create(JOBS, object, { ...access.call, fieldManager: FIELD_MANAGER })
      .catch(unless(isAlreadyExists));
  };
  return await withProgress(terminal, () => `Waiting for the pod of ${scratch.name}`, create).then(
    () => null,
    (error: unknown) => `Cannot create the Job ${jobName(request)}: ${messageOf(error)}`,
  );
}

async function untilPod(
  { name, access, routes }: Command,
  scratch: string,
  signal: AbortSignal,
): Promise<{ readonly pod: V1PodSpec; readonly addresses: TableRestoreJob['addresses'] }> {
  const addressOf = async (cluster: string) => {
    await using route = await routes.to(cluster);
    return { host: route.login.host, port: route.login.port };
  };
  for (
    const endMs = performance.now() + POD_WITHIN_MS;
    performance.now() < endMs;
    await pause(LOOK_MS, signal)
  ) {
    signal.throwIfAborted();
    const found = await getIfExists(access, PODS, memberName(scratch, 0));
    if (found === undefined) continue;
    const pod = found['spec'] as V1PodSpec;
    if (!access.isLocal) return { pod, addresses: undefined };
    const own = await addressOf(scratch).catch(() => null);
    if (own !== null) return { pod, addresses: { [name]: await addressOf(name), [scratch]: own } };
  }
  throw new NotDoneError(`${scratch} has no pod`);
}

export async function hasScratch({ access }: Command, { scratch }: Request): Promise<boolean> {
  return (await getIfExists(access, MYSQL_CLUSTERS, scratch.name))?.metadata.uid === scratch.uid;
}

/** Whether the Job exists and has not ended. False if the user may not know. */
export async function isJobActive({ access }: Command, request: Request): Promise<boolean> {
  const job = await getIfExists(access, JOBS, jobName(request)).catch(unless(isForbidden));
  if (!job) return false;
  const { conditions = [] } = (job['status'] ?? {}) as { conditions?: { type: string }[] };
  const hasEnded = conditions.some(({ type }) => type === 'Complete' || type === 'Failed');
  return job.metadata.deletionTimestamp === undefined && !hasEnded;
}
