import { Command } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { newRequestId, operate } from '../kube/operation.ts';
import { withAccess } from '../kube/with-access.ts';

interface Options extends KubeOptions {
  readonly timeout: number;
}

export function rebuildCommand(context: Context): Command {
  return withKubeOptions(
    new Command('rebuild')
      .description('Replace the data of a replica with a clone of the primary')
      .argument('<name>', 'name of the cluster')
      .argument('<member>', 'name of the replica')
      .addOption(
        durationOption(
          '--timeout <duration>',
          'how long to wait; the operation continues after the timeout',
          3_600_000,
        ),
      ),
  ).action(async (name: string, member: string, options: Options) => {
    await withAccess(context, options, async (access) => {
      const request = { operation: 'rebuild', id: newRequestId(), member } as const;
      const call = { name, request, waitMs: options.timeout };
      const { message } = await operate(access, context.terminal, call);
      context.terminal.out(`${name}: ${message}\n`);
    });
  });
}
