import { messageOf } from '@radondb/runtime';
import { Command, CommanderError } from 'commander';
import manifest from '../package.json' with { type: 'json' };
import { backupCommand } from './commands/backup.ts';
import { completionCommand } from './commands/completion.ts';
import { convertCommand } from './commands/convert.ts';
import { credentialsCommand } from './commands/credentials.ts';
import { dashboardCommand } from './commands/dashboard.ts';
import { doctorCommand } from './commands/doctor.ts';
import { downCommand } from './commands/down.ts';
import { drillCommand } from './commands/drill.ts';
import { dumpCommand } from './commands/dump.ts';
import { explainCommand } from './commands/explain.ts';
import { fenceCommand, unfenceCommand } from './commands/fence.ts';
import { forceApplyCommand } from './commands/force-apply.ts';
import { importCommand } from './commands/import.ts';
import { killSessionCommand } from './commands/kill-session.ts';
import { logsCommand } from './commands/logs.ts';
import { maintenanceCommand } from './commands/maintenance.ts';
import { migrateCommand } from './commands/migrate.ts';
import { mysqlCommand } from './commands/mysql.ts';
import { pauseCommand, resumeCommand } from './commands/pause.ts';
import { rebuildCommand } from './commands/rebuild.ts';
import { recoverCommand } from './commands/recover.ts';
import { reportCommand } from './commands/report.ts';
import { resetPasswordsCommand } from './commands/reset-passwords.ts';
import { restartCommand } from './commands/restart.ts';
import { restoreCommand } from './commands/restore.ts';
import { rotateCaCommand } from './commands/rotate-ca.ts';
import { scaleCommand } from './commands/scale.ts';
import { separateCommand } from './commands/separate.ts';
import { siteCommand } from './commands/site.ts';
import { statusCommand } from './commands/status.ts';
import { switchoverCommand } from './commands/switchover.ts';
import { topCommand } from './commands/top.ts';
import { undoCommand } from './commands/undo.ts';
import { upCommand } from './commands/up.ts';
import { upgradeCommand } from './commands/upgrade.ts';
import { verifyCommand } from './commands/verify.ts';
import { complete } from './completion/complete.ts';
import type { Context } from './context.ts';
import { EXIT, EXIT_CODES_HELP, ExitError, exitCodeOf } from './exit-codes.ts';
import { refuseRepeatedOptions } from './repeated-options.ts';

const LOCAL = 'Local clusters:';
const OTHER = 'Other:';

/** The commands under their headings, in the order of the help. The plugin has no local commands. */
const GROUPS: Readonly<Record<string, readonly ((context: Context) => Command)[]>> = {
  [LOCAL]: [upCommand, downCommand],
  'Inspect:': [
    statusCommand,
    explainCommand,
    logsCommand,
    topCommand,
    killSessionCommand,
    dashboardCommand,
    verifyCommand,
    doctorCommand,
    drillCommand,
    reportCommand,
  ],
  'Connect and move data:': [
    credentialsCommand,
    mysqlCommand,
    importCommand,
    dumpCommand,
    migrateCommand,
    convertCommand,
  ],
  'Operate:': [
    switchoverCommand,
    restartCommand,
    scaleCommand,
    upgradeCommand,
    maintenanceCommand,
    rotateCaCommand,
    resetPasswordsCommand,
    fenceCommand,
    unfenceCommand,
    pauseCommand,
    resumeCommand,
  ],
  'Back up and restore:': [backupCommand, restoreCommand, undoCommand],
  'Repair and disaster recovery (can discard data):': [
    rebuildCommand,
    forceApplyCommand,
    recoverCommand,
    separateCommand,
    siteCommand,
  ],
  [OTHER]: [completionCommand],
};

export function createProgram(context: Context): Command {
  const { terminal } = context;
  const isPlugin = context.isPlugin === true;
  const name = isPlugin ? 'kubectl radondb' : 'radondb';
  const program = new Command(name)
    .description(`Highly available MySQL on ${isPlugin ? 'Kubernetes' : 'this machine'}`)
    .version(manifest.version, '-V, --version', 'print the version')
    .showHelpAfterError(`(run ${name} --help for usage)`)
    .addHelpText('after', EXIT_CODES_HELP);
  program.commandsGroup(OTHER).helpCommand('help [command]', 'Show the help of a command');
  const commands = Object.entries(GROUPS)
    .filter(([heading]) => !isPlugin || heading !== LOCAL)
    .flatMap(([heading, group]) => group.map((create) => create(context).helpGroup(heading)));
  for (const command of commands) {
    if (!isPlugin && command.name() !== 'convert' && command.name() !== 'completion')
      command.option(
        '--data <folder>',
        'data folder (default: RADONDB_DATA, or ~/.local/share/radondb-mysql)',
      );
    program.addCommand(command.addHelpText('after', EXIT_CODES_HELP));
  }
  for (const command of [program, ...program.commands.flatMap((it) => [it, ...it.commands])]) {
    refuseRepeatedOptions(command);
    command.exitOverride().configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.err(text),
    });
  }
  return program;
}

/** Runs one command line. @returns the exit code; what went wrong has been said. */
export async function run(args: readonly string[], context: Context): Promise<number> {
  try {
    // What the shells' completion scripts ask.
    if (args[0] === '__complete') {
      context.terminal.out(await complete(context, createProgram(context), args.slice(1)));
      return EXIT.ok;
    }
    await createProgram(context).parseAsync(args, { from: 'user' });
    return EXIT.ok;
  } catch (error) {
    // Commander has printed its own complaints, and help is no error.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    if (!(error instanceof ExitError)) {
      context.terminal.err(`${context.terminal.paint('red', 'error:')} ${messageOf(error)}\n`);
      if (isUnexpected(error) && error instanceof Error) context.terminal.err(`${error.stack}\n`);
    }
    return exitCodeOf(error);
  }
}

/** A defect of ours, or of the system: where it happened is worth a look. */
function isUnexpected(error: unknown): boolean {
  return exitCodeOf(error) === EXIT.failed && !(error instanceof Error && 'code' in error);
}
