import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mergeKubeconfigs } from '../src/client/kubeconfig-files.ts';

const merge = (...texts: readonly string[]): Record<string, unknown> =>
  JSON.parse(mergeKubeconfigs(texts.map((text, n) => ({ name: `${n}`, folder: `/f${n}`, text }))));

describe('several kubeconfigs', () => {
  it('are merged, and the first definition of a name wins', () => {
    const { users } = merge(
      'users: [{name: red, user: {token: mine}}]',
      'users: [{name: red, user: {token: other, username: u}}, {name: blue, user: {}}]',
    );
    assert.deepEqual(users, [
      { name: 'red', user: { token: 'mine' } },
      { name: 'blue', user: {} },
    ]);
  });

  it('have the current context of the first that names one', () => {
    const none = 'current-context: ""';
    assert.equal(
      merge('', none, 'current-context: a', 'current-context: b')['current-context'],
      'a',
    );
  });

  it('resolve relative paths against their own folders', () => {
    const { clusters, users } = merge(
      '',
      `
clusters: [{name: c, cluster: {server: https://x, certificate-authority: ca.crt}}]
users:
  - {name: a, user: {client-certificate: /etc/a.crt, client-key: a.key}}
  - {name: b, user: {exec: {command: ./bin/login}}}
  - {name: c, user: {exec: {command: aws}}}`,
    );
    const cluster = { server: 'https://x', 'certificate-authority': '/f1/ca.crt' };
    assert.deepEqual(clusters, [{ name: 'c', cluster }]);
    const text = JSON.stringify(users);
    for (const path of ['/etc/a.crt', '/f1/a.key', '/f1/bin/login', 'aws'])
      assert.ok(text.includes(`"${path}"`), path);
  });
});
