/** The child process that restores data or reads the store for the agent. */
import { mkdir, readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { type BackupConfig, nextIncarnation, restorePointOf } from '@radondb/api';
import type {
  FindRequest,
  PlanRestoreRequest,
  RestoreSource,
  StageRestoreRequest,
} from '@radondb/api/agent-protocol';
import { storeMounts } from '@radondb/api/backup';
import { wholeNumber } from '@radondb/api/my-cnf';
import type { Restored, RestoreProgress } from '@radondb/api/v1';
import { writeRecord } from '@radondb/backup/backups';
import { trackProgress } from '@radondb/backup/job';
import {
  inspectPlan,
  inspectStatements,
  MIN_REPLAY_BYTES,
  type RestorePlan,
  readTimelines,
  requireNoLaterTimeline,
  type TimelineContent,
  withFallback,
  withSource,
} from '@radondb/backup/restore';
import { openStore, type Store } from '@radondb/backup/store';
import { limitGarbage } from '@radondb/mysql/sql';
import { spaceOf } from '@radondb/runtime/files';
import type { WorkerContext } from '@radondb/runtime/worker';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { restoreLayout } from '../../../ha/mysqld/files/restored-folders.ts';
import { readCurrentOwners } from './accounts.ts';
import { requireCompatible } from './adopt.ts';
import { startsEmpty } from './empty-start.ts';
import { freeMemoryBytes } from './free-memory.ts';
import { withResourceLimits } from './resource-limits.ts';
import { fromOwnVolume, removeUnusedSnapshot } from './snapshot.ts';
import { stageData } from './stage.ts';

const RETRY_FOR_MS = 5 * 60_000;
const PROGRESS_MS = 250;

export interface StageInput {
  readonly kind: 'stage';
  readonly request: StageRestoreRequest;
  readonly member: Pick<
    AgentConfig,
    | 'clusterName'
    | 'directory'
    | 'listen'
    | 'mysqld'
    | 'binlogEndpoint'
    | 'memoryLimitBytes'
    | 'reservedPercent'
  >;
  readonly credentials: Pick<AgentCredentials, 'agent' | 'application' | 'replication'>;
}

export type RestoreInput = { readonly backup: BackupConfig | undefined } & (
  | StageInput
  | { readonly kind: 'plan'; readonly request: PlanRestoreRequest }
  | { readonly kind: 'find'; readonly request: FindRequest }
);

/** `stage` sends `RestoreProgress` messages, and returns null if the cluster is to start empty. */
export async function main(input: RestoreInput, context: WorkerContext): Promise<unknown> {
  const { source } = input.request;
  const access = { volumeDir: volumeOf(source, input.backup), signal: context.signal };
  if (input.kind === 'plan') return await inspectPlan(input.request, access);
  if (input.kind === 'find') {
    limitGarbage(false);
    return await inspectStatements(input.request, access);
  }
  return await withSource(
    source,
    { ...access, patienceMs: RETRY_FOR_MS },
    async (store, identities) =>
      (await startsEmpty(store, input.request, access))
        ? null
        : await stage(input, { store, identities }, context),
  );
}

function volumeOf({ store }: RestoreSource, own: BackupConfig | undefined): string | undefined {
  const isOwn = store.volume?.claimName === own?.store.volume?.claimName;
  return storeMounts(process.env, isOwn ? 'own' : 'source').volumeDir;
}

async function stage(
  input: RestoreInput & StageInput,
  opened: { readonly store: Store; readonly identities: readonly string[] },
  context: WorkerContext,
): Promise<Restored> {
  const { request, member, backup } = input;
  const { source, namespace, clusterId } = request;
  const { signal } = context;
  const target = { source, point: restorePointOf(request.to), signal };
  const restored = await withFallback(opened.store, target, (plan) =>
    stagePlan(input, { ...opened, plan }, context),
  );
  // In place, the restore may still be canceled, so the archiver records the parent later.
  if (request.bootstrap !== undefined && isDeepStrictEqual(backup?.store, source.store)) {
    const parent = { namespace: source.namespace, name: source.name, clusterId: restored.timeline };
    const origin = { parent, forkGtids: restored.gtids, atMs: Date.now() };
    const own = { namespace, name: member.clusterName, clusterId: nextIncarnation(clusterId) };
    // A store that is full or read-only must not fail the restore.
    await writeRecord(opened.store, own, ['origin', origin], { signal }).catch(() => {});
  }
  return restored;
}

async function stagePlan(
  input: RestoreInput & StageInput,
  { store, identities, plan }: { store: Store; identities: readonly string[]; plan: RestorePlan },
  { signal, send }: WorkerContext,
): Promise<Restored> {
  const { request, member, credentials } = input;
  const { bootstrap, namespace, ignoreConflicts } = request;
  const myCnf = await readFile(member.mysqld.configFile, 'utf8');
  requireCompatible(plan.backup, { series: request.mysqlVersion, myCnf });
  if (bootstrap !== undefined)
    requireNoLaterTimeline(await ownTimelines(input, store, signal), plan, bootstrap.supersedes);
  await removeUnusedSnapshot(member.directory, plan.backup);
  const { staged: folder, work: directory } = restoreLayout(member.directory);
  await mkdir(directory, { recursive: true, mode: 0o750 });
  const own = { ...member.listen.admin, ...credentials.agent };
  const tracker = trackProgress(() => performance.now());
  using _timer = setInterval(() => {
    const { phase: step, bytesDone = 0, bytesTotal = 0, secondsLeft } = tracker.current();
    const left = secondsLeft === undefined ? {} : { secondsLeft };
    send({ step, bytesDone, bytesTotal, ...left } satisfies RestoreProgress);
  }, PROGRESS_MS);
  const { memoryLimitBytes: limit } = member;
  const around = {
    isInPlace: bootstrap === undefined,
    hasBinlogEndpoint: member.binlogEndpoint === true,
    space: () => spaceOf(directory, member.reservedPercent),
    freeMemory: async () => (limit === undefined ? undefined : freeMemoryBytes(limit)),
  };
  // Without a limit, a new cluster can use what its own buffer pool is going to have.
  const planned = bootstrap === undefined ? undefined : plannedMemoryOf(myCnf);
  return await withResourceLimits(around, signal, (room) =>
    stageData(store, plan, {
      place: { directory, mysqld: member.mysqld, serverArgs: member.mysqld.serverArgs },
      folder,
      identities,
      unpackSnapshot: bootstrap && fromOwnVolume(member.directory, plan.backup),
      ignoreConflicts,
      myCnf,
      credentials,
      namespace,
      applicationUser: credentials.application.user,
      currentOwners: bootstrap === undefined ? () => readCurrentOwners(own, signal) : undefined,
      ...room,
      serverMemory: async () => (await room.serverMemory?.()) ?? planned,
      report: tracker.report,
    }),
  );
}

/** Reads the new cluster's timelines from both the source's store and its own. */
async function ownTimelines(
  { request, member, backup }: RestoreInput & StageInput,
  source: Store,
  signal: AbortSignal,
): Promise<readonly TimelineContent[]> {
  const own = { namespace: request.namespace, name: member.clusterName };
  const found = await readTimelines(source, own, { signal });
  if (backup === undefined) return found;
  const store = await openStore(backup.store, storeMounts(process.env));
  try {
    const isSame = isDeepStrictEqual(backup.store, request.source.store);
    return isSame ? found : [...found, ...(await readTimelines(store, own, { signal }))];
  } finally {
    store.close();
  }
}

function plannedMemoryOf(myCnf: string): number | undefined {
  const last = [...myCnf.matchAll(/^innodb_buffer_pool_size = (.*)$/gm)].at(-1)?.[1];
  const bytes = last === undefined ? undefined : wholeNumber(last);
  return bytes === undefined ? undefined : Number(bytes) + MIN_REPLAY_BYTES;
}
