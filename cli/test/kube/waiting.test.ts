import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answer, type Asked, fakeApi, refusal } from '../fake-api.ts';
import { runCli } from '../run-cli.ts';

/** Three members. What is asked for has been done after some looks, and each of them but the last finds the API server in trouble. */
function troubled(): (asked: Asked) => Answer | null {
  const troubles = [refusal(503, 'ServiceUnavailable'), refusal(429, 'TooManyRequests'), null];
  let isAsked = false;
  let operations: readonly object[] = [];
  let annotations: Readonly<Record<string, string>> = {};
  let replicas = 3;
  return ({ method, body }) => {
    if (method === 'PATCH') {
      const { metadata, spec } = JSON.parse(body);
      isAsked = true;
      annotations = metadata?.annotations ?? {};
      replicas = spec?.replicas ?? replicas;
      const id = annotations['radondb.com/rebuild']?.split(' ')[0];
      const message = 'has been rebuilt';
      operations = id === undefined ? [] : [{ operation: 'rebuild', id, state: 'Done', message }];
    } else if (isAsked && troubles.length > 0) {
      return troubles.shift() ?? null;
    }
    const fenced = annotations['radondb.com/fenced-members'] ?? '';
    const members = ['demo-0', 'demo-1', 'demo-2'].map((name) => ({
      ...{ name, role: 'replica', state: 'following', why: '', fenced: fenced.includes(name) },
    }));
    const metadata = { name: 'demo', namespace: 'shop', uid: 'u', resourceVersion: '1' };
    const ready = { type: 'Ready', status: 'True', reason: 'R', message: '' };
    const conditions = [{ ...ready, lastTransitionTime: 'x' }];
    const readyMembers = `${replicas}/${replicas}`;
    const status = { primary: 'demo-0', members, operations, conditions, readyMembers };
    return [200, { metadata, spec: { replicas }, status }];
  };
}

for (const [args, done] of [
  [['rebuild', 'demo', 'demo-1'], /has been rebuilt/],
  [['scale', 'demo', '5'], /5 members, all of them ready/],
  [['fence', 'demo', 'demo-2'], /demo-2 is fenced/],
] as const) {
  test(`${args[0]} waits on while the API server is away for a moment, and says so once`, async (t) => {
    const kubeconfig = await fakeApi(t, troubled());
    const { code, out, err } = await runCli([...args, '--kubeconfig', kubeconfig, '-n', 'shop']);
    assert.equal(code, 0, err);
    assert.match(out, done);
    assert.equal(err.split('the API server').length, 2, err);
  });
}

test('an API server that stays away ends the wait when its time is up', async (t) => {
  let isAsked = false;
  const answer = troubled();
  const kubeconfig = await fakeApi(t, (asked) => {
    if (isAsked) return refusal(503, 'ServiceUnavailable', 'it is shut down');
    isAsked = asked.method === 'PATCH';
    return answer(asked);
  });
  const args = ['rebuild', 'demo', 'demo-1', '--timeout', '1s', '--kubeconfig', kubeconfig];
  const { code, err } = await runCli(args);
  assert.equal(code, 1);
  assert.match(err, /it is shut down/);
});

test('a request that nobody takes up can be withdrawn by the line that is shown', async (t) => {
  const metadata = { name: 'demo', namespace: 'shop', uid: 'u', resourceVersion: '1' };
  const kubeconfig = await fakeApi(t, () => [200, { metadata, spec: {}, status: {} }]);
  const args = ['rebuild', 'demo', 'demo-1', '--timeout', '1s', '--kubeconfig', kubeconfig];
  const { err } = await runCli([...args, '-n', 'shop']);
  const withdraw = `kubectl annotate myc demo radondb.com/rebuild- -n shop --kubeconfig ${kubeconfig}`;
  assert.ok(err.includes(withdraw), err);
});

test('a command repeats its first request if the API server throttles it', async (t) => {
  const throttled = [[...refusal(429, 'TooManyRequests'), { 'retry-after': '1' }]];
  const answer = troubled();
  const kubeconfig = await fakeApi(t, (asked) => throttled.shift() ?? answer(asked));
  const { code, out, err } = await runCli(['scale', 'demo', '5', '--kubeconfig', kubeconfig]);
  assert.equal(code, 0, err);
  assert.match(out, /5 members, all of them ready/);
});
