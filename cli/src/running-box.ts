import { type BoxClient, type BoxLayout, connectBox } from '@radondb/box';
import { commandName, NotFoundError } from '@radondb/runtime/command';

/** The running box. @throws NotFoundError that says how to start one. */
export async function requireBox(layout: BoxLayout): Promise<BoxClient> {
  const client = await connectBox(layout);
  if (client !== null) return client;
  throw new NotFoundError(
    `Nothing is running on ${layout.root}: start it with "${commandName()} up"`,
  );
}
