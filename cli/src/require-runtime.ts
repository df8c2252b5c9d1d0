import { connectRuntime, type DataFolderLayout, type RuntimeClient } from '@radondb/local-runtime';
import { commandName, NotFoundError } from '@radondb/runtime/command';
import { dataArgument } from './context.ts';

/** Without the folder, the command would start a new cluster in the default one. */
export function upCommandFor(layout: DataFolderLayout): string {
  return `${commandName()} up${dataArgument(process, layout)}`;
}

/** The running local runtime. @throws NotFoundError that says how to start one. */
export async function requireRuntime(layout: DataFolderLayout): Promise<RuntimeClient> {
  const client = await connectRuntime(layout);
  if (client !== null) return client;
  throw new NotFoundError(
    `Nothing is running on ${layout.root}: start it with "${upCommandFor(layout)}"`,
  );
}
