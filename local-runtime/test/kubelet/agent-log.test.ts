import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openAgentLog, rotateAgentLog } from '../../src/kubelet/agent-log.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('the log of a running process is rotated when it exceeds 16 MiB', async (t) => {
  const path = join(temporaryFolder(t), 'agent.log');
  await using log = await openAgentLog(path);
  await log.write('first\n');
  await rotateAgentLog(path);
  assert.equal(existsSync(`${path}.1`), false);
  await log.write(Buffer.alloc(16 * 1024 ** 2, '\n'));
  await rotateAgentLog(path);
  await log.write('after\n');
  assert.equal(readFileSync(`${path}.1`).length, 16 * 1024 ** 2 + 6);
  assert.equal(readFileSync(path, 'utf8'), 'after\n');
});
