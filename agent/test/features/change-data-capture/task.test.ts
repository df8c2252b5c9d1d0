import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import { binlogEndpoint } from '../../../src/features/change-data-capture/binlog-endpoint.ts';

const GTIDS = '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5';

test('a watermark is withheld if the epoch changes while it is read', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-endpoint-'));
  const worker = Object.assign(new EventEmitter(), {
    connected: true,
    send: ({ value }) => worker.emit(value.kind ?? 'input', value),
    kill: () => worker.emit('close', null, 'SIGTERM'),
  });
  const fork = t.mock.method(childProcess, 'fork', () => worker);
  syncBuiltinESMExports();
  let epoch = 1;
  let whileReading = () => {};
  const stop = new AbortController();
  const running = binlogEndpoint.run(stop.signal, {
    config: { directory, binlogEndpoint: true, listen: { mysql: {} }, mysqld: {}, peers: [] },
    credentials: { agent: { password: 'secret' } },
    clock: { monotonicMs: () => performance.now(), unixMs: Date.now },
    sql: { use: async () => [] },
    view: {
      role: () => ({ name: 'primary', epoch }),
      observation: () => null,
      async watermark() {
        whileReading();
        return parseGtidSet(GTIDS);
      },
    },
    gauge: () => ({ set() {}, reset() {} }),
    setReport() {},
  });
  t.after(async () => {
    stop.abort();
    await assert.rejects(running, { name: 'AbortError' });
    fork.mock.restore();
    syncBuiltinESMExports();
    await rm(directory, { recursive: true });
  });
  async function ask() {
    worker.emit('message', { kind: 'message', value: { kind: 'read-watermark' } });
    return (await once(worker, 'watermark'))[0].gtids;
  }

  await once(worker, 'situation');
  assert.equal(await ask(), GTIDS);
  whileReading = () => (epoch = 2);
  assert.equal(await ask(), null);
});
