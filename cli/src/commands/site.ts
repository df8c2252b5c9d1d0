import { Command, InvalidArgumentError, Option } from 'commander';
import { confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { timeoutOption } from '../duration-option.ts';
import { UsageError } from '../exit-codes.ts';
import { type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';
import { siteLines } from '../output/site-lines.ts';
import { formatted, outputOption, type StatusFormat } from '../output/status-format.ts';
import type { PairOptions } from '../sites/pair.ts';
import {
  getSite,
  type PeerOptions,
  peerOf,
  withPeerAccess,
  withPeerOptions,
} from '../sites/peer.ts';
import { discardSite, promoteSite } from '../sites/promote.ts';
import { switchSites } from '../sites/switch.ts';

export function siteCommand(context: Context): Command {
  return new Command('site')
    .description('Disaster recovery: pair a cluster with a standby site, and move the active role')
    .configureHelp({ showGlobalOptions: true })
    .hook('preAction', (group, action) => {
      action.setOptionValue('data', group.getOptionValue('data'));
    })
    .addCommand(pairCommand(context))
    .addCommand(statusCommand(context))
    .addCommand(switchCommand(context))
    .addCommand(lossCommand(context, 'promote'))
    .addCommand(lossCommand(context, 'discard'));
}

function subcommand(name: string, description: string): Command {
  return withKubeOptions(
    new Command(name).description(description).argument('<name>', 'name of the cluster'),
  );
}

function pairCommand(context: Context): Command {
  const serviceType = new Option(
    '--service-type <type>',
    'type of the link Services (default: LoadBalancer between two Kubernetes clusters)',
  ).choices(['ClusterIP', 'NodePort', 'LoadBalancer']);
  const description = 'Create a standby for an active cluster, or replace one that is lost';
  return withPeerOptions(context, subcommand('pair', description))
    .option('--site <name>', 'name of this site (default: the name of the cluster)')
    .option('--peer-site <name>', 'name of the standby site')
    .option('--address <host:port>', 'where the standby reaches this site')
    .option('--peer-address <host:port>', 'where this site reaches the standby')
    .addOption(serviceType)
    .option(
      '--service-annotation <key=value>',
      "annotation of each new link Service; repeatable (default: those of this site's Service)",
      withAnnotation,
    )
    .option('--secrets-only', 'write the Secrets and leave the MysqlClusters to GitOps')
    .option('--renew', 'replace the certificates and the shared key of the link')
    .addOption(timeoutOption(3_600_000))
    .action(async (name: string, options: PairOptions) => {
      const { terminal } = context;
      const { pairSites } = await import('../sites/pair.ts');
      const done = await withAccess(context, options, (here) =>
        withPeerAccess(context, options, here, (there) =>
          pairSites([here, there], name, options, terminal),
        ),
      );
      terminal.out(`${name}: ${done}\n`);
    });
}

function withAnnotation(text: string, before: object | undefined): object {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('It must be KEY=VALUE.');
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}

function statusCommand(context: Context): Command {
  return subcommand('status', 'Show the roles of both sites, the link and the lag')
    .addOption(outputOption())
    .action(async (name: string, options: KubeOptions & { readonly output: StatusFormat }) => {
      const { cluster } = await withAccess(context, options, (access) => getSite(access, name));
      const status = cluster.status?.sites ?? {};
      const { terminal } = context;
      terminal.out(formatted(options.output, status, () => siteLines(cluster, terminal)));
    });
}

interface SwitchOptions extends PeerOptions {
  readonly to: string;
  readonly yes?: true;
  readonly timeout: number;
}

function switchCommand(context: Context): Command {
  const description = 'Move the active role to the other site; no write is lost';
  return withPeerOptions(context, subcommand('switch', description))
    .requiredOption('--to <site>', 'site that will accept writes')
    .option('--yes', 'do not ask for confirmation')
    .addOption(timeoutOption(300_000))
    .action(async (name: string, options: SwitchOptions) => {
      const { terminal } = context;
      const done = await withAccess(context, options, async (here) => {
        const site = await getSite(here, name);
        return await withPeerAccess(context, options, here, async (there) => {
          const peer = await peerOf(site, there, options);
          if (peer === null)
            throw new UsageError(
              `The MysqlCluster of site ${site.sites.peer.name} was not found: select its location with --peer-context or --peer-namespace`,
            );
          const request = { to: options.to, waitMs: options.timeout, terminal };
          const asks = options.yes !== true && { confirm };
          return await switchSites([site, peer], { ...request, ...asks });
        });
      });
      terminal.out(`${name}: ${done}\n`);
    });
}

const LOSS_COMMANDS = {
  promote: {
    description: 'Make a standby active without the other site; recent writes can be lost',
    confirms: 'confirm that writes which have not arrived at this site are lost',
    waitMs: 300_000,
    run: promoteSite,
  },
  discard: {
    description: 'Drop the diverged transactions of a site, and rejoin it as the standby',
    confirms: 'confirm that the data of this site is replaced',
    waitMs: 3_600_000,
    run: discardSite,
  },
};

function lossCommand(context: Context, word: keyof typeof LOSS_COMMANDS): Command {
  const { description, confirms, waitMs, run } = LOSS_COMMANDS[word];
  return subcommand(word, description)
    .option('--accept-data-loss', confirms, false)
    .addOption(timeoutOption(waitMs))
    .action(
      async (name: string, options: KubeOptions & { acceptDataLoss: boolean; timeout: number }) => {
        const { terminal } = context;
        const { acceptDataLoss, timeout } = options;
        const lines = await withAccess(context, options, async (access) =>
          run(await getSite(access, name), { terminal, acceptDataLoss, waitMs: timeout }),
        );
        terminal.out(`${name}: ${lines.join('\n')}\n`);
      },
    );
}
