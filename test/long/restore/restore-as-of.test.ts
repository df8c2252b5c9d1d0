/** Reads a locked bucket of MinIO as it was at a time, with credentials that cannot write. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { timelineFolder } from '@radondb/api/backup';
import { withHold } from '@radondb/backup/backups';
import { readPlan, withRestoredData, withSource } from '@radondb/backup/restore';
import { openStore, readObject } from '@radondb/backup/store';
import { runCli } from '../../../cli/test/run-cli.ts';
import { forEachConcurrently } from '../../../lib/backup/src/archiver/catalog.ts';
import { retain } from '../../../lib/backup/src/job/retain.ts';
import { s3Of } from '../../../lib/backup/test/backups/versioning.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { startMinio, withoutMinio } from '../../support/backup/minio.ts';
import { findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const Bucket = 'locked';
const PERMISSIONS = ['s3:GetBucketVersioning', 's3:ListBucketVersions', 's3:GetObjectVersion'];
const END = { kind: 'archive-end' };
const keysIn = (store, folder = '', call = {}) =>
  Array.fromAsync(store.list(folder, call), ({ key }) => key);

/** A time that is later than every request so far, and earlier than the next. */
async function now() {
  await sleep(3);
  return await sleep(3, new Date().toISOString());
}

describe('a bucket as of a time', { skip: 'reason' in found ? found.reason : withoutMinio }, () => {
  let [minio, s3, server, store, settings, readOnly, backup, intact] = Array.of();
  const inMerge = [];
  const past = (asOf, work, { credentials = readOnly, place = settings } = {}) =>
    withSource({ store: {}, past: { store: place, asOf }, credentials }, { signal: NEVER }, work);
  const restore = (asOf) =>
    past(asOf, async (from) => {
      const plan = await readPlan(from, server.timeline, END);
      assert.match(plan.warnings[0], RegExp(`as it was at ${asOf}`));
      const folder = join(await server.folder(), 'data');
      const options = { place: server.place, folder, signal: NEVER, report: () => {} };
      const rows = await withHold(from, plan.backup, () =>
        withRestoredData(from, plan, options, ({ session }) => session.rows('TABLE shop.t')),
      );
      return rows.map(({ id }) => id);
    });

  async function credentialsFor(Action) {
    const Statement = [{ Effect: 'Allow', Action, Resource: ['arn:aws:s3:::*'] }];
    const Policy = JSON.stringify({ Version: '2012-10-17', Statement });
    const body = String(
      new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }),
    );
    const headers = {
      host: new URL(minio.endpoint).host,
      'content-type': 'application/x-www-form-urlencoded',
    };
    const signer = await s3.config.signer();
    const signed = await signer.sign(
      { method: 'POST', path: '/', headers, body },
      { signingService: 'sts' },
    );
    const xml = await (await fetch(minio.endpoint, signed)).text();
    const field = (name) => RegExp(`<${name}>(.*?)<`).exec(xml)?.[1] ?? assert.fail(xml);
    return {
      AWS_ACCESS_KEY_ID: field('AccessKeyId'),
      AWS_SECRET_ACCESS_KEY: field('SecretAccessKey'),
      AWS_SESSION_TOKEN: field('SessionToken'),
    };
  }

  before(async () => {
    minio = await startMinio();
    const { endpoint } = minio;
    s3 = s3Of(minio);
    await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true });
    const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 9 } };
    await s3.putObjectLockConfiguration({
      Bucket,
      ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule },
    });
    readOnly = await credentialsFor(PERMISSIONS);
    settings = { s3: { bucket: Bucket, endpoint, prefix: 'mysql' } };
    store = await openStore(settings, minio.mounts);
    server = await openBackedUpServer(found.installation, { store });
    const insert = (...ids) =>
      server.write(...ids.map((id) => `INSERT INTO shop.t VALUES (${id})`));
    await server.write('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    await insert(1);
    backup = await server.backUp('first');
    await server.archive();
    const wanted = await insert(2, 3, 4);
    await server.archive({ segmentBytes: 1 });
    const parts = (await keysIn(store, `${timelineFolder(server.timeline)}binlog/`)).slice(-3);
    inMerge.push(await now());
    await server.archive({ wanted });
    for (const key of parts) {
      inMerge.push(await now());
      await store.delete(key);
    }
    await insert(5);
    await server.archive();
    intact = { asOf: await now(), objects: await Array.fromAsync(store.list('')) };
  });
  after(async () => {
    store?.close();
    s3?.destroy();
    await Promise.all([server?.sandbox.close(), minio?.stop()]);
  });

  it('restores after every object was overwritten', async () => {
    for (const { key } of intact.objects) await store.put(key, Buffer.from('overwritten'));
    await assert.rejects(readPlan(store, server.timeline, END), { code: 'BackupDamaged' });
    assert.deepEqual(await restore(intact.asOf), [1, 2, 3, 4, 5]);
  });

  it('restores after every object was deleted', async () => {
    for (const { key } of intact.objects) await store.delete(key);
    assert.deepEqual(await past(await now(), (it) => it.folders('')), []);
    assert.deepEqual(await past(intact.asOf, (it) => Array.fromAsync(it.list(''))), intact.objects);
    assert.deepEqual(await restore(intact.asOf), [1, 2, 3, 4, 5]);
  });

  it('has the same transactions at every step of a merge', async () => {
    const reached = new Set();
    for (const asOf of inMerge) {
      const { spans } = await past(asOf, (it) => readPlan(it, server.timeline, END));
      reached.add(String(spans.at(-1).gtids));
    }
    assert.equal(reached.size, 1);
    assert.deepEqual(await restore(inMerge[2]), [1, 2, 3, 4]);
  });

  it('is listed by the command', async () => {
    delete process.env['AWS_PROFILE'];
    Object.assign(process.env, readOnly);
    const list = (asOf, ...more) =>
      runCli(['backup', 'list', '--as-of', asOf, ...more], {}, { isPlugin: true });
    const bucket = ['--store', store.description, '--endpoint', minio.endpoint];
    const { out, err } = await list(intact.asOf, ...bucket);
    assert.ok(out.includes(backup.id), out + err);
    assert.match((await list('2020-01-01T00:00:00Z', ...bucket)).err, /no backup .* as of 2020/);
    assert.match((await list(intact.asOf)).err, /--as-of needs --store/);
    assert.match(
      (await list(intact.asOf, '--store', await server.folder())).err,
      /needs a versioned S3 bucket/,
    );
  });

  it('is listed in pages that end among the versions of a key', async () => {
    const keys = Array.from({ length: 340 }, (_, n) => `pages/${1_000 + n}`);
    await forEachConcurrently(keys, (key) => store.put(key, Buffer.from(key)));
    const asOf = await now();
    await forEachConcurrently(keys, (key) =>
      store.put(key, Buffer.from('x')).then(() => store.delete(key)),
    );
    await past(asOf, async (from) => {
      assert.equal(String(await readObject(from, keys[7])), keys[7]);
      assert.equal(await readObject(from, 'pages/100'), null);
      assert.deepEqual(await keysIn(from, 'pages/'), keys);
      assert.equal(String(await readObject(from, keys[333])), keys[333]);
      assert.deepEqual(await keysIn(from, 'pages/', { startAfter: keys[1] }), keys.slice(2));
      assert.deepEqual(await keysIn(from, 'pages/', { startAfter: 'pages/13' }), keys.slice(300));
    });
  });

  it('is refused with the cause', async () => {
    const { asOf, objects } = intact;
    const read = (it) => readObject(it, objects[0].key);
    await assert.rejects(
      past(asOf, read, { place: minio.settings }),
      /the bucket is not versioned/,
    );
    await assert.rejects(past('2999-01-01T00:00:00Z', read), /not in the past/);
    await assert.rejects(
      past(asOf, (it) => it.delete('a')),
      /Cannot change/,
    );
    for (const missing of PERMISSIONS) {
      const credentials = await credentialsFor(PERMISSIONS.filter((it) => it !== missing));
      await assert.rejects(past(asOf, read, { credentials }), RegExp(`permission ${missing}`));
    }
    const present = { store: settings, credentials: readOnly };
    await assert.rejects(
      withSource(present, {}, (it) => it.put('a', Buffer.alloc(1))),
      /access is denied/,
    );
  });

  it('makes retention warn if its lock is shorter than the window needs', async () => {
    const run = (days) =>
      retain(server.job, { policy: { schedules: [], keepers: {}, windowMs: days * 86_400_000 } });
    assert.deepEqual(await run(7), { deleted: [] });
    assert.match((await run(14)).warning, /for 9 day.* for 16 days/);
  });
});
