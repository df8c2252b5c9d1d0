/** What a command does about the cluster's previous table restore. */
import type { MysqlCluster } from '@radondb/api';
import { printable, quoteName } from '@radondb/mysql/sql';
import { count, nameList } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import type { Found, Request, State } from '@radondb/transfer/tables';
import type { Command } from './command.ts';
import { Follower } from './follower.ts';
import { hasScratch, isJobActive, STARTING_MS } from './start.ts';

/** A script must not take an older result for its own. */
const FRESH_MS = 3_600_000;

export interface Earlier {
  /** In the record. */
  readonly id?: string;
  readonly attachTo?: Request;
  /** Whether neither a Job nor another command works on it. */
  readonly needsHost?: boolean;
  /** The error that follows the result. */
  readonly staleResult?: string;
}

export function requireWritable({ metadata: { name }, spec }: MysqlCluster): void {
  if (spec.readOnly === true)
    throw new NotDoneError(
      `${name} has spec.readOnly, which also stops a restore of tables. Set it to false, or restore into another cluster with --into`,
    );
}

/** A restore must not run twice because its result was not seen: that would discard writes again. */
export async function settleEarlier(
  command: Command,
  cluster: MysqlCluster,
  key: string,
): Promise<Earlier> {
  const found = await command.watcher.read('request', 'state', 'progress', 'staged', 'seen');
  if (found.request === undefined || found.state === undefined) return {};
  const [request, { value: state, ageMs }] = [found.request.value, found.state];
  // Otherwise, the record has come with a copy or a restore of the whole cluster.
  const isOwn = request.clusterId === cluster.status?.clusterId;
  const isSame = isOwn && request.key === key;
  const isSeen = found.seen !== undefined;
  if (isSame && state.end !== undefined && state.end.isStopped !== true)
    return repeated(command, request, state, { ageMs, isSeen });
  if (isSeen) return { id: request.id };
  const unfinished = state.end ? null : await join(command, request, found, { isOwn, isSame });
  if (unfinished !== null) return unfinished;
  requireWritable(cluster);
  await conclude(command, request);
  return { id: request.id };
}

/** Null if the restore has been abandoned and is not worth continuing. @throws NotDoneError */
async function join(
  command: Command,
  request: Request,
  { state, progress, staged }: Found,
  { isOwn, isSame }: { readonly isOwn: boolean; readonly isSame: boolean },
): Promise<Earlier | null> {
  const hasHost =
    (await command.watcher.isBusy()) || (isOwn && (await isJobActive(command, request)));
  const isNew = isOwn && progress === undefined && (state?.ageMs ?? 0) < STARTING_MS;
  // While the cluster accepts no writes, Ctrl-C can only delete the scratch cluster.
  const isStarting = isNew && (await hasScratch(command, request));
  const hasSwapped = staged !== undefined || (state?.value.done ?? 0) > 0;
  if (isSame && (hasHost || isStarting || hasSwapped)) {
    const what = hasHost ? 'is already running. Following' : 'was interrupted. Continuing';
    command.terminal.err(`This restore ${what} it.\n`);
    return { attachTo: request, needsHost: !hasHost };
  }
  if (hasHost || isStarting) throw new NotDoneError(describeRunning(request));
  return null;
}

function repeated(
  { terminal, warn }: Command,
  request: Request,
  { end }: State,
  { ageMs, isSeen }: { readonly ageMs: number; readonly isSeen: boolean },
): Earlier {
  const [minutes, hours] = [Math.round(ageMs / 60_000), Math.round(ageMs / 3_600_000)];
  const ago = `${minutes < 120 ? count(minutes, 'minute') : count(hours, 'hour')} ago`;
  if (isSeen) {
    if (end?.failure === undefined)
      warn(`The same restore has already succeeded ${ago}. This command repeats it.`);
    return { id: request.id };
  }
  terminal.err(
    `This restore has already ended ${ago}, with the following result. Running the command once more would repeat it.\n`,
  );
  const staleResult = `That restore ended ${ago}, and nothing was restored now`;
  return { attachTo: request, ...(ageMs > FRESH_MS && { staleResult }) };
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
async function conclude(command: Command, request: Request): Promise<void> {
  const follower = new Follower(command, request, AbortSignal.abort());
  const say = (text: string): void => command.terminal.err(`Earlier restore: ${printable(text)}\n`);
  const { end } = await follower.follow(({ text }) => say(text));
  for (const line of end.failure?.message.split('\n') ?? []) say(line);
  await command.watcher.write({ seen: true });
}
