import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { PodRunner } from '../../src/pods/pod-runner.ts';

it('keeps the transition times of a pod when the watch delivers an older version', (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const pod = {
    metadata: { name: 'demo-0', uid: 'u' },
    spec: { containers: [{ name: 'mysql', image: 'm' }] },
    status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: 'earlier' }] },
  };
  const runner = new PodRunner(pod, { podIp: '127.0.0.2' });
  const written = runner.status();
  t.mock.timers.tick(1_000);
  runner.update(pod);
  assert.deepEqual(runner.status(), written);
});

it('gives a starting pod a Secret that has changed since its volumes were prepared', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'pod-runner-'));
  t.after(() => rm(folder, { recursive: true, force: true }));
  let certificate = 'expired';
  const pod = {
    metadata: { name: 'demo-0', namespace: 'default', uid: 'u' },
    spec: { containers: [], volumes: [{ name: 'tls', secret: { secretName: 'demo-tls' } }] },
  };
  const started = Promise.withResolvers();
  const runner = new PodRunner(pod, {
    client: { get: async () => ({ data: { 'tls.crt': btoa(certificate) } }) },
    folders: { podFolder: folder },
    extraEnv: async () => {
      certificate = 'renewed';
      await runner.refresh();
      return {};
    },
    onChange: started.resolve,
  });
  runner.start();
  await started.promise;
  assert.equal(await readFile(join(folder, 'tls/tls.crt'), 'utf8'), 'renewed');
  await runner.stop(0, 'SIGTERM');
});
