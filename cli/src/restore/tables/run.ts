/** `restore --table` and `--database`: starts a restore or attaches to it, and follows it to its end. */
import { createHash } from 'node:crypto';
import { EXPIRES_AFTER, isKeptByUser, NEVER_EXPIRES } from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { limitGarbage, printable } from '@radondb/mysql/sql';
import { messageOf } from '@radondb/runtime';
import { NotFoundError } from '@radondb/runtime/command';
import {
  AbandonedError,
  type End,
  type Line,
  type Request,
  type State,
} from '@radondb/transfer/tables';
import type { Context } from '../../context.ts';
import { mayI } from '../../doctor/check-rights.ts';
import { EXIT, ExitError, NotDoneError } from '../../exit-codes.ts';
import { getIfExists } from '../../kube/agent.ts';
import { asCluster, getCluster } from '../../kube/clusters.ts';
import { onStopSignals } from '../../up/stop-signals.ts';
import { forHere } from '../advice.ts';
import type { Call } from '../follow.ts';
import type { Command } from './command.ts';
import { type Earlier, requireWritable, settleEarlier } from './earlier.ts';
import { Follower } from './follower.ts';
import { jobName } from './job.ts';
import { confirmOverwrite, prepare, type TableOptions } from './prepare.ts';
import { Routes } from './routes.ts';
import { deleteScratch } from './scratch.ts';
import { hasScratch, recordRestore, startJob } from './start.ts';
import { Watcher } from './watcher.ts';

const ATTACH = 'If this command is lost, run it again to follow the restore or to see its result.';

export async function restoreTables(
  context: Context,
  { access, terminal, waitMs }: Call,
  name: string,
  options: TableOptions,
): Promise<void> {
  limitGarbage(!access.isLocal);
  const cluster = await getCluster(access, name);
  const routes = new Routes(context, options, access, name);
  await using watcher = await Watcher.open(routes, name);
  const clusters = { group: 'radondb.com', resource: 'mysqlclusters', verbs: [] };
  const mayPatch =
    watcher.whyInMemory === null && (access.isLocal || (await mayI(access, clusters, 'patch')));
  const warned = new Set<string>();
  const warn = (text: string): void => {
    if (!warned.has(text))
      terminal.err(`${terminal.paint('yellow', 'warning:')} ${printable(text)}\n`);
    warned.add(text);
  };
  const command = {
    name,
    access,
    terminal,
    routes,
    watcher,
    mayPatch,
    warn,
    isConfirmed: options.yes === true,
  };
  const key = keyOf(options);
  const earlier: Earlier =
    options.dryRun === true ? {} : await settleEarlier(command, cluster, key);
  const { attachTo, needsHost = false, staleResult } = earlier;
  if (attachTo !== undefined) {
    await see(command, async () => attachTo, needsHost);
    if (staleResult !== undefined) throw new NotDoneError(staleResult);
    return;
  }
  requireWritable(cluster);
  const prepared = await prepare(command, cluster, options);
  if (options.dryRun === true) return;
  await confirmOverwrite(prepared, options);
  const asked = {
    key,
    previous: earlier.id,
    dropsReplaced: options.dropReplaced === true,
    timeoutMs: waitMs,
  };
  await see(command, (signal) => recordRestore(command, cluster, prepared, asked, signal), true);
}

function keyOf({
  wanted,
  to,
  backup,
  timeline,
  asOf,
  dropReplaced,
  ignoreConflicts,
}: TableOptions): string {
  const sorted = wanted.map((it) => ({ ...it, tables: it.tables?.toSorted() }));
  const parts = [sorted, to, backup, timeline, asOf, dropReplaced, ignoreConflicts];
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex');
}

