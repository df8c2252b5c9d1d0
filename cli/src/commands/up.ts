import { resolve } from 'node:path';
import { connectRuntime, upgradeWarnings } from '@radondb/local-runtime';
import { messageOf } from '@radondb/runtime';
import { Command, Option } from 'commander';
import { type Context, type DataOption, layoutOf } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { EXIT, ExitError, exitCodeOf } from '../exit-codes.ts';
import type { ClusterFile } from '../manifest-file.ts';
import { clustersToStart, SAMPLE } from '../up/clusters-to-start.ts';
import { daemonReporter, tell } from '../up/daemon-reporter.ts';
import { startDetached } from '../up/detached.ts';
import { runForeground } from '../up/foreground.ts';
import { obtainMysql } from '../up/obtain-mysql.ts';
import { liveReporter, plainReporter, type Reporter } from '../up/reporter.ts';

interface Options extends DataOption {
  readonly file?: string;
  readonly detach?: boolean;
  readonly kube?: boolean;
  readonly timeout: number;
  /** Set by `--detach` for the process that stays. */
  readonly daemon?: boolean;
}

export function upCommand(context: Context): Command {
  return new Command('up')
    .description('Start or resume clusters on this machine, or apply a file to the running ones')
    .option(
      '-f, --file <file>',
      'YAML file with clusters, databases and users (default: resume the stored clusters, or create demo)',
    )
    .option('-d, --detach', 'run in the background and return when every cluster is Ready')
    .addOption(
      durationOption(
        '--timeout <duration>',
        'report the cause if a cluster is not Ready by then (with --detach, or if already running: exit 1)',
        300_000,
      ),
    )
    .option('--kube', 'use a real etcd and kube-apiserver instead of the built-in API server')
    .addOption(new Option('--daemon').hideHelp())
    .action(async (options: Options) => {
      const code =
        options.daemon === true ? await asDaemon(context, options) : await up(context, options);
      if (code !== EXIT.ok) throw new ExitError(code);
    });
}

async function up(context: Context, options: Options): Promise<number> {
  if (options.file === undefined) await obtainMysql(context, options);
  const declared = await clustersToStart(options.file ?? SAMPLE, context.env);
  const { clusters, warnings } = declared;
  const layout = layoutOf(context, options);
  const ofUpgrade = options.file === undefined ? [] : await upgradeWarnings(layout, clusters);
  for (const warning of [...warnings, ...ofUpgrade]) context.terminal.err(`warning: ${warning}\n`);
  // Without -f, the sample must not replace the spec of a running cluster.
  const runtime = options.file === undefined ? null : await connectRuntime(layout);
  if ((await runtime?.info())?.phase === 'running') {
    const { applyAndWait } = await import('../up/apply.ts');
    await applyAndWait(context, declared, options);
    return EXIT.ok;
  }
  const { timeout: timeoutMs } = options;
  const footer =
    options.detach === true
      ? 'Starting… Ctrl-C stops it'
      : 'Ctrl-C stops everything and keeps the data';
  const reporter = context.terminal.isTty
    ? liveReporter(context, layout, footer)
    : plainReporter(context, layout);
  if (options.detach !== true) return await run(context, options, declared, reporter);
  const timeout = `${timeoutMs}ms`;
  const args = ['up', '--daemon', '--data', layout.root, '--timeout', timeout];
  if (options.file !== undefined) args.push('--file', resolve(options.file));
  if (options.kube === true) args.push('--kube');
  return await startDetached(context, { layout, args, timeoutMs, reporter });
}

/** The process that stays. What goes wrong is told to the command that waits, and stands in the log. */
async function asDaemon(context: Context, options: Options): Promise<number> {
  try {
    const declared = await clustersToStart(options.file ?? SAMPLE, context.env);
    return await run(context, options, declared, daemonReporter());
  } catch (error) {
    tell({ type: 'failed', exitCode: exitCodeOf(error), message: messageOf(error) });
    throw error;
  }
}

async function run(
  context: Context,
  options: Options,
  { clusters, accountObjects }: ClusterFile,
  reporter: Reporter,
): Promise<number> {
  return await runForeground(context, {
    layout: layoutOf(context, options),
    clusters,
    accountObjects,
    onlyIfEmpty: options.file === undefined,
    command: options.daemon === true ? 'radondb up --detach' : 'radondb up',
    kube: options.kube === true,
    timeoutMs: options.timeout,
    reporter,
  });
}
