/** Commander keeps only the last value of a repeated option, which would silently leave the others out. */
import type { Command, Option } from 'commander';

/** These say where to connect, how long to wait or how to print, so an alias may be overridden. */
const LAST_WINS = new Set([
  ...['kubeconfig', 'context', 'namespace', 'operator-namespace', 'data'],
  ...['timeout', 'request-timeout', 'interval', 'load'],
  ...['output', 'format', 'sort', 'limit', 'lines', 'last'],
]);

/** Makes a second, different value of an option that takes one value a usage error. */
export function refuseRepeatedOptions(command: Command): void {
  for (const option of command.options) {
    if (LAST_WINS.has(option.name())) continue;
    let first: string | undefined;
    command.on(`option:${option.name()}`, (text: string | undefined) => {
      first ??= text;
      // The values are not printed, because a URL may contain a password.
      if (text !== first && !collects(command, option))
        command.error(`error: option '${option.flags}' takes one value, but was given several`);
    });
  }
}

/** Its value is a list, or its parser receives the earlier value. */
function collects(command: Command, option: Option): boolean {
  if (Array.isArray(command.getOptionValue(option.attributeName()))) return true;
  return option.argChoices === undefined && (option.parseArg?.length ?? 0) > 1;
}
