import { MYSQL_VERSIONS } from '@radondb/api/v1';
import { Command, Option } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { EXIT, ExitError } from '../exit-codes.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';

interface Options extends KubeOptions {
  readonly to: string;
  readonly timeout: number;
  readonly output: 'table' | 'json';
}

export function upgradeCommand(context: Context): Command {
  return withKubeOptions(
    new Command('upgrade')
      .description('Prepare an upgrade to a newer MySQL release series')
      .configureHelp({ showGlobalOptions: true }),
  ).addCommand(checkCommand(context));
}

function checkCommand(context: Context): Command {
  return new Command('check')
    .description('List what an upgrade would break, and how to fix it. Nothing is changed')
    .configureHelp({ showGlobalOptions: true })
    .argument('<name>', 'name of the cluster')
    .addOption(
      new Option('--to <series>', 'the new release series')
        .choices(MYSQL_VERSIONS)
        .default(MYSQL_VERSIONS[0]),
    )
    .addOption(durationOption('--timeout <duration>', 'how long to wait for the result', 3_600_000))
    .addOption(
      new Option('-o, --output <format>', 'output format')
        .choices(['table', 'json'])
        .default('table'),
    )
    .action(async (name: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      // Loaded on demand: the agents' client would slow the start of every other command.
      const { checkUpgrade, reportLines } = await import('../upgrade/check.ts');
      const { terminal } = context;
      const report = await withAccess(context, options, (access) =>
        checkUpgrade(access, terminal, { name, to: options.to, waitMs: options.timeout }),
      );
      terminal.out(`${reportLines(report, options.output).join('\n')}\n`);
      if (!report.passed) throw new ExitError(EXIT.failed);
    });
}
