import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PodPatch } from '../src/ha/kube/patch-pod.ts';
import { keepSilentPodsOut, notReady } from '../src/ha/kube/silent-pods.ts';
import { eventually, SILENT } from './member/fakes/a-member.ts';

const IDENTITY = {
  namespace: 'shop',
  apiServer: { host: '127.0.0.1', port: 1 },
  serviceAccountFolder: '/nowhere',
};

test('the patch sets the Ready condition as Kubernetes does for a lost node', () => {
  const { pod, of, value } = notReady('demo-1', '2026-12-17T18:00:00Z');
  assert.deepEqual([pod, of], ['demo-1', 'status']);
  assert.deepEqual(Object.keys((value as { status: object }).status), ['conditions']);
});

test('a member that is silent in only one check stays ready', async () => {
  const looks = [['demo-1'], [], ['demo-1'], []];
  const end = new AbortController();
  const patched: string[] = [];
  await keepSilentPodsOut({
    silent: () => {
      const next = looks.shift();
      if (next === undefined) end.abort();
      return next ?? [];
    },
    ...{ identity: IDENTITY, log: SILENT, signal: end.signal },
    patch: async (_identity: unknown, { pod }: PodPatch) => void patched.push(pod),
  });
  assert.deepEqual(patched, []);
});

test('a silent member is marked once per outage, and a failed request is retried', async () => {
  let silent: readonly string[] = [];
  let isAway = true;
  const patched: string[] = [];
  const end = new AbortController();
  const running = keepSilentPodsOut({
    silent: () => silent,
    identity: IDENTITY,
    log: SILENT,
    signal: end.signal,
    patch: async (_identity: unknown, { pod }: PodPatch) => {
      patched.push(pod);
      if (isAway) throw new Error('ECONNREFUSED');
    },
  });
  silent = ['demo-1'];
  await eventually('tried again', () => patched.length === 2);
  isAway = false;
  await eventually('done', () => patched.length === 3);
  silent = ['demo-1', 'demo-2'];
  await eventually('the other one', () => patched.includes('demo-2'));
  silent = [];
  await eventually('heard', () => patched.length === 4);
  end.abort();
  await running;
  assert.deepEqual(patched, ['demo-1', 'demo-1', 'demo-1', 'demo-2']);
});
