import { run } from './program.ts';
import { processTerminal } from './terminal.ts';
import { endWhenUnread } from './unread-output.ts';

/** Runs this process's command line for the entry point of that name. bin/start.cjs calls it too. */
export async function start(entry: 'main' | 'kubectl' | 'kubectl-complete'): Promise<void> {
  const { env, argv } = process;
  const args = [...(entry === 'kubectl-complete' ? ['__complete'] : []), ...argv.slice(2)];
  endWhenUnread(args);
  const context = { env, terminal: processTerminal(env), isPlugin: entry !== 'main' };
  process.exitCode = await run(args, context);
}
