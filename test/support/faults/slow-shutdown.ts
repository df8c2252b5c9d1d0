import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { mysqldLayout, SOCKET_FILE } from '../../../agent/src/ha/mysqld/layout.ts';
import { eventually } from '../wait.ts';

/** Waits until a member's mysqld begins to shut down, and then freezes it for a time. */
export async function holdShutdown(
  { dataDir, mysqldPid }: { readonly dataDir: string; readonly mysqldPid: number },
  forMs: number,
): Promise<'survived' | 'killed'> {
  const socket = join(mysqldLayout(dataDir).data, SOCKET_FILE);
  await eventually('the shutdown', () => !existsSync(socket), { everyMs: 5, withinMs: 600_000 });
  process.kill(mysqldPid, 'SIGSTOP');
  for (const untilMs = performance.now() + forMs; performance.now() < untilMs; await sleep(20))
    if (!existsSync(`/proc/${mysqldPid}`)) return 'killed';
  process.kill(mysqldPid, 'SIGCONT');
  return 'survived';
}
