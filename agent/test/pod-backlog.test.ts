import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepBacklogAnnotated } from '../src/ha/kube/pod-backlog.ts';
import { SILENT } from './member/fakes/a-member.ts';

test('the pod is annotated when the backlog changes much, and again after a failed request', async () => {
  const looks = [400, 19_000, 19_000, 18_000, 0];
  const end = new AbortController();
  const values = [];
  await keepBacklogAnnotated({
    member: 'demo-1',
    drainMs: () => {
      if (looks.length === 1) end.abort();
      return looks.shift();
    },
    hasDdl: () => false,
    identity: {},
    log: SILENT,
    signal: end.signal,
    patch: async (_identity, { value }) => {
      values.push(value.metadata.annotations['radondb.com/catch-up-seconds']);
      if (values.length === 2) throw new Error('ECONNREFUSED');
    },
  });
  assert.deepEqual(values, [null, '19', '19', null]);
});
