import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { aFolder } from '../../lib/backup/test/backups/chunks.ts';
import { startWorker } from '../src/workers/start-worker.ts';

const { signal } = new AbortController();

test('a worker returns its result, and a Job reports a bad request as permanent', async (t) => {
  const file = join(await aFolder(t), 'result');
  Object.assign(process.env, { RADONDB_RESULT_FILE: file, RADONDB_JOB: '{"store":{}}' });
  assert.equal(await startWorker('backup-job', null, { signal }).done, 78);
  const { failure } = JSON.parse(await readFile(file, 'utf8'));
  assert.equal(failure.reason, 'InvalidRequest');
  assert.match(failure.message, /timeline/);
});

test('a Job that was copied to another namespace does not open the store', async (t) => {
  const file = join(await aFolder(t), 'result');
  const timeline = { namespace: 'shop', name: 'demo', clusterId: 'c' };
  const job = JSON.stringify({ store: {}, timeline, task: { kind: 'find', uid: 'u' } });
  Object.assign(process.env, {
    RADONDB_RESULT_FILE: file,
    RADONDB_JOB: job,
    RADONDB_NAMESPACE: 'staging',
  });
  assert.equal(await startWorker('backup-job', null, { signal }).done, 78);
  assert.match(await readFile(file, 'utf8'), /copied from the namespace shop/);
});

test('a worker that dies is reported with its last output', async () => {
  const { done } = startWorker('absent', null, { signal });
  await assert.rejects(done, { code: 'WORKER_DIED', message: /exit code 64.*usage/ });
});

test('an aborted worker is gone when its promise rejects', async () => {
  const stop = new AbortController();
  const { pid, done } = startWorker('backup-job', null, { signal: stop.signal });
  stop.abort(new Error('enough'));
  await assert.rejects(done, /enough/);
  assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
});

test('a worker has a lower priority than its agent', async () => {
  const { pid, done } = startWorker('absent', null, { signal });
  const niceness = getPriority(pid);
  await assert.rejects(done, /absent/);
  assert.equal(niceness, Math.max(10, getPriority()));
});

test('a worker that outgrows its share of the memory limit ends, and says why', async (t) => {
  t.mock.method(process, 'constrainedMemory', () => 512 * 2 ** 20);
  const input = Array.from({ length: 1_200 }, (_, index) => String(index).padEnd(100_000, 'x'));
  await assert.rejects(startWorker('query-logs', input, { signal }).done, {
    code: 'WORKER_DIED',
    message: /reached its heap limit of 96 MiB/,
  });
});
