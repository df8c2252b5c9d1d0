/** Samples a server over a client's connection. */
import { type Sample, sampleOf } from '@radondb/agent-client/activity';
import { type Query, readActivity } from '@radondb/mysql/activity';

/** Only an agent can read who is behind the user names. */
export type People = (users: readonly string[]) => Promise<string[][]>;

export async function takeSample(query: Query, people: People = async () => []): Promise<Sample> {
  const read = await readActivity(query);
  const atMs = performance.now();
  const users = read.sessions.map(([, , user = '']) => user);
  return { ...sampleOf({ ...read, people: await people(users) }), atMs };
}
