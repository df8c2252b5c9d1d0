import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JOBS, PODS } from '@radondb/kube/resources';
import { pino } from 'pino';
import { eventually } from '../../../test/support/wait.ts';
import { PodAddresses } from '../../src/pods/addresses.ts';
import { runNode } from '../../src/pods/run-node.ts';
import { anApi } from '../api-server/an-api.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const GRACE = { replica: 1_000, primary: 1_000 };

async function aNode(t) {
  const { client } = await anApi(t);
  const folder = temporaryFolder(t);
  const addresses = await PodAddresses.open(join(folder, 'addresses.json'));
  const pod = ({ metadata }) => join(folder, metadata.name, metadata.uid);
  const start = () => {
    const node = runNode({
      client,
      addresses,
      logger: pino({ level: 'silent' }),
      folders: { pod, log: (it) => join(pod(it), 'log'), fatalFile: () => '' },
      imageRoot: () => '/',
      extraEnv: () => Promise.resolve({}),
      setpriv: null,
    });
    t.after(() => node.kill());
    return node;
  };
  const call = { signal: t.signal };
  const list = async (resource) => (await client.list(resource, {}, call)).items;
  const create = async (script, spec = {}) => {
    const container = {
      name: 'main',
      image: 'none',
      command: ['/bin/sh', '-c', script, 'sh', '/tmp/message'],
      terminationMessagePath: '/tmp/message',
      volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
    };
    const template = {
      spec: { containers: [container], volumes: [{ name: 'tmp', emptyDir: {} }] },
    };
    const metadata = { namespace: 'default', name: 'job' };
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template, ...spec } };
    await client.create(JOBS, job, call);
  };
  const ends = (type) =>
    eventually(type, async () => (await list(JOBS))[0].status?.conditions?.[0].type === type);
  const runs = () =>
    eventually('a pod', async () => (await list(PODS))[0]?.status.phase === 'Running');
  return { client, call, addresses, start, list, create, ends, runs };
}

describe('a Job on this machine', () => {
  for (const [exitCode, type] of [
    [0, 'Complete'],
    [3, 'Failed'],
  ]) {
    it(`is ${type} after exit code ${exitCode}, with its termination message`, async (t) => {
      const { start, list, create, ends } = await aNode(t);
      start();
      await create(`printf result >> "$1"; exit ${exitCode}`);
      await ends(type);
      const { terminated } = (await list(PODS))[0].status.containerStatuses[0].state;
      assert.deepEqual([terminated.exitCode, terminated.message], [exitCode, 'result']);
    });
  }

  it('stays ended when the status write of its start is slow', async (t) => {
    const { client, start, list, create, ends } = await aNode(t);
    const patch = client.patch.bind(client);
    const slow = [];
    client.patch = (...args) => {
      if (args[2].value.status?.phase !== 'Running') return patch(...args);
      slow.push(sleep(500).then(() => patch(...args)));
      return slow.at(-1);
    };
    start();
    await create('sleep 0.1');
    await ends('Complete');
    await Promise.all(slow);
    assert.equal((await list(PODS))[0].status.phase, 'Succeeded');
  });

  it('fails when its pod is deleted', async (t) => {
    const { client, call, start, list, create, ends, runs } = await aNode(t);
    start();
    await create('exec sleep 1000');
    await runs();
    await client.delete(PODS, (await list(PODS))[0].metadata, call);
    await ends('Failed');
  });

  it('starts another pod within its backoffLimit, also after the machine was stopped', async (t) => {
    const { start, create, ends } = await aNode(t);
    const file = join(temporaryFolder(t), 'runs');
    writeFileSync(file, '');
    const node = start();
    const script = `echo run >> ${file}; case $(wc -l < ${file}) in 1) exit 1;; 2) exec sleep 1000;; esac`;
    await create(script, { backoffLimit: 2 });
    await eventually('the second run', () => readFileSync(file, 'utf8') === 'run\nrun\n');
    await node.stop(GRACE);
    const restarted = start();
    await ends('Complete');
    await restarted.stop(GRACE);
    assert.equal(readFileSync(file, 'utf8'), 'run\nrun\nrun\n');
  });

  it('fails and does not run again after the machine was stopped', async (t) => {
    const { start, list, create, ends, runs } = await aNode(t);
    const file = join(temporaryFolder(t), 'runs');
    writeFileSync(file, '');
    const node = start();
    await create(`echo run >> ${file}; exec sleep 1000`);
    await runs();
    await eventually('the first run', () => readFileSync(file, 'utf8') !== '');
    await node.stop(GRACE);
    const restarted = start();
    await ends('Failed');
    await restarted.stop(GRACE);
    assert.equal(readFileSync(file, 'utf8'), 'run\n');
    const phases = (await list(PODS)).map(({ status }) => status.phase);
    assert.deepEqual(phases, ['Failed']);
  });

  it('expires with its pod, whose address becomes free', async (t) => {
    const { addresses, start, list, create } = await aNode(t);
    start();
    await create('true', { ttlSecondsAfterFinished: 0 });
    await eventually(
      'both are gone',
      async () => (await list(JOBS)).length + (await list(PODS)).length === 0,
    );
    await eventually('the address', () => {
      addresses.release('default/next');
      return addresses.of('default/next') === addresses.first;
    });
  });
});
