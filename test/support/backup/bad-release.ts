/** Simulates a release that writes wrong values in many small transactions. */
import { connectMysql } from '../cluster/profile.ts';

const CLIENTS = 16;

/** Each statement commits by itself. @returns the options of `radondb undo` for the period */
export async function runRelease(
  login: Parameters<typeof connectMysql>[0],
  count: number,
  statementsOf: (n: number) => readonly string[],
): Promise<string[]> {
  const since = new Date().toISOString();
  let next = 0;
  const work = async (): Promise<void> => {
    const client = await connectMysql(login);
    try {
      while (next < count)
        for (const statement of statementsOf(next++)) await client.query(statement);
    } finally {
      client.destroy();
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, work));
  return ['--since', since, '--until', new Date(Date.now() + 1).toISOString()];
}
