/** Follows the advice of refusals whose outcome does not depend on MySQL. */
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { restoreCommand } from '@radondb/api';
import { firstCommand, paste } from '../../test/support/cluster/printed-command.ts';
import { fakeApi, refusal } from './fake-api.ts';
import { runCli } from './run-cli.ts';

const store = { s3: { bucket: 'backups', endpoint: 'http://127.0.0.1:1' } };
const READY = [
  { type: 'Ready', status: 'True', message: 'Done.' },
  { type: 'Reconciling', status: 'False' },
];
const RESTORED = { conditions: READY, restore: { phase: 'Restored', message: 'Restored.' } };
const object = (kind: string, name: string, spec = {}, status = {}) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name, namespace: 'shop', uid: name, resourceVersion: '1' },
  spec,
  status,
});
const KEY = object('Secret', 'key');
const OF_DEMO = { clusterRef: { name: 'demo' } };
const stored = (more = {}) =>
  object('Backup', 'nightly', OF_DEMO, { id: 'b1', store, mysqlVersion: '9.7.4', ...more });

/** The namespace `shop`, behind a kubeconfig whose name needs quoting. New objects get `statusOf`. */
async function shop(t: TestContext, objects, statusOf = (_): object => RESTORED) {
  const writes = [];
  const file = await fakeApi(t, ({ method, url, body }) => {
    const [, plural, name] = /namespaces\/shop\/(\w+)\/?(.*)/.exec(url.pathname) ?? [];
    if (method !== 'GET') writes.push(JSON.parse(body));
    if (method === 'POST') {
      const { kind, metadata, spec } = writes.at(-1);
      objects.push(object(kind, metadata.name, spec, statusOf(spec)));
      return [201, objects.at(-1)];
    }
    const items = objects.filter((it) => `${it.kind.toLowerCase()}s` === plural);
    if (!name) return [200, { metadata: { resourceVersion: '1' }, items }];
    const found = items.find((it) => it.metadata.name === name);
    return found ? [200, found] : refusal(404, 'NotFound');
  });
  const kubeconfig = join(dirname(file), "Ann's $& config");
  renameSync(file, kubeconfig);
  const restore = async (code: number, line: string): Promise<string> => {
    const place = ['-n', 'shop', '--kubeconfig', kubeconfig];
    const ended = await runCli(['restore', 'demo', ...line.split(' '), ...place]);
    assert.equal(ended.code, code, ended.err);
    return ended.err;
  };
  const follow = async (text: string): Promise<string> => {
    const { code, out, err } = await paste(firstCommand(text), dirname(file));
    assert.equal(code, 0, `${text}\n${err}`);
    return out;
  };
  return { restore, follow, writes };
}

const optionIn = (text: string): string => /Pass (--[\w-]+)/.exec(text)?.[1] ?? assert.fail(text);

test('an unknown Backup leads to the list of this namespace', async (t) => {
  const { restore, follow } = await shop(t, [stored()]);
  assert.match(await follow(await restore(4, '--into copy --backup nighty')), /nightly/);
});

test('a forked history is restored from this Kubernetes cluster, with the key that was given', async (t) => {
  const conditions = [{ type: 'Archiving', status: 'False', reason: 'ForeignHistory' }];
  const demo = object(
    'MysqlCluster',
    'demo',
    { backup: { store } },
    { epoch: 1, clusterId: 'abcd', conditions },
  );
  const { restore, follow, writes } = await shop(t, [demo, KEY]);
  await follow(await restore(1, '--in-place --yes --identity-secret key'));
  assert.deepEqual(
    writes.map(({ kind, spec }) => [kind, spec.bootstrap.restore.from]),
    [['MysqlCluster', { cluster: { name: 'demo' }, timeline: 'abcd', identitySecret: 'key' }]],
  );
});

for (const mode of ['--into copy', '--in-place --yes'])
  test(`a command in the status of a failed ${mode} works from here`, async (t) => {
    const command = restoreCommand({ namespace: 'shop', name: 'demo', clusterId: 'abcd' }, 1);
    const message = `For the first history, run "${command}"`;
    const conditions = [
      { type: 'Stalled', status: 'True', message },
      { type: 'Ready', status: 'False', message },
      { type: 'Reconciling', status: 'False' },
    ];
    const demo = object('MysqlCluster', 'demo', { backup: { store } }, { clusterId: 'abcd' });
    const { restore, follow, writes } = await shop(t, [demo, KEY], ({ bootstrap }) =>
      bootstrap?.restore.from.timeline ? RESTORED : { conditions },
    );
    assert.match(
      await follow(await restore(1, `${mode} --identity-secret key`)),
      /demo-abcd-h1: Restored/,
    );
    assert.equal(writes.at(-1).spec.bootstrap.restore.from.identitySecret, 'key');
  });

test('the options that an encrypted backup asks for give a copy that uploads no plain text', async (t) => {
  const { restore, writes } = await shop(t, [stored({ encrypted: true }), KEY]);
  const withKey = `--into copy ${optionIn(await restore(1, '--into copy'))} key`;
  const complete = `${withKey} ${optionIn(await restore(1, withKey))}`;
  assert.equal(writes.length, 0);
  await restore(0, complete);
  const [{ spec }] = writes;
  assert.deepEqual([spec.backup, spec.bootstrap.restore.from.identitySecret], [undefined, 'key']);
});

test('--delete-undo-copy changes nothing until it is confirmed as it says', async (t) => {
  const { restore, writes } = await shop(t, [
    object('Restore', 'r', OF_DEMO, { conditions: READY }),
  ]);
  const option = optionIn(await restore(2, '--delete-undo-copy'));
  assert.equal(writes.length, 0);
  await restore(0, `--delete-undo-copy ${option}`);
  assert.deepEqual(writes, [{ spec: { outcome: 'Confirm' } }]);
});
