import { readdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { clusterLayout, memberLayout, NotFoundError } from '@radondb/box';
import { Command, InvalidArgumentError } from 'commander';
import { type Context, layoutOf } from '../context.ts';
import { isKube, withKubeOptions } from '../kube/kube-options.ts';
import { requireCluster } from '../login.ts';
import { type LogEntry, LogFile, renderEntry } from '../output/log-file.ts';
import { type KubeLogsOptions, kubeLogs } from './kube-logs.ts';

const FOLLOW_EVERY_MS = 250;

export function logsCommand(context: Context): Command {
  // With kubectl -n is the namespace, everywhere; on this machine it has always been the number of lines.
  const [linesFlag, namespaceFlag] =
    context.isPlugin === true
      ? ['--lines <count>', '-n, --namespace <name>']
      : ['-n, --lines <count>', '--namespace <name>'];
  return withKubeOptions(
    new Command('logs')
      .description('Show the logs of all agents, merged by time')
      .argument('<name>', 'name of the cluster')
      .option('-f, --follow', 'stream new log lines')
      .option('--member <member>', 'show only this member')
      .option(linesFlag, 'number of recent lines to show', parseCount, 200),
    namespaceFlag,
  ).action(async (name: string, options: KubeLogsOptions) => {
    if (isKube(context, options)) return await kubeLogs(context, name, options);
    const layout = layoutOf(context, options);
    await requireCluster(layout, name);
    const cluster = clusterLayout(layout, name);
    const members = await selectMembers(cluster.members, name, options.member);
    const files = members.map(
      (member) => new LogFile(member, memberLayout(cluster, member).agentLog),
    );
    const show = (entries: readonly LogEntry[]): void => {
      const text = entries.map((entry) => `${renderEntry(entry, context.terminal)}\n`);
      context.terminal.out(text.join(''));
    };
    show((await readNew(files)).slice(-options.lines));
    while (options.follow === true) {
      await sleep(FOLLOW_EVERY_MS);
      show(await readNew(files));
    }
  });
}

async function readNew(files: readonly LogFile[]): Promise<readonly LogEntry[]> {
  const entries = (await Promise.all(files.map((file) => file.readNew()))).flat();
  return entries.sort((a, b) => a.timeMs - b.timeMs);
}

async function selectMembers(
  folder: string,
  cluster: string,
  wanted: string | undefined,
): Promise<readonly string[]> {
  const members = (await readdir(folder).catch(() => [])).sort();
  if (wanted === undefined) return members;
  if (members.includes(wanted)) return [wanted];
  throw new NotFoundError(
    `${cluster} has no member ${wanted}: it must be one of ${members.join(', ')}`,
  );
}

function parseCount(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number.');
}
