import { Command, Option } from 'commander';
import { type Context, layoutOf } from '../context.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';
import { parseGtid } from '../restore/options.ts';
import type { UndoOptions } from '../undo/run.ts';

export function undoCommand(context: Context): Command {
  const command = new Command('undo')
    .description('Revert the row changes of one committed transaction while the cluster serves')
    .argument('<name>', 'name of the cluster')
    .requiredOption(
      '--gtid <gtid>',
      'the transaction, as "backup find --table" lists it',
      parseGtid,
    )
    .option('--dry-run', 'only show the tables, the counts, sample rows and conflicts')
    .addOption(
      new Option(
        '--side-tables',
        'only copy the rows from before and after it into new tables',
      ).conflicts('dryRun'),
    )
    .option('--identity-secret <name>', 'Secret with the age private key of the archive')
    .option('--yes', 'do not ask for confirmation');
  return withKubeOptions(command).action(
    async (name: string, given: KubeOptions & Omit<UndoOptions, 'localFolder'>) => {
      const { undo } = await import('../undo/run.ts');
      const options = { ...given, localFolder: layoutOf(context, given).backups };
      await withAccess(context, given, (access) => undo(access, context.terminal, name, options));
    },
  );
}
