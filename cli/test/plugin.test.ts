import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { fakeApi } from './fake-api.ts';
import { runCli } from './run-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

const plugin = { isPlugin: true };

test('as a plugin of kubectl it is about Kubernetes, and has nothing of this machine', async () => {
  const { code, out } = await runCli(['--help'], {}, plugin);
  assert.equal(code, 0);
  assert.match(out, /Usage: kubectl radondb /);
  for (const name of [
    'status',
    'switchover',
    'restart',
    'rebuild',
    'scale',
    'explain',
    'doctor',
    'report',
  ])
    assert.match(out, new RegExp(`^  ${name} `, 'm'));
  assert.ok(!/^ {2}(up|down) /m.test(out));
  assert.match(out, /8 +permission denied/);
  const { out: help } = await runCli(['status', '--help'], {}, plugin);
  assert.ok(help.includes('-n, --namespace') && !help.includes('--data'));
});

test('-n is the namespace with kubectl, everywhere', async () => {
  const { out } = await runCli(['logs', '--help'], {}, plugin);
  assert.match(out, /-n, --namespace/);
  assert.match((await runCli(['logs', '--help'])).out, /-n, --lines/);
});

test('without a kubeconfig it says where it looked and how to name one, and ends with 9', async (t) => {
  const HOME = temporaryFolder(t);
  const none = await runCli(['status'], { HOME }, plugin);
  assert.equal(none.code, 9);
  assert.match(none.err, /no kubeconfig.*--kubeconfig.*\.kube\/config does not exist/);
  const missing = await runCli(['status', '--kubeconfig', join(HOME, 'x')], { HOME }, plugin);
  assert.equal(missing.code, 9);
  assert.match(missing.err, /x.*--context/s);
  writeFileSync(join(HOME, 'x'), 'contexts: 3');
  assert.equal((await runCli(['status'], { KUBECONFIG: join(HOME, 'x') }, plugin)).code, 9);
});

test('a context that does not exist, and a server that does not answer, are told apart', async (t) => {
  const file = join(temporaryFolder(t), 'kubeconfig');
  const config = {
    ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'here' },
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'u', user: { token: 'SECRET-TOKEN' } }],
    contexts: [{ name: 'here', context: { cluster: 'c', user: 'u', namespace: 'shop' } }],
  };
  writeFileSync(file, JSON.stringify(config));
  const elsewhere = await runCli(['status', '--kubeconfig', file, '--context', 'there']);
  assert.equal(elsewhere.code, 9);
  assert.match(elsewhere.err, /context there does not exist/);
  const away = await runCli(['switchover', 'demo', '--kubeconfig', file]);
  assert.equal(away.code, 9);
  assert.match(away.err, /no answer from the API server \(ECONNREFUSED\).*right cluster/);
  assert.ok(!away.err.includes('SECRET-TOKEN'));
});

test('several kubeconfigs in KUBECONFIG are one, and the first that says something wins', async (t) => {
  const folder = temporaryFolder(t);
  const write = (name: string, port: number): string => {
    const file = join(folder, name);
    const config = {
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': name },
      clusters: [{ name, cluster: { server: `https://127.0.0.1:${port}` } }],
      users: [{ name, user: { token: 't' } }],
      contexts: [{ name, context: { cluster: name, user: name } }],
    };
    writeFileSync(file, JSON.stringify(config));
    return file;
  };
  const KUBECONFIG = `${write('one', 1)}:${write('two', 2)}:${join(folder, 'none')}`;
  const first = await runCli(['status'], { KUBECONFIG }, plugin);
  assert.match(first.err, /no answer from the API server \(ECONNREFUSED\): .*:1\b/);
  const second = await runCli(['status', '--context', 'two'], { KUBECONFIG }, plugin);
  assert.match(second.err, /ECONNREFUSED\): .*:2\b/);
});

test('of two kubeconfigs with the same names the first wins, and either may say which context is current', async (t) => {
  const folder = temporaryFolder(t);
  const write = (file: string, port: number, current: object): string => {
    const cluster = { server: `https://127.0.0.1:${port}` };
    const config = {
      clusters: [{ name: 'kubernetes', cluster }],
      users: [{ name: 'admin', user: { token: 't' } }],
      contexts: [{ name: 'here', context: { cluster: 'kubernetes', user: 'admin' } }],
      ...current,
    };
    writeFileSync(join(folder, file), JSON.stringify(config));
    return join(folder, file);
  };
  const files = [write('one', 1, {}), write('two', 2, { 'current-context': 'here' })];
  const { err } = await runCli(['status'], { KUBECONFIG: files.join(':') }, plugin);
  assert.match(err, /ECONNREFUSED\): .*:1\b/);
});

test('a person reads what the plugin of a kubeconfig asks, and has time to do it', async (t) => {
  const words = 'open https://example.com/device and enter ABCD';
  const credential = '{"status":{"token":"t"}}';
  const script = `console.error('${words}'); setTimeout(() => console.log('${credential}'), 1500)`;
  const exec = { command: process.execPath, args: ['-e', script] };
  const none = { kind: 'List', metadata: { resourceVersion: '1' }, items: [] };
  const KUBECONFIG = await fakeApi(t, () => [200, none], { exec });
  const main = fileURLToPath(new URL('../src/kubectl.ts', import.meta.url));
  const args = ['--conditions=@radondb/source', main, 'status', '--request-timeout', '1s'];
  const env = { ...process.env, KUBECONFIG };
  const { stderr } = await promisify(execFile)(process.execPath, args, { env });
  assert.match(stderr, new RegExp(words));
});

test('usage that makes no sense ends with 2 before anything is asked', async () => {
  const wrong: [string[], RegExp][] = [
    [['scale', 'demo', '8'], /1 to 7 members, or 0/],
    [['scale', 'demo', '-1'], /unknown option|1 to 7/],
    [['status', 'demo', '-A'], /cannot be combined/],
    [['explain', 'demo', '--last', '0'], /whole number from 1/],
    [['doctor', '-o', 'xml'], /Allowed choices are table, json/],
    [['restart'], /missing required argument 'name'/],
  ];
  for (const [args, expected] of wrong) {
    const { code, err } = await runCli(args, { HOME: '/nowhere' }, plugin);
    assert.equal(code, 2, args.join(' '));
    assert.match(err, expected);
  }
});
