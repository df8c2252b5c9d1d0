import { type BoxClient, type BoxLayout, connectBox } from '@radondb/local-runtime';
import { commandName, NotFoundError } from '@radondb/runtime/command';
import { dataArgument } from './context.ts';

/** Without the folder, the command would start a new cluster in the default one. */
export function upCommandFor(layout: BoxLayout): string {
  return `${commandName()} up${dataArgument(process, layout)}`;
}

/** The running box. @throws NotFoundError that says how to start one. */
export async function requireBox(layout: BoxLayout): Promise<BoxClient> {
  const client = await connectBox(layout);
  if (client !== null) return client;
  throw new NotFoundError(
    `Nothing is running on ${layout.root}: start it with "${upCommandFor(layout)}"`,
  );
}
