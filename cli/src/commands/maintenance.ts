import { Command } from 'commander';
import type { Context } from '../context.ts';
import { timeoutOption } from '../duration-option.ts';
import { type WaitOptions, withKubeOptions } from '../kube/kube-options.ts';
import { newRequestId, runOperation } from '../kube/operation.ts';

export function maintenanceCommand(context: Context): Command {
  const command = withKubeOptions(
    new Command('maintenance').description('Override the maintenance window'),
  ).configureHelp({ showGlobalOptions: true });
  const run = command
    .command('run')
    .description('Apply the pending changes now, without waiting for the maintenance window')
    .argument('<name>', 'name of the cluster')
    .addOption(timeoutOption(3_600_000));
  run.action(async (name: string) => {
    const options = run.optsWithGlobals<WaitOptions>();
    const request = { operation: 'maintenance', id: newRequestId() } as const;
    await runOperation(context, options, name, request);
  });
  return command;
}
