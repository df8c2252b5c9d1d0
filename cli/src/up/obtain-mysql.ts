import { createProgressPrinter } from '@radondb/binaries';
import { findTools, openDataFolder } from '@radondb/local-runtime';
import { type Context, type DataOption, layoutOf } from '../context.ts';

/** Downloads a missing MySQL, so that the sample can take the series that was available. */
export async function obtainMysql(
  context: Context,
  options: DataOption & { readonly kube?: boolean },
): Promise<void> {
  const { env, terminal } = context;
  // A wrong data folder is reported before the download.
  await openDataFolder(layoutOf(context, options).root);
  using printer = createProgressPrinter({ isTTY: terminal.isTty, write: (it) => terminal.out(it) });
  // The download itself handles Ctrl-C.
  const { signal } = new AbortController();
  await findTools({ env, kube: options.kube === true, signal, onProgress: printer.onProgress });
}
