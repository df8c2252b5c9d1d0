/** The program of the Job that `radondb restore --table` creates. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  API_VERSION,
  IN_USE,
  isKeptByUser,
  MEMBER_PORTS,
  type MysqlCluster,
  primaryServiceName,
  TABLE_RESTORE_VARIABLES,
  type TableRestoreJob,
} from '@radondb/api';
import { definerAccount } from '@radondb/mysql/accounts';
import { ByteConnection } from '@radondb/mysql/client';
import { limitGarbage, printable } from '@radondb/mysql/sql';
import { messageOf, timeoutSignal } from '@radondb/runtime';
import { callApiServer } from '@radondb/runtime/http';
import type { WorkerMain } from '@radondb/runtime/worker';
import {
  AbandonedError,
  type Route,
  runRestore,
  scratchGone,
  UnreachableError,
} from '@radondb/transfer/tables';
import { podIdentity } from '../../../config/pod-settings.ts';
import { apiServerOf } from '../../../ha/kube/patch-pod.ts';

const PATIENCE_MS = 3_600_000;
const CALL_MS = 10_000;
const LOG_EVERY_MS = 10_000;
/** The object is gone, or another one has its name. */
const GONE = [404, 409];

/** Exits with 0 only if nothing is left to do. Otherwise, Kubernetes starts another pod. */
export const main: WorkerMain<never> = async (_input, { signal }) => {
  const job = JSON.parse(process.env[TABLE_RESTORE_VARIABLES.job] ?? '') as TableRestoreJob;
  const { name, uid } = job.scratch;
  limitGarbage(false);
  let logAtMs = 0;
  const end = await runRestore(job.cluster, job.id, {
    signal,
    patienceMs: PATIENCE_MS,
    isUnattended: true,
    route: async (cluster) => routeTo(job, cluster),
    readCluster: (cluster) => call('GET', cluster),
    async markScratch(value) {
      const patch = { metadata: { uid, annotations: { [IN_USE]: value } } };
      if ((await call('PATCH', name, patch)) === null) throw scratchGone(name);
    },
    log(text) {
      if (performance.now() < logAtMs) return;
      logAtMs = performance.now() + LOG_EVERY_MS;
      log(text);
    },
  }).catch((error: unknown) => {
    if (!(error instanceof AbandonedError)) throw error;
    return undefined;
  });
  // Messages can quote definitions and values, which the readers of a log may not see.
  const advice = 'To see the details, run the command of this restore again.';
  if (end === undefined) log(`MySQL refuses to finish the restore. ${advice}`);
  if (!end) return end === undefined || signal.aborted ? 1 : 0;
  const outcome = end.isStopped ? 'was stopped' : end.failure ? 'has failed' : 'has succeeded';
  log(`The restore ${outcome}. ${advice}`);
  const scratch = end.keepsScratch ? null : await call('GET', name);
  if (scratch !== null && !isKeptByUser(scratch))
    await call('DELETE', name, { preconditions: { uid } });
  return 0;
};

function log(text: string): void {
  process.stdout.write(`${new Date().toISOString()} ${printable(text)}\n`);
}

/** The files are read for each session, because passwords and certificates can be replaced. */
function routeTo({ cluster: live, addresses }: TableRestoreJob, cluster: string): Route {
  const folders = TABLE_RESTORE_VARIABLES[cluster === live ? 'live' : 'scratch'];
  const read = (variable: string, key: string): Promise<string> =>
    readFile(join(process.env[variable] ?? '', key), 'utf8');
  const service = { host: primaryServiceName(cluster), port: MEMBER_PORTS.mysql };
  const open = async (): Promise<ByteConnection> =>
    await ByteConnection.open({
      ...(addresses?.[cluster] ?? service),
      ...definerAccount(await read(folders.password, 'agent')),
      tls: { mode: 'VerifyCA', ca: await read(folders.ca, 'ca.crt') },
    });
  return { open, openDefiner: open, [Symbol.asyncDispose]: async () => {} };
}

/** Null if the cluster does not exist. @throws UnreachableError */
async function call(method: string, name: string, body?: object): Promise<MysqlCluster | null> {
  const identity = podIdentity(process.env);
  if (identity === null) throw new Error('The Job has no address of the Kubernetes API');
  const path = `/apis/${API_VERSION}/namespaces/${identity.namespace}/mysqlclusters/${name}`;
  const headers = {
    'content-type': `application/${method === 'PATCH' ? 'merge-patch+' : ''}json`,
    ...(body && { 'content-length': String(Buffer.byteLength(JSON.stringify(body))) }),
  };
  const { status, text } = await callApiServer(
    apiServerOf(identity),
    { method, path, headers, signal: timeoutSignal(CALL_MS) },
    body,
  ).catch((error: unknown) => ({ status: 0, text: messageOf(error) }));
  if (GONE.includes(status)) return null;
  if (status >= 200 && status < 300) return JSON.parse(text) as MysqlCluster;
  const cause = status === 0 ? text : `HTTP status ${status}`;
  throw new UnreachableError(`Cannot access the MysqlCluster ${name} (${method}): ${cause}`);
}
