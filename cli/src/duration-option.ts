import { parseDurationMs } from '@radondb/api';
import { InvalidArgumentError, Option } from 'commander';

/** `300s`, `5m`, `1m30s` → milliseconds, as an option's value. */
export function parseDurationOption(text: string): number {
  try {
    return parseDurationMs(text);
  } catch {
    throw new InvalidArgumentError('It must be a duration such as 300s or 5m.');
  }
}

/** An option that takes a duration; its help names the default as a person would write it. */
export function durationOption(flags: string, description: string, defaultMs: number): Option {
  return new Option(flags, description)
    .argParser(parseDurationOption)
    .default(defaultMs, `${defaultMs / 1_000}s`);
}

/** `--timeout` of a command that only waits for the controller. */
export function timeoutOption(defaultMs: number, what = 'operation'): Option {
  const help = `how long to wait; the ${what} continues after the timeout`;
  return durationOption('--timeout <duration>', help, defaultMs);
}
