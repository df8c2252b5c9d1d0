import { Command } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { newRequestId, operate } from '../kube/operation.ts';
import { withAccess } from '../kube/with-access.ts';

interface Options extends KubeOptions {
  readonly timeout: number;
}

export function maintenanceCommand(context: Context): Command {
  const command = withKubeOptions(
    new Command('maintenance').description('Override the maintenance window'),
  ).configureHelp({ showGlobalOptions: true });
  const run = command
    .command('run')
    .description('Apply the pending changes now, without waiting for the maintenance window')
    .argument('<name>', 'name of the cluster')
    .addOption(
      durationOption(
        '--timeout <duration>',
        'how long to wait; the operation continues after the timeout',
        3_600_000,
      ),
    );
  run.action(async (name: string) => {
    const options = run.optsWithGlobals<Options>();
    await withAccess(context, options, async (access) => {
      const request = { operation: 'maintenance', id: newRequestId() } as const;
      const call = { name, request, waitMs: options.timeout };
      const { message } = await operate(access, context.terminal, call);
      context.terminal.out(`${name}: ${message}\n`);
    });
  });
  return command;
}
