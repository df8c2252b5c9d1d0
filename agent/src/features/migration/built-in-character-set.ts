/** The default of character_set_server is chosen when MySQL is compiled, and some builds change it. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { AgentConfig } from '../../config/agent-config.ts';

const OFFICIAL = 'utf8mb4';
const DEADLINE_MS = 30_000;

let known: Promise<string> | undefined;

/** It needs no running server. A mysqld that cannot be run is reported when it is started. */
export function builtInCharacterSet(config: AgentConfig): Promise<string> {
  known ??= ask(config).catch(() => OFFICIAL);
  return known;
}

async function ask({ mysqld: { command } }: AgentConfig): Promise<string> {
  const args = [...command.args, '--no-defaults', '--verbose', '--help'];
  const { stdout } = await promisify(execFile)(command.file, args, { timeout: DEADLINE_MS });
  return /^character-set-server +(\w+)$/mu.exec(stdout)?.[1] ?? OFFICIAL;
}
