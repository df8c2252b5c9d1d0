import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '@radondb/runtime';
import { type CommandSpec, firstLine, runCommand } from '../command.ts';
import { HELP_ARGS, missingPlugins, parsePluginDir } from './plugins.ts';
import { parseMysqldVersion, SUPPORTED_SERIES, whyUnusable } from './version.ts';

/** The version and plugin directory of a mysqld, or a human-readable reason why it is unusable. */
export type Inspection =
  | { readonly ok: true; readonly version: string; readonly pluginDir: string }
  | { readonly ok: false; readonly reason: string };

export type InspectOptions = {
  /** Where the plugins are; when absent the server is asked. */
  readonly pluginDir?: string;
  /** Default: any supported series. */
  readonly series?: string | undefined;
  readonly signal?: AbortSignal | undefined;
};

// A cold cache on a slow disk needs seconds; a hung wrapper script must not hang the search.
const TIMEOUT_MS = 60_000;

/** Runs `mysqld --version` and checks for the required plugins. Throws only when aborted. */
export async function inspectMysqld(
  mysqld: CommandSpec,
  options: InspectOptions = {},
): Promise<Inspection> {
  const output = await outputOf(mysqld, ['--no-defaults', '--version'], options.signal);
  if (typeof output !== 'string') return output;
  const version = parseMysqldVersion(output);
  if (version === null) {
    return unusable(`its --version output is not recognized: ${firstLine(output)}`);
  }
  const objection = whyUnusable(version);
  if (objection !== null) return unusable(objection);
  const accepted = options.series === undefined ? SUPPORTED_SERIES : [options.series];
  if (!accepted.includes(`${version.major}.${version.minor}`))
    return unusable(`it is MySQL ${version.version}, not ${accepted.join(' or ')}`);
  const pluginDir = options.pluginDir ?? (await readPluginDir(mysqld, options.signal));
  if (pluginDir === null) return unusable('it does not report its plugin directory (plugin-dir)');
  const missing = missingPlugins(pluginDir);
  if (missing.length > 0) {
    return unusable(`plugins are missing in ${pluginDir}: ${missing.join(', ')}`);
  }
  return { ok: true, version: version.version, pluginDir };
}

/**
 * The AppArmor profile of a packaged mysqld allows `--version`, but no file in a home directory.
 * Resolves to null if the server can read a file in the folder, or if none can be created there.
 */
export async function whyConfined(
  mysqld: CommandSpec,
  folder: string,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  await using probe = await mkdir(folder, { recursive: true })
    .then(() => mkdtempDisposable(join(folder, '.probe-')))
    .catch(() => null);
  if (probe === null) return null;
  const file = join(probe.path, 'my.cnf');
  await writeFile(file, '', { mode: 0o600 });
  const output = await outputOf(mysqld, [`--defaults-file=${file}`, '--print-defaults'], signal);
  if (typeof output === 'string') return null;
  return `it cannot read an option file in ${folder}, probably because of an AppArmor profile`;
}

/** True when the client program starts and is MySQL's, not MariaDB's program of the same name. */
export async function isMysqlClient(
  client: CommandSpec,
  signal?: AbortSignal | undefined,
): Promise<boolean> {
  const output = await outputOf(client, ['--no-defaults', '--version'], signal);
  const version = typeof output === 'string' ? parseMysqldVersion(output) : null;
  return version !== null && whyUnusable(version) === null;
}

async function readPluginDir(
  mysqld: CommandSpec,
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const output = await outputOf(mysqld, HELP_ARGS, signal);
  return typeof output === 'string' ? parsePluginDir(output) : null;
}

async function outputOf(
  command: CommandSpec,
  args: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string | { readonly ok: false; readonly reason: string }> {
  try {
    const result = await runCommand(command, { args, signal, timeoutMs: TIMEOUT_MS });
    if (result.code === 0) return result.stdout;
    return unusable(`it exits with ${result.code ?? 'a signal'}: ${firstLine(result.stderr)}`);
  } catch (error) {
    signal?.throwIfAborted();
    return unusable(`it does not start: ${messageOf(error)}`);
  }
}

function unusable(reason: string): { readonly ok: false; readonly reason: string } {
  return { ok: false, reason };
}
