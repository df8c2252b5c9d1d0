import { Command } from 'commander';
import type { Context } from '../context.ts';
import { durationOption } from '../duration-option.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { newRequestId, operate } from '../kube/operation.ts';
import { withAccess } from '../kube/with-access.ts';

interface Options extends KubeOptions {
  readonly timeout: number;
}

export function restartCommand(context: Context): Command {
  return withKubeOptions(
    new Command('restart')
      .description(
        'Restart one member, or all members one at a time; a primary is switched over first',
      )
      .argument('<name>', 'name of the cluster')
      .argument('[member]', 'restart only this member')
      .addOption(
        durationOption(
          '--timeout <duration>',
          'how long to wait; the operation continues after the timeout',
          900_000,
        ),
      ),
  ).action(async (name: string, member: string | undefined, options: Options) => {
    await withAccess(context, options, async (access) => {
      const id = newRequestId();
      const request =
        member === undefined
          ? ({ operation: 'restart', id } as const)
          : ({ operation: 'restart-member', id, member } as const);
      const call = { name, request, waitMs: options.timeout };
      const { message } = await operate(access, context.terminal, call);
      context.terminal.out(`${name}: ${message}\n`);
    });
  });
}
