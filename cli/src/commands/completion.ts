import { Command } from 'commander';
import { completionScript, SHELLS, type Shell } from '../completion/scripts.ts';
import type { Context } from '../context.ts';
import { oneOf } from '../option-values.ts';

export function completionCommand(context: Context): Command {
  return new Command('completion')
    .description('Print a shell completion script')
    .argument('<shell>', SHELLS.join(', '), oneOf(SHELLS))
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
