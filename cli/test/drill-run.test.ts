/** The whole command, against an API server without controllers. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fakeApi, refusal } from './fake-api.ts';
import { runCli } from './run-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

const backup = { store: { s3: { bucket: 'backups', prefix: 'prod' } } };
const object = (kind, name, fields = {}, labels = {}) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name, namespace: 'default', uid: name, resourceVersion: '1', labels },
  ...fields,
});

/** By default, a cluster disappears as soon as it is created. */
async function drill(t, objects, { spec = {}, flags = [], onCreate = (_) => {} } = {}) {
  const writes: string[] = [];
  const pods = [];
  const kubeconfig = await fakeApi(t, ({ method, url, body }) => {
    const [, plural, name] = /namespaces\/default\/(\w+)\/?(.*)/.exec(url.pathname) ?? [];
    if (!plural) return [201, object('Review', 'r', { status: { allowed: true } })];
    if (method !== 'GET') writes.push(`${method} ${plural}`);
    if (method === 'POST') {
      if (plural === 'pods') pods.push(JSON.parse(body));
      if (plural === 'pods') return refusal(403, 'Forbidden');
      const { kind, metadata, spec } = JSON.parse(body);
      const created = object(kind, metadata.name, { spec }, metadata.labels);
      Object.assign(created.metadata, { annotations: metadata.annotations });
      onCreate(created);
      return [201, created];
    }
    const items = objects.filter((it) => `${it.kind.toLowerCase()}s` === plural);
    if (!name) return [200, { metadata: { resourceVersion: '1' }, items }];
    const found = items.find((it) => it.metadata.name === name);
    if (found && method === 'DELETE') objects.splice(objects.indexOf(found), 1);
    return found ? [200, found] : refusal(404, 'NotFound');
  });
  const file = join(temporaryFolder(t), 'shop.json');
  writeFileSync(file, JSON.stringify(object('MysqlCluster', 'shop', { spec })));
  const args = ['drill', '-f', file, '--kubeconfig', kubeconfig, '--timeout', '20s', ...flags];
  return { ...(await runCli(args)), writes, pods };
}

test('a selector that matches a scratch pod stops the drill before it creates anything', async (t) => {
  const selecting = (matchLabels, more = {}) => {
    const terms = [{ labelSelector: { matchLabels }, ...more }];
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: terms };
    return [
      object('Pod', 'mine', { spec: { affinity: { podAntiAffinity } } }),
      object('Service', 'mine', { spec: { selector: matchLabels } }),
      object('PodDisruptionBudget', 'mine', { spec: { selector: { matchLabels } } }),
    ];
  };
  const spec = { routing: { proxy: { enabled: true } } };
  const primary = { 'app.kubernetes.io/name': 'mysql', 'radondb.com/role': 'primary' };
  const proxy = { 'app.kubernetes.io/name': 'mysql-proxy' };
  for (const it of [...selecting(primary), ...selecting(proxy), selecting({})[2]]) {
    const { code, err, writes } = await drill(t, [it], { spec });
    assert.deepEqual([code, writes], [1, []]);
    assert.match(err, RegExp(`${it.kind} mine would select .* another namespace`));
  }
  const harmless = [
    ...selecting({ ...primary, 'radondb.com/cluster': 'shop' }),
    ...selecting({ ...proxy, 'radondb.com/proxy-of': 'shop' }),
    selecting(primary, { namespaces: ['other'] })[0],
    selecting({})[1],
    object('PodDisruptionBudget', 'none', { spec: {} }),
  ];
  assert.deepEqual((await drill(t, harmless, { spec })).writes, ['POST mysqlclusters']);
});

test('a quota with too little room stops the drill before it creates anything', async (t) => {
  const mysql = { resources: { requests: { cpu: 1 }, limits: { memory: '4Gi' } } };
  const spec = { mysql, backup, storage: { size: '50Gi' }, routing: { proxy: { enabled: true } } };
  for (const [key, used, tooLittle, enough] of [
    ['requests.storage', '150Gi', '250Gi', '350Gi'],
    ['requests.cpu', '3', '7', '7300m'],
    ['memory', '12Gi', '28Gi', '29Gi'],
    ['limits.memory', '12Gi', '28Gi', '29Gi'],
    ['pods', '5', '11', '12'],
  ]) {
    const within = (hard, scope = {}) => {
      const status = { hard: { [key]: hard }, used: { [key]: used } };
      return drill(t, [object('ResourceQuota', 'team', { spec: scope, status })], { spec });
    };
    const { code, err, writes } = await within(tooLittle);
    assert.deepEqual([code, writes], [1, []]);
    assert.match(err, RegExp(`ResourceQuota team .*${key}`));
    assert.equal((await within(enough)).writes.length, 1);
    assert.equal((await within(tooLittle, { scopes: ['BestEffort'] })).writes.length, 1);
  }
});

