/** Node.js ends a process when it collects an open FileHandle, so a failure must not leave one. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, open, readdir, readlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { ArchiveSource } from '../agent/src/features/change-data-capture/archive-source.ts';
import { FileTail } from '../agent/src/features/logs/file-tail.ts';
import { countUnread } from '../agent/src/features/logs/query-logs.ts';
import { saveTail } from '../agent/src/ha/mysqld/files/evidence.ts';
import { mysqldLayout } from '../agent/src/ha/mysqld/layout.ts';
import { aFolder, aMember, aStore, FOLDER, gtids } from '../lib/backup/test/archiver/an-archive.ts';
import { Journal } from '../local-runtime/src/api-server/journal/journal.ts';
import { startApiServer } from '../local-runtime/src/api-server/server.ts';
import { FileLog } from '../raft/src/node/file-log.ts';
import { eventually } from './support/wait.ts';

async function openFilesIn(folder) {
  const targets = await Promise.all(
    (await readdir('/proc/self/fd')).map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => '')),
  );
  return targets.filter((it) => it.startsWith(folder));
}

async function handlePrototype() {
  await using file = await open(import.meta.filename);
  return Object.getPrototypeOf(file);
}

/** Runs `work` once for each of its operations on a handle, and fails that operation. */
async function failEachOperation(t, work) {
  const prototype = await handlePrototype();
  let left = 0;
  for (const name of ['stat', 'sync', 'datasync', 'read', 'write', 'writeFile']) {
    const original = prototype[name];
    t.mock.method(prototype, name, function (...args) {
      left -= 1;
      return left === 0 ? Promise.reject(new Error('EIO')) : original.apply(this, args);
    });
  }
  let count = 0;
  for (let isLast = false; !isLast; isLast = left > 0) {
    const folder = aFolder(t);
    count += 1;
    left = count;
    await work(folder).catch((error) => assert.ok(left <= 0, error));
    assert.deepEqual(await openFilesIn(folder), [], `after a failure of operation ${count}`);
  }
  assert.ok(count > 1);
}

test('the evidence file cannot be created', async (t) => {
  const layout = mysqldLayout(aFolder(t));
  await mkdir(layout.evidence);
  const folder = aFolder(t);
  const file = join(folder, 'b'.repeat(255));
  await writeFile(file, '');
  const evidence = { file, offset: 4, content: gtids('1'), reason: 'a rewind', epoch: 1 };
  await assert.rejects(saveTail(layout, evidence), { code: 'ENAMETOOLONG' });
  assert.deepEqual(await openFilesIn(folder), []);
});

test('the raft log fails to open or to write a checkpoint', (t) =>
  failEachOperation(t, async (directory) => {
    const options = { directory, clusterId: randomUUID(), nodeId: 1 };
    await (await FileLog.open(options)).close();
    const log = await FileLog.open(options);
    await log.checkpoint(log.recovered).finally(() => log.close());
  }));

test("the local API server's journal fails to open or to compact", (t) =>
  failEachOperation(t, async (folder) => {
    const { journal } = await Journal.open(folder);
    await journal.compact({ revision: 1, records: [] }).finally(() => journal.close());
  }));

test("the local API server's port is in use", async (t) => {
  const dataDir = aFolder(t);
  await using other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const options = { dataDir, port: other.address().port, log: console, signal: t.signal };
  await assert.rejects(startApiServer(options), { code: 'EADDRINUSE' });
  assert.deepEqual(await openFilesIn(dataDir), []);
});

test('the error log cannot be read', (t) =>
  failEachOperation(t, async (folder) => {
    const files = { current: join(folder, 'error.log'), previous: join(folder, 'error.log.1') };
    await writeFile(files.current, 'one\n');
    const tail = new FileTail(files);
    await tail.read().finally(() => tail.close());
  }));

test('the general log cannot be read', (t) =>
  failEachOperation(t, async (directory) => {
    const tables = join(mysqldLayout(directory).data, 'mysql');
    await mkdir(tables, { recursive: true });
    await writeFile(join(tables, 'general_log.CSV'), 'one\n');
    await countUnread({ directory, origin: {} }, { byUser: new Map(), isPlainMode: false });
  }));

test('a consumer disconnects while its binlogs are downloaded from the archive', async (t) => {
  const [store, temporary] = [aStore(t), aFolder(t)];
  await aMember(t).commit(1, 2).archive(store, '1-2');
  process.env['RADONDB_STORE_VOLUME_DIR'] = store.description;
  const [prototype, slow, began] = [await handlePrototype(), Promise.withResolvers(), []];
  const original = prototype.writeFile;
  t.mock.method(prototype, 'writeFile', async function (...args) {
    began.push(args);
    await slow.promise;
    return await original.apply(this, args);
  });
  const location = { store: { volume: {} }, timeline: FOLDER, temporary, reservedPercent: 0 };
  const source = new ArchiveSource(location, 1, t.signal);
  const dump = () => source.dump(gtids(''), gtids('1-2'), () => true);
  const replies = dump();
  while (began.length === 0) await replies.next();
  await replies.return();
  slow.resolve();
  await eventually('the download ends', async () => (await readdir(temporary)).length === 0);
  assert.deepEqual(await openFilesIn(temporary), []);
  const sent = Buffer.concat(await Array.fromAsync(dump()));
  for (const number of [1, 2]) assert.ok(sent.includes(Buffer.alloc(90, number)), 'it reconnects');
});
