import { MYSQL_VERSIONS, SOURCE_DEFAULTS, SOURCE_TLS_MODES } from '@radondb/api/v1';
import { Command, Option } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { type WaitOptions, withKubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';
import { cancelCutOver, cutOver, readStatus, verifyRows } from '../migrate/actions.ts';
import { type CheckOptions, runCheck } from '../migrate/check.ts';
import { migrationLines } from '../output/migration-lines.ts';
import { formatted, outputOption, type StatusFormat } from '../output/status-format.ts';

const DAY_MS = 86_400_000;

type CutOverOptions = WaitOptions & { acceptReadOnly?: true; yes?: true; cancel?: true };

export function migrateCommand(context: Context): Command {
  return new Command('migrate')
    .description('Move a running MySQL server into a new cluster (spec.bootstrap.migrate)')
    .configureHelp({ showGlobalOptions: true })
    .hook('preAction', (group, action) => {
      action.setOptionValue('data', group.getOptionValue('data'));
    })
    .addCommand(checkCommand(context))
    .addCommand(statusCommand(context))
    .addCommand(verifyCommand(context))
    .addCommand(cutOverCommand(context));
}

function onCluster(name: string, description: string, waitMs: number): Command {
  const command = new Command(name).description(description);
  return withKubeOptions(command.argument('<name>', 'name of the new cluster')).addOption(
    durationOption('--timeout <duration>', 'how long to wait', waitMs),
  );
}

function checkCommand(context: Context): Command {
  const tls = new Option('--tls <mode>', 'as spec.bootstrap.migrate.tls');
  const series = new Option(
    '--to <series>',
    `MySQL series of the new cluster (default: that of --file, else ${MYSQL_VERSIONS[0]})`,
  );
  return new Command('check')
    .description('List what prevents a migration, and what would not be migrated; needs no cluster')
    .requiredOption('--host <host>', 'host of the source, as this machine reaches it')
    .option('--port <port>', 'port of the source', String(SOURCE_DEFAULTS.port))
    .requiredOption('--user <user>', 'account that the migration will use')
    .option('--password-file <file>', 'file with its password (default: the variable MYSQL_PWD)')
    .addOption(tls.choices(SOURCE_TLS_MODES).default(SOURCE_DEFAULTS.tls))
    .option('--ca-file <file>', 'certificate authority for VerifyCA and VerifyIdentity')
    .option(
      '-f, --file <file>',
      "manifest of the new cluster, whose settings are compared with the source's",
    )
    .addOption(series.choices(MYSQL_VERSIONS))
    .option('--include-schemas <names...>', 'as spec.bootstrap.migrate.schemas.include')
    .option('--exclude-schemas <names...>', 'as spec.bootstrap.migrate.schemas.exclude')
    .option('--rename-radondb-to <name>', 'as spec.bootstrap.migrate.schemas.renameRadondbTo')
    .addOption(outputOption())
    .action((options: CheckOptions) => runCheck(context, options));
}

function statusCommand(context: Context): Command {
  return onCluster('status', 'Show the progress, the lag and the verification', 7 * DAY_MS)
    .option('--wait', 'first wait until the cluster can cut over, and show the progress')
    .addOption(outputOption())
    .action(
      async (name: string, options: WaitOptions & { wait?: boolean; output: StatusFormat }) => {
        const { terminal } = context;
        const { status, warnings } = await withAccess(context, options, (access) => {
          const call = { access, terminal, name, waitMs: options.timeout };
          return readStatus(call, options.wait === true);
        });
        const table = (): readonly string[] => [...migrationLines(name, status), ...warnings];
        terminal.out(formatted(options.output, status, table));
      },
    );
}

function verifyCommand(context: Context): Command {
  return onCluster('verify', 'Compare all rows with the source again', 7 * DAY_MS).action(
    async (name: string, options: WaitOptions) => {
      const { terminal } = context;
      const done = await withAccess(context, options, (access) =>
        verifyRows({ access, terminal, name, waitMs: options.timeout }),
      );
      terminal.out(`${name}: ${done}\n`);
    },
  );
}

function cutOverCommand(context: Context): Command {
  return onCluster('cutover', 'Start to accept writes as soon as the source is read-only', 300_000)
    .option('--accept-read-only', 'accept read_only without super_read_only on the source')
    .option('-y, --yes', 'do not ask about accounts that could not log in')
    .option('--cancel', 'withdraw the request, if the cluster has not cut over yet')
    .action(async (name: string, options: CutOverOptions) => {
      const { terminal } = context;
      const done = await withAccess(context, options, (access) => {
        const call = { access, terminal, name, waitMs: options.timeout };
        return options.cancel ? cancelCutOver(call) : cutOver(call, options);
      });
      terminal.out(`${name}: ${done}\n`);
    });
}
