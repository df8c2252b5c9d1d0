import { logSize, readLogTail, spawnMysqld } from '@radondb/mysql/server';
import type { AgentConfig } from '../../../config/agent-config.ts';
import { mysqldLayout } from '../layout.ts';
import { startArgs } from './server-args.ts';

const DEADLINE_MS = 30_000;

/**
 * Runs `mysqld --validate-config` on the member's my.cnf. It opens neither the data nor a port.
 * @returns MySQL's error lines; null when it has no objection or could not be asked
 */
export async function validateConfig(config: AgentConfig): Promise<string | null> {
  const { data, log } = mysqldLayout(config.directory);
  const from = await logSize(log);
  const args = [...startArgs(config, data, 'closed'), '--validate-config'];
  // The start that follows reports a mysqld that cannot be run.
  const child = await spawnMysqld(config, args, log).catch(() => null);
  if (child === null) return null;
  const timer = setTimeout(() => child.signal('SIGKILL'), DEADLINE_MS);
  const { code } = await child.exited;
  clearTimeout(timer);
  if (code === 0 || code === null) return null;
  return (await readLogTail(log, from)).lines.join('\n');
}
