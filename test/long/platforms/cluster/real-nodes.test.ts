import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withoutMinio } from '../../../support/backup/minio.ts';
import { skip } from '../../../support/cluster/pods-run.ts';

for (const [name, program, env] of [
  ['a member stops writes before the kubelet would evict it', 'node-disk.ts'],
  ['autoUpdate installs a patch under writes, and can be reverted', 'patch-update.ts'],
  ['the status explains a dead node and unfinished deletions', 'unfinished-deletions.ts'],
  ['the production sample works with IPv6 only', 'ipv6.ts', { RADONDB_NODES_IPV6: '1' }],
])
  test(name, { skip: skip || withoutMinio }, async (t) => {
    const args = [
      '--conditions=@radondb/source',
      join(import.meta.dirname, '../../../e2e', program),
    ];
    const ran = promisify(execFile)(process.execPath, args, { env: { ...process.env, ...env } });
    t.diagnostic((await ran.catch(({ stdout, stderr }) => assert.fail(stdout + stderr))).stdout);
  });
