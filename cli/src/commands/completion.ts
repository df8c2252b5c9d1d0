import { Command, InvalidArgumentError } from 'commander';
import { completionScript, SHELLS, type Shell } from '../completion/scripts.ts';
import type { Context } from '../context.ts';

export function completionCommand(context: Context): Command {
  return new Command('completion')
    .description('Print a shell completion script')
    .argument('<shell>', SHELLS.join(', '), parseShell)
    .addHelpText(
      'after',
      `
bash:        source <(radondb completion bash)
zsh:         source <(radondb completion zsh)
fish:        radondb completion fish | source
powershell:  radondb completion powershell | Out-String | Invoke-Expression
kubectl:     kubectl completes "kubectl radondb" by itself when kubectl_complete-radondb is on PATH
`,
    )
    .action((shell: Shell) => {
      context.terminal.out(completionScript(shell));
    });
}

function parseShell(text: string): Shell {
  const shell = SHELLS.find((it) => it === text);
  if (shell !== undefined) return shell;
  throw new InvalidArgumentError(`It must be one of ${SHELLS.join(', ')}.`);
}
