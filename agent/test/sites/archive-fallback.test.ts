import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { aFolder } from '../../../lib/backup/test/archiver/an-archive.ts';
import { ArchiveFallback } from '../../src/ha/sites/archive-fallback.ts';

const WRITER = { clusterId: 'east', term: 1, epoch: 1, uuid: '', base: '' };

// The worker process inherits them.
Object.assign(process.env, {
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_EC2_METADATA_DISABLED: 'true',
});

/** Starts an attempt against a store that accepts connections and never answers. */
async function startAttempt(t) {
  const store = createServer((socket) => socket.on('error', () => {}).resume());
  await once(store.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void store.close());
  const endpoint = `http://127.0.0.1:${(store.address() as AddressInfo).port}`;
  const directory = aFolder(t);
  mkdirSync(join(directory, 'agent'));
  const time = { nowMs: 0 };
  const fallback = new ArchiveFallback({
    config: {
      directory,
      listen: { admin: {} },
      link: { folder: directory },
      backup: { store: { s3: { endpoint, bucket: 'backups' } } },
    },
    credentials: { agent: {} },
    clock: { monotonicMs: () => time.nowMs },
    log: { warn() {} },
  } as never);
  await fallback.remember({ namespace: 'shop', name: 'east' });
  assert.equal(fallback.isSilent(), false);

  t.mock.timers.enable({ apis: ['setTimeout'] });
  const forked = Promise.withResolvers();
  subscribe('child_process', forked.resolve);
  t.after(() => unsubscribe('child_process', forked.resolve));
  const attempt = fallback.apply(WRITER, t.signal);
  await forked.promise;
  return { store, fallback, attempt, time };
}

test('a worker that does not start times out with its own cause', async (t) => {
  const { fallback, attempt } = await startAttempt(t);
  t.mock.timers.tick(60_000);
  assert.equal(await attempt, false);
  assert.match(fallback.report().archive.error, /did not start within 60 s/);
});

test('an unresponsive store times out 10 s after the first request, even after a slow start', async (t) => {
  const { store, fallback, attempt, time } = await startAttempt(t);
  t.mock.timers.tick(55_000);
  assert.equal(fallback.isSilent(), false);
  await once(store, 'connection');
  // The worker's message can arrive in the same turn of the event loop as its connection.
  await setImmediate();
  t.mock.timers.tick(10_000);
  assert.equal(await attempt, false);
  assert.match(fallback.report().archive?.error ?? '', /did not answer within 10 s/);
  assert.equal(fallback.isSilent(), true);
  assert.deepEqual(fallback.since(0), {
    gtids: null,
    error: 'The store did not answer within 10 s',
  });
  time.nowMs += 60_000;
  assert.equal(fallback.isSilent(), false);
});