/** @param needsHost whether neither a Job nor another command works on the restore */
async function see(
  command: Command,
  record: (signal: AbortSignal) => Promise<Request>,
  needsHost: boolean,
): Promise<void> {
  const { terminal } = command;
  const stop = new AbortController();
  let isDetachable = !needsHost;
  const leave = (): never => {
    if (isDetachable)
      terminal.err(
        '\nThe restore continues in the cluster. To follow it, run this command again.\n',
      );
    process.exit(EXIT.interrupted);
  };
  const release = onStopSignals(
    (signal) => {
      // A closed terminal is no request to stop.
      if (signal !== 'SIGINT' && isDetachable && follower?.isLocal !== true) leave();
      terminal.err('\nStopping and cleaning up. Press Ctrl-C again to exit at once.\n');
      stop.abort();
    },
    () => {
      if (isDetachable && follower?.hasStopped !== true)
        terminal.err(
          'The restore has NOT been stopped, and continues in the cluster. To stop it, run this command again and press Ctrl-C once.\n',
        );
      process.exit(EXIT.interrupted);
    },
  );
  let follower: Follower | undefined;
  try {
    const request = await record(stop.signal);
    follower = new Follower(command, request, stop.signal);
    if (needsHost) isDetachable = await host(command, request, follower, stop.signal);
    const state = await follower.follow((line) => print(command, line));
    await conclude(command, request, state);
  } catch (error) {
    if (error instanceof AbandonedError)
      terminal.err(error.lines.map((it) => `${printable(it)}\n`).join(''));
    throw stop.signal.aborted ? new ExitError(EXIT.interrupted) : error;
  } finally {
    release();
  }
}

/** Resolves to whether a Job runs the restore. */
async function host(
  command: Command,
  request: Request,
  follower: Follower,
  signal: AbortSignal,
): Promise<boolean> {
  const obstacle = (await hasScratch(command, request))
    ? await startJob(command, request, signal)
    : '';
  if (obstacle === null) {
    command.terminal.err(
      `The Job ${jobName(request)} runs the restore in the cluster. ${ATTACH}\n`,
    );
    return true;
  }
  if (obstacle !== '' && !signal.aborted)
    command.warn(
      `The restore runs in this command, and every row passes through this machine. Keep it running. ${obstacle}`,
    );
  follower.runHere();
  return false;
}

function print({ access, terminal, warn }: Command, { kind, text }: Line): void {
  if (kind === 'warning') warn(forHere(text, access));
  else terminal[kind === 'result' ? 'out' : 'err'](`${printable(text)}\n`);
}

/** @throws the failure of the restore */
async function conclude(
  command: Command,
  request: Request,
  { end, retry }: State & { readonly end: End },
): Promise<void> {
  await command.watcher.write({ seen: true }).catch(() => {});
  await disposeOfScratch(command, request, end.keepsScratch ? retry : undefined);
  if (end.isStopped === true) throw new ExitError(EXIT.interrupted);
  if (end.failure === undefined) return;
  const message = forHere(end.failure.message, command.access)
    .split('\n')
    .map(printable)
    .join('\n');
  throw end.failure.code === 'not-found' ? new NotFoundError(message) : new NotDoneError(message);
}

/** Never throws: the result of the restore matters more, and the next run cleans up too. */
async function disposeOfScratch(
  { access, terminal, warn }: Command,
  { scratch }: Request,
  retry: string | undefined,
): Promise<void> {
  const object = `myc ${scratch.name}${access.kubectlPlace}`;
  try {
    const found = await getIfExists(access, MYSQL_CLUSTERS, scratch.name);
    if (found?.metadata.uid !== scratch.uid) return;
    const isKept = isKeptByUser(asCluster(found));
    if (retry === undefined && !isKept) return await deleteScratch(access, scratch);
    const use = retry === undefined ? ' as requested' : `, and another restore ${retry} uses it`;
    terminal.err(
      `The scratch cluster ${scratch.name} is kept${use}. To delete it, run: kubectl delete ${object}\n`,
    );
    const lifetime = found.metadata.annotations?.[EXPIRES_AFTER];
    if (lifetime !== undefined && !isKept)
      terminal.err(
        `It expires ${printable(lifetime)} after its last use. To keep it, run: kubectl annotate --overwrite ${object} ${EXPIRES_AFTER}=${NEVER_EXPIRES}\n`,
      );
  } catch (error) {
    warn(`Cannot delete the scratch cluster: ${messageOf(error)}. Run: kubectl delete ${object}`);
  }
}
