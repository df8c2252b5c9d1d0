import { formatBytes } from '@radondb/api';
import type { Login } from '@radondb/box';
import { limitGarbage, printable, quoteName } from '@radondb/mysql/sql';
import { Command } from 'commander';
import type { Context } from '../context.ts';
import { NotDoneError } from '../exit-codes.ts';
import { isKube, type KubeOptions, withKubeOptions } from '../kube/kube-options.ts';
import { count, withProgress } from '../transfer/progress.ts';
import { withEndpoint } from '../with-endpoint.ts';

export function dumpCommand(context: Context): Command {
  return withKubeOptions(
    new Command('dump')
      .description('Write a consistent snapshot to standard output as SQL')
      .argument('<name>', 'name of the cluster')
      .argument('[db[.table]...]', 'databases or tables (default: all but the system schemas)'),
  ).action(async (name: string, names: readonly string[], options: KubeOptions) => {
    limitGarbage(isKube(context, options));
    await withEndpoint(context, options, { name, endpoint: 'primary' }, (login) =>
      runDump(context, login, names),
    );
  });
}

async function runDump({ terminal }: Context, login: Login, names: readonly string[]) {
  // Loaded on demand: the MySQL driver would slow the start of every other command.
  const { SqlError } = await import('@radondb/mysql/client');
  const { connectToPrimary } = await import('../transfer/connection.ts');
  const { Dumper } = await import('../dump/dumper.ts');
  const connection = await connectToPrimary(login);
  const dumper = new Dumper(connection, process.stdout);
  const amount = (): string => `${count(dumper.rows, 'row')}, ${formatBytes(dumper.bytes)}`;
  const place = (): string =>
    dumper.table ? ` at table ${printable(quoteName(dumper.table.schema, dumper.table.name))}` : '';
  const run = () => dumper.run(names);
  try {
    const { tables, definitions } = await (terminal.isTty
      ? run()
      : withProgress(terminal, () => `Dumping: ${amount()}${place()}`, run));
    await connection.end();
    for (const { schema, name } of definitions.filter((it) => it.isInvalid))
      terminal.err(
        `warning: The view ${printable(quoteName(schema, name))} is invalid and was written as a comment.\n`,
      );
    for (const warning of dumper.warnings) terminal.err(`warning: ${printable(warning)}\n`);
    terminal.err(`Dumped ${count(tables.length, 'table')}, ${amount()}.\n`);
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    const cause = error.errno === null ? 'the connection to the primary was lost: ' : '';
    throw new NotDoneError(
      `The dump stopped${place()}: ${cause}${error.message}. The output is incomplete; run the dump again.`,
    );
  } finally {
    connection.close();
  }
}
