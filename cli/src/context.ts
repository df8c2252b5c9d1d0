import { type DataFolderLayout, dataFolderLayout, defaultDataFolder } from '@radondb/local-runtime';
import { quote } from '@radondb/runtime/command';
import type { Terminal } from './terminal.ts';

export { quote };

/** What every command is given. */
export interface Context {
  readonly env: NodeJS.ProcessEnv;
  readonly terminal: Terminal;
  /** Started as `kubectl radondb`: it is about a Kubernetes cluster, never about this machine. */
  readonly isPlugin?: boolean;
}

/** `--data`, as every command has it. */
export interface DataOption {
  readonly data?: string;
}

/** The data folder that is meant: `--data`, RADONDB_DATA, or the default. */
export function layoutOf(context: Context, options: DataOption): DataFolderLayout {
  const { env } = context;
  return dataFolderLayout(options.data || env['RADONDB_DATA'] || defaultDataFolder(env));
}

/**
 * What a line that is pasted into another terminal needs to find the same data folder: nothing for
 * the default one. RADONDB_DATA may not be set there.
 */
export function dataArgument(context: Pick<Context, 'env'>, layout: DataFolderLayout): string {
  if (layout.root === dataFolderLayout(defaultDataFolder(context.env)).root) return '';
  return ` --data ${quote(layout.root)}`;
}
