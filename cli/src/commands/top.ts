import { setTimeout as sleep } from 'node:timers/promises';
import type { Login } from '@radondb/box';
import { messageOf } from '@radondb/runtime';
import { Command, InvalidArgumentError, Option } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { NotDoneError } from '../exit-codes.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { createScreen } from '../output/screen.ts';
import { type Activity, type ActivityOptions, activityOf } from '../top/activity.ts';
import { activityLines } from '../top/render.ts';
import { takeSample } from '../top/sample.ts';
import { withEndpoint } from '../with-endpoint.ts';

const SHORTEST_INTERVAL_MS = 500;
const SAMPLE_DEADLINE_MS = 15_000;

interface Options extends KubeOptions, ActivityOptions {
  readonly replica?: boolean;
  readonly once?: boolean;
  readonly interval: number;
  readonly output: 'table' | 'json';
}

export function topCommand(context: Context): Command {
  return withKubeOptions(
    new Command('top')
      .description('Show queries per second, sessions, lock waits and expensive statements')
      .argument('<name>', 'name of the cluster')
      .option('--replica', 'show a replica instead of the primary')
      .option('--once', 'print one report and exit (the default for JSON and without a terminal)')
      .addOption(durationOption('--interval <duration>', 'time between two samples', 2_000))
      .addOption(
        new Option('--sort <order>', 'rank statements by their time in the interval, or in total')
          .choices(['recent', 'total'])
          .default('recent'),
      )
      .option('--limit <count>', 'most rows in each table', parseLimit, 10)
      .addOption(
        new Option('-o, --output <format>', 'output format')
          .choices(['table', 'json'])
          .default('table'),
      ),
  ).action(async (name: string, options: Options, command: Command) => {
    if (options.interval < SHORTEST_INTERVAL_MS)
      command.error(`error: --interval must be at least ${SHORTEST_INTERVAL_MS}ms`);
    await top(context, name, options);
  });
}

async function top(context: Context, name: string, options: Options): Promise<void> {
  const { terminal } = context;
  const endpoint = options.replica === true ? 'replicas' : 'primary';
  const watch = (show: (activity: Activity) => boolean): Promise<void> =>
    withEndpoint(context, options, { name, endpoint }, (login) => sample(login, options, show));
  const titleOf = ({ server }: Activity): string =>
    `${name} ${options.replica === true ? 'replica' : 'primary'} ${server.replace(/\..*\.svc$/, '')}`;
  if (options.once === true || options.output === 'json' || !terminal.isTty)
    return await watch((activity) => {
      const lines =
        options.output === 'json'
          ? [JSON.stringify(activity, null, 2)]
          : activityLines(titleOf(activity), activity, terminal);
      terminal.out(`${lines.join('\n')}\n`);
      return false;
    });
  const screen = createScreen(terminal);
  let hasShown = false;
  screen.show([`Sampling ${name} ...`]);
  for (;;) {
    try {
      await watch((activity) => {
        screen.show(activityLines(titleOf(activity), activity, terminal, terminal.rows - 1));
        hasShown = true;
        return true;
      });
    } catch (error) {
      if (!hasShown) throw error;
      // A failover ends the connection.
      screen.show([`Reconnecting to ${name}: ${messageOf(error)}`]);
      await sleep(options.interval);
    }
  }
}

/** Samples until `show` returns false. */
async function sample(
  login: Login,
  options: Options,
  show: (activity: Activity) => boolean,
): Promise<void> {
  // Loaded on demand: the MySQL driver would slow the start of every other command.
  const { SqlError } = await import('@radondb/mysql/client');
  const { connectToPrimary } = await import('../transfer/connection.ts');
  const connection = await connectToPrimary(login);
  const next = async () => {
    const deadline = setTimeout(() => connection.close(), SAMPLE_DEADLINE_MS);
    return await takeSample((sql) => connection.rows(sql)).finally(() => clearTimeout(deadline));
  };
  try {
    for (let before = await next(), goesOn = true; goesOn; ) {
      await sleep(options.interval);
      const now = await next();
      // After a switchover the proxy moves the session to a server with other counters.
      if (now.server === before.server) goesOn = show(activityOf(before, now, options));
      before = now;
    }
    await connection.end();
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    throw new NotDoneError(`Cannot read the Performance Schema: ${error.message}`);
  } finally {
    connection.close();
  }
}

function parseLimit(text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number from 1 to 9999.');
}