test('the first new "exceeded quota" about the drill ends it', async (t) => {
  const event = (id, name) =>
    object('Event', id, { regarding: { name }, note: `exceeded quota: ${id}` });
  const objects = [event('earlier', 'shop-drill')];
  const onCreate = (it) => objects.push(it, event('other', 'web'), event('team', 'shop-drill'));
  const { code, out } = await drill(t, objects, { onCreate });
  assert.equal(code, 1);
  assert.match(out, /create +failed.*exceeded quota: team/);
  assert.match(out, /cleanup +passed.*Removed shop-drill/);
});

test('a Backup whose claim exceeds a quota ends the drill', async (t) => {
  const objects = [];
  const status = { progress: { message: 'exceeded quota: team' } };
  const onCreate = (it) => objects.push(it, object('Backup', 'b', { status }));
  assert.match((await drill(t, objects, { onCreate })).out, /failed.*exceeded quota: team/);
});

test('after the cluster is deleted by hand, its Backup is removed and its folder is named', async (t) => {
  const of = (name) => ({ spec: { clusterRef: { name } } });
  const labels = { 'radondb.com/drill': 'abc' };
  const kept = [object('Backup', 'a', of('shop-drill')), object('Backup', 'b', of('x'), labels)];
  const objects = [...kept, object('Backup', 'c', of('shop-drill'), labels)];
  const { code, out } = await drill(t, objects, { flags: ['--cleanup'] });
  assert.deepEqual([code, objects], [1, kept]);
  assert.match(out, /Delete drill_abc\/ from the backup store/);
  const running = await drill(t, [], { spec: { backup } });
  assert.match(running.err, /prod\/drill_\w+\//);
  assert.match(running.out, /cleanup +failed.*Delete prod\/drill_\w+\//);
});

test('the cleanup removes the members before it needs room for the writer', async (t) => {
  const labels = { 'radondb.com/drill': 'abc', 'radondb.com/cluster': 'shop-drill' };
  const template = { spec: { containers: [] } };
  const objects = [
    object('MysqlCluster', 'shop-drill', { spec: { backup } }, labels),
    object('StatefulSet', 'shop-drill', { spec: { template } }, labels),
    object('Pod', 'shop-drill-0', { status: { phase: 'Running' } }, labels),
  ];
  const { writes, pods } = await drill(t, objects, { flags: ['--cleanup'] });
  assert.deepEqual(writes.slice(-3), ['DELETE pods', 'POST pods', 'DELETE mysqlclusters']);
  assert.equal(pods[0].metadata.annotations['karpenter.sh/do-not-disrupt'], 'true');
});

test('a missing Secret fails the step that needs it', async (t) => {
  const store = { s3: { bucket: 'backups', credentialsSecret: 'absent' } };
  assert.match(
    (await drill(t, [], { spec: { backup: { store } } })).out,
    /backup +failed.*Secret absent/,
  );
  const recipients = ['age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'];
  const spec = { backup: { ...backup, encryption: { recipients, identitySecret: 'absent' } } };
  const created = [];
  const { out } = await drill(t, [], { spec, onCreate: (it) => created.push(it) });
  assert.match(out, /restore +failed.*Secret absent/);
  assert.deepEqual(created[0].spec.backup.encryption, { recipients });
});

test('the cleanup leaves a cluster that the user keeps, and --cleanup removes it', async (t) => {
  const objects = [];
  const onCreate = (it) => {
    assert.equal(it.metadata.annotations['radondb.com/expires-after'], '24h');
    assert.ok(Date.parse(it.metadata.annotations['radondb.com/in-use']) <= Date.now());
    it.metadata.annotations['radondb.com/expires-after'] = 'never';
    const status = { progress: { message: 'exceeded quota: team' } };
    objects.push(it, object('Backup', 'b', { spec: { clusterRef: it.metadata }, status }));
  };
  const { out, err, writes } = await drill(t, objects, { onCreate });
  assert.match(
    err,
    /deletes it 24h later.* myc shop-drill radondb.com\/expires-after=never --kube/,
  );
  assert.match(out, /cleanup +passed.*Kept shop-drill, because/);
  assert.deepEqual(writes, ['POST mysqlclusters']);
  const { code } = await drill(t, objects, { flags: ['--cleanup'] });
  assert.deepEqual([code, objects], [0, []]);
});

test('--cleanup names the folder that an expired drill leaves', async (t) => {
  const { code, out } = await drill(t, [], { spec: { backup }, flags: ['--cleanup'] });
  assert.equal(code, 0);
  assert.match(
    out,
    /nothing to remove\. A drill that has expired leaves a folder prod\/drill_ID\//,
  );
});
