import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Semi-synchronous replication (no acknowledged write lost) and clone (a new replica's data). */
export const NEEDED_PLUGINS = [
  'semisync_source.so',
  'semisync_replica.so',
  'mysql_clone.so',
] as const;

/** The needed plugins that are not in the folder, in a fixed order. */
export function missingPlugins(pluginDir: string): string[] {
  return NEEDED_PLUGINS.filter((name) => !existsSync(join(pluginDir, name)));
}

const AS_ROOT = process.getuid?.() === 0 ? ['--user=root'] : [];
/** The help text of mysqld has both the version and the plugin directory. */
export const HELP_ARGS = ['--no-defaults', ...AS_ROOT, '--verbose', '--help'];

export function parsePluginDir(help: string): string | null {
  return /^plugin-dir\s+(\S.*?)\/?\s*$/m.exec(help)?.[1] ?? null;
}
