/** `restore --table` and `--database`: starts a restore or attaches to it, and follows it to its end. */
import { createHash } from 'node:crypto';
import { EXPIRES_AFTER, isKeptByUser, type MysqlCluster, NEVER_EXPIRES } from '@radondb/api';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { limitGarbage, printable, quoteName } from '@radondb/mysql/sql';
import { messageOf, nameList } from '@radondb/runtime';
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
import type { Call } from '../follow.ts';
import type { Command } from './command.ts';
import { Follower } from './follower.ts';
import { jobName } from './job.ts';
import { confirmOverwrite, prepare, type TableOptions } from './prepare.ts';
import { Routes } from './routes.ts';
import { deleteScratch } from './scratch.ts';
import { isJobActive, recordRestore, startJob } from './start.ts';
import { Watcher } from './watcher.ts';

/** The end of the archive moves, so a later command for it asks for other data. */
const SAME_END_MS = 3_600_000;
const ATTACH = 'To follow it or to see its result, run the same command again.';

export async function restoreTables(
  context: Context,
  { access, terminal, waitMs }: Call,
  name: string,
  options: TableOptions,
): Promise<void> {
  limitGarbage(!access.isBox);
  const cluster = await getCluster(access, name);
  if (cluster.spec.readOnly === true)
    throw new NotDoneError(
      `${name} has spec.readOnly, which also stops a restore of tables. Set it to false, or restore into another cluster with --into`,
    );
  const routes = new Routes(context, options, access, name);
  await using watcher = await Watcher.open(
    routes,
    name,
    `${access.command} restart ${name}${access.place}`,
  );
  const clusters = { group: 'radondb.com', resource: 'mysqlclusters', verbs: [] };
  const mayPatch = !watcher.isBlind && (await mayI(access, clusters, 'patch'));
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
  if (options.dryRun === true) return void (await prepare(command, cluster, options));
  const key = keyOf(options);
  const earlier = await settleEarlier(command, cluster, key, options);
  if (earlier.attachTo !== undefined) {
    const request = earlier.attachTo;
    return await see(command, async () => request, earlier.isAbandoned === true);
  }
  const prepared = await prepare(command, cluster, options);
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

interface Earlier {
  readonly id?: string;
  readonly attachTo?: Request;
  readonly isAbandoned?: boolean;
}

/** A restore must not run twice because its result was not seen: that would discard writes again. */
async function settleEarlier(
  command: Command,
  cluster: MysqlCluster,
  key: string,
  { to }: TableOptions,
): Promise<Earlier> {
  const { watcher, terminal } = command;
  const found = await watcher.read('request', 'state', 'staged', 'seen');
  if (found.request === undefined || found.state === undefined) return {};
  const [request, { value: state, ageMs }] = [found.request.value, found.state];
  const { id } = request;
  if (found.seen !== undefined) return { id };
  const isOwn = request.clusterId === cluster.status?.clusterId;
  const isSame = isOwn && request.key === key;
  const isFixed = [to.time, to.beforeGtid, to.afterGtid].some((it) => it !== undefined);
  const isCurrent = isSame && (isFixed || ageMs < SAME_END_MS);
  if (state.end !== undefined && isCurrent && state.end.isStopped !== true) {
    terminal.err(
      'This restore has already ended, with the following result. To repeat it, run the command once more.\n',
    );
    return { attachTo: request };
  }
  if (state.end === undefined && (await isRunning(command, request, isOwn))) {
    if (!isSame) throw new NotDoneError(describeRunning(request));
    terminal.err('This restore is already running. Following it.\n');
    return { attachTo: request };
  }
  if (state.end === undefined && isCurrent && (found.staged !== undefined || state.done > 0)) {
    terminal.err('This restore was interrupted. Continuing it.\n');
    return { attachTo: request, isAbandoned: true };
  }
  await concludeEarlier(command, request);
  return { id };
}

/** @param isOwn false if the record has come with a copy or a restore of the whole cluster */
async function isRunning(command: Command, request: Request, isOwn: boolean): Promise<boolean> {
  if (await command.watcher.isBusy()) return true;
  return isOwn && (await isJobActive(command, request));
}

async function hasScratch({ access }: Command, { scratch }: Request): Promise<boolean> {
  return (await getIfExists(access, MYSQL_CLUSTERS, scratch.name))?.metadata.uid === scratch.uid;
}

/** It prints no command, because that would repeat the restore once it has ended and been seen. */
function describeRunning({ wanted, point }: Request): string {
  const names = wanted.flatMap(
    ({ schema, tables }) => tables?.map((it) => quoteName(schema, it)) ?? quoteName(schema),
  );
  return printable(
    `Another restore of tables is running: ${nameList(names)}, as of ${point}. Wait for it. To follow it or to stop it with Ctrl-C, repeat its own command`,
  );
}

/** Finishes or reverts its swap, and shows what nobody has seen. */
async function concludeEarlier(command: Command, request: Request): Promise<void> {
  const follower = new Follower(command, request, AbortSignal.abort());
  const say = (text: string): void => command.terminal.err(`Earlier restore: ${printable(text)}\n`);
  const { end } = await follower.follow(({ text }) => say(text));
  for (const line of end.failure?.message.split('\n') ?? []) say(line);
  await command.watcher.write({ seen: true });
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
    if (isDetachable) terminal.err(`\nThe restore continues in the cluster. ${ATTACH}\n`);
    process.exit(EXIT.interrupted);
  };
  const release = onStopSignals(
    (signal) => {
      // A closed terminal is no request to stop.
      if (signal !== 'SIGINT' && isDetachable && follower?.isLocal !== true) leave();
      terminal.err('\nStopping and cleaning up. Press Ctrl-C again to exit at once.\n');
      stop.abort();
    },
    () => process.exit(EXIT.interrupted),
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
      `The Job ${jobName(request)} runs the restore, and continues if this command is lost. ${ATTACH}\n`,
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

function print({ terminal, warn }: Command, { kind, text }: Line): void {
  if (kind === 'warning') warn(text);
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
  const message = end.failure.message.split('\n').map(printable).join('\n');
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
