/** Builds the file system of a member's container, and runs cgroup-v2-guest.ts on it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { AGENT_PROGRAMS } from '@radondb/binaries/bundle';
import { bundleTo } from '../../support/install/bundle-to.ts';
import { runInGuest, withoutGuest } from '../../support/machine/guest-kernel.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { makeCertificates } from '../../support/mysql/mysqld-sandbox.ts';

const run = promisify(execFile);
const { installation, skip } = await serverOfSeries('9.7');

test('a member runs with cgroup v2', {
  skip: skip || withoutGuest || (installation.root === null && 'needs an unpacked MySQL'),
  timeout: 1_700_000,
}, async (t) => {
  const work = await mkdtemp(join(tmpdir(), 'radondb-guest-'));
  t.after(() => rm(work, { recursive: true, force: true }));
  const root = join(work, 'root');
  await run('cp', ['-a', `${installation.root}/.`, root]);
  await makeCertificates(join(root, 'radondb'));
  for (const { source, file, provides } of AGENT_PROGRAMS)
    if (provides === undefined) await bundleTo(source, join(root, 'radondb', file));
  // That of BusyBox cannot create a cgroup namespace.
  await run('cp', ['/usr/bin/unshare', join(root, 'radondb')]);
  const lines: string[] = [];
  await runInGuest({
    ...{ root, work, signal: t.signal },
    program: 'test/long/limits/cgroup-v2-guest.ts',
    onLine(line) {
      lines.push(line);
      process.stdout.write(`guest: ${line}\n`);
    },
  });
  const totals = lines.filter((it) => /^ℹ (pass|fail|cancelled) /.test(it));
  assert.deepEqual(totals, ['ℹ pass 8', 'ℹ fail 0', 'ℹ cancelled 0'], lines.join('\n'));
});
