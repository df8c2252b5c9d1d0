/** `backup list --store` and `backup delete --store` on a folder. */
import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { rootCertificates } from 'node:tls';
import { markFailed } from '../../lib/backup/src/backups/marks.ts';
import { aJob, aManifest, idOf, storeBackup } from '../../lib/backup/test/backups/a-backup.ts';
import { withStore } from '../src/store/open.ts';
import { runCli } from './run-cli.ts';

/** shop/demo has the backups 1 and 2, and other/demo is a copy of it. */
async function aStore(t) {
  const job = await aJob(t);
  for (const last of [1, 2]) await storeBackup(t, job, aManifest(last, 3 - last));
  const folder = job.store.description;
  await cp(join(folder, 'shop'), join(folder, 'other'), { recursive: true });
  for (const path of ['lost+found/a', 'notes/of/today'])
    await mkdir(join(folder, path), { recursive: true });
  const run = (...args) => runCli(['backup', ...args, '--store', folder], {}, { isPlugin: true });
  const ids = async (...args) =>
    JSON.parse((await run('list', '-o', 'json', ...args)).out).clusters.map(
      ({ namespace, timelines }) => [namespace, ...timelines[0].backups.map(({ id }) => id)],
    );
  return { job, folder, run, ids };
}

test('clusters are found, and a failed or damaged backup shows its cause', async (t) => {
  const { job, folder, run, ids } = await aStore(t);
  const both = [idOf(1), idOf(2)];
  assert.deepEqual(await ids(), [
    ['other', ...both],
    ['shop', ...both],
  ]);
  assert.deepEqual(await ids('demo', '-n', 'shop'), [['shop', ...both]]);
  await markFailed(job.store, aManifest(1), 'a table is \x1b[2Jcorrupt', {});
  await writeFile(join(folder, `shop/demo/c1/backups/${idOf(2)}/data.tar.zst`), '');
  const { out } = await run('list', '-n', 'shop');
  assert.match(
    out,
    /Recoverable: +no period\n.* Failed +pinned\n.*a table is \\u001b\[2Jcorrupt\n.*is damaged/s,
  );
  const missing = await run('list', 'dmeo');
  assert.equal(missing.code, 4);
  assert.match(missing.err, /no backup and no archive in .* for the cluster dmeo/);
});

test('a backup is deleted only if it is named without doubt and no restore reads it', async (t) => {
  const { folder, run, ids } = await aStore(t);
  const refusal = async (...args) => (await run('delete', '--yes', ...args)).err;
  assert.match(await refusal(idOf(1)), /exists in other\/demo .* and shop\/demo/);
  assert.match(await refusal(idOf(3)), /There is no backup/);
  assert.match(await refusal('nightly'), /name the backup by its ID/);
  assert.match(await refusal(`../${idOf(1)}`), /".." is not the name/);
  const hold = `shop/demo/c1/backups/${idOf(2)}/hold-${Date.now() + 600_000}-a`;
  await writeFile(join(folder, hold), '');
  assert.match(await refusal(idOf(2), '-n', 'shop'), /a restore is reading it/);
  assert.equal((await run('delete', '--yes', `demo/${idOf(1)}`, '-n', 'shop')).code, 0);
  assert.deepEqual(await ids(), [
    ['other', idOf(1), idOf(2)],
    ['shop', idOf(2)],
  ]);
});

test('a file that a variable names can be UTF-16', async (t) => {
  const file = join((await aJob(t)).store.description, 'ca.pem');
  await writeFile(file, `\ufeff${rootCertificates[0]}`, 'utf16le');
  const options = { store: 's3://b', endpoint: 'https://127.0.0.1:1', pathStyle: true };
  const env = { AWS_CA_BUNDLE: file, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
  assert.equal(await withStore(options, env, async () => 'opened'), 'opened');
});

test('wrong options are named', async (t) => {
  const { folder } = await aStore(t);
  const loopback = ['--endpoint', 'http://127.0.0.1:1'];
  for (const [args, message] of [
    [['list', '--store', join(folder, 'absent')], /The folder .*absent does not exist/],
    [['list', '--store', 'ftp://bucket'], /must be a folder, s3:/],
    [['list', '--store', 'azure://container'], /azure:..ACCOUNT.CONTAINER/],
    [['list', '--store', 'azure://a/b', ...loopback], /Set AZURE_STORAGE_KEY or/],
    [['list', '--store', 'gs://b', ...loopback], /Set GOOGLE_APPLICATION_CREDENTIALS/],
    [['list', '--store', 's3://b', '--endpoint', '127.0.0.1:1'], /must be an http/],
    [['list', '--store', folder, '--region', 'r'], /need an s3:/],
    [['list', '--region', 'r'], /need --store/],
    [['list', '--store', folder, '--context', 'c'], /does not use Kubernetes/],
    [['find', 'demo'], /Specify --match TEXT or --table/],
    [['find', 'demo', '--table', 'orders'], /must be DB.TABLE/],
  ])
    assert.match((await runCli(['backup', ...args], { RADONDB_DATA: folder })).err, message);
});

test('the list says which times need the series from before an upgrade', async (t) => {
  const { job, run } = await aStore(t);
  const list = async () => (await run('list', '-n', 'shop')).out;
  assert.doesNotMatch(await list(), /Upgraded/);
  const old = aManifest(3, 5);
  await storeBackup(t, job, { ...old, mysql: { ...old.mysql, version: '8.4.6' } });
  assert.match(await list(), /Upgraded: .* before \S+Z needs a cluster of MySQL 8.4, .* 9.7 wrote/);
  for (const last of [1, 2]) await markFailed(job.store, aManifest(last), 'corrupt', {});
  assert.match(await list(), /Every restore needs a cluster of MySQL 8.4/);
});
