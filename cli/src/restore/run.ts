/** What `radondb restore` does once its options are parsed. */

import { createInterface } from 'node:readline/promises';
import { describeRestoreTo, formatBytes, targetOrDefault } from '@radondb/api';
import type { PlanRestoreAnswer } from '@radondb/api/agent-protocol';
import type { RestoreTo } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { ConnectionError, ForbiddenError, NotDoneError, UsageError } from '../exit-codes.ts';
import { getCluster } from '../kube/clusters.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import { count } from '../transfer/progress.ts';
import type { Call } from './follow.ts';
import { pendingRestore, restoreInPlace, setOutcome } from './in-place.ts';
import { restoreInto } from './into.ts';
import { findSource, planOf, type Source, type SourceOptions } from './source.ts';

export interface RestoreOptions extends SourceOptions {
  readonly localFolder: string;
  readonly into?: string;
  readonly inPlace?: boolean;
  readonly undo?: boolean;
  readonly confirm?: boolean;
  readonly dryRun?: boolean;
  readonly to: RestoreTo;
  readonly replicas?: number;
  readonly supersedes?: string;
  readonly ignoreConflicts?: boolean;
  readonly yes?: boolean;
}

export async function restore(call: Call, name: string, options: RestoreOptions): Promise<string> {
  const { access } = call;
  const { into, replicas, supersedes, ignoreConflicts, yes } = options;
  if (options.undo === true || options.confirm === true) {
    const pending = await pendingRestore(access, name);
    const question =
      options.undo === true
        ? `Return ${name} to its data from before the restore, without the writes since?`
        : `Delete the data that ${name} had before the restore?`;
    await confirm(question, name, yes);
    return await setOutcome(call, pending, options.undo === true ? 'Undo' : 'Confirm');
  }
  const source = await findSource(access, name, options);
  const { from } = source;
  const to = targetOrDefault(from, options.to);
  if (options.dryRun === true) return describePlan(await planOf(source, to), to);
  const plan = await planIfReachable(source, to);
  if (plan !== null) call.terminal.err(`${describePlan(plan, to)}\n`);
  const wanted = { from, to, ...(ignoreConflicts && { ignoreConflicts }) };
  if (into !== undefined) {
    const bootstrap = { ...wanted, ...(supersedes && { supersedes }) };
    return await restoreInto(call, source, { name: into, replicas, restore: bootstrap, plan });
  }
  const cluster = source.cluster ?? (await getCluster(access, name));
  const question = `Take ${name} back to ${describeRestoreTo(to)}? All members restart, and later writes remain only in the undo copy and the archive.`;
  await confirm(question, name, yes);
  return await restoreInPlace(call, cluster, wanted);
}

/** A wrong target is refused before anything is created. The restore itself checks it again. */
async function planIfReachable(source: Source, to: RestoreTo): Promise<PlanRestoreAnswer | null> {
  return await planOf(source, to).catch((error: unknown) => {
    const cause = explainKubeError(error);
    if (cause instanceof ConnectionError || cause instanceof ForbiddenError) return null;
    throw error;
  });
}

function describePlan(plan: PlanRestoreAnswer, to: RestoreTo): string {
  const { id, consistentAt, mysqlVersion, storedBytes, diskBytes, encrypted } = plan.backup;
  const size = `${formatBytes(storedBytes)}${encrypted ? ', encrypted' : ''}`;
  const lines = [
    `Target:    ${describeRestoreTo(to)}`,
    `Timeline:  ${plan.timeline}, recoverable until ${plan.recoverableUntil}`,
    `Backup:    ${id} of ${consistentAt} (MySQL ${mysqlVersion})`,
    `Download:  ${size}; ${formatBytes(diskBytes)} on disk`,
    `Replay:    at most ${count(plan.segments, 'segment')}, ${formatBytes(plan.segmentBytes)}`,
  ];
  return lines.map(printable).join('\n');
}

async function confirm(question: string, name: string, yes: boolean | undefined): Promise<void> {
  if (yes === true) return;
  if (process.stdin.isTTY !== true) throw new UsageError(`${question} Pass --yes to confirm`);
  using questions = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await questions.question(`${question} Type ${name} to confirm: `);
  if (answer.trim() !== name) throw new NotDoneError('Nothing was changed');
}
