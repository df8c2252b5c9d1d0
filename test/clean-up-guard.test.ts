import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually } from './support/wait.ts';

test('the logs of a killed test outlive the folder of its cluster', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'radondb-guard-'));
  t.after(() => rmSync(root, { recursive: true }));
  const folder = join(root, 'cluster');
  mkdirSync(folder);
  writeFileSync(join(folder, 'agent.log'), 'the cause');
  const killed = `const { CleanUpGuard } = await import(process.argv[1]);
    new CleanUpGuard(process.argv[2], ['true'], process.env);
    process.kill(process.pid, 'SIGKILL');`;
  const guard = import.meta.resolve('./support/machine/clean-up-guard.ts');
  const env = { ...process.env, RADONDB_KEEP_LOGS: join(root, 'kept') };
  spawnSync(process.execPath, ['-e', killed, guard, folder], { env });
  await eventually('the folder is removed', () => !existsSync(folder));
  assert.equal(readFileSync(join(root, 'kept/cluster/agent.log'), 'utf8'), 'the cause');
});
