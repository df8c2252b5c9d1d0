import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { LogBuilder } from '../../../lib/mysql/test/binlog/log-builder.ts';
import { StartMarker } from '../../src/ha/mysqld/files/start-marker.ts';
import { whyUnsound } from '../../src/ha/mysqld/process/recovery-check.ts';

const folder = await mkdtemp(join(tmpdir(), 'start-marker-'));
after(() => rm(folder, { recursive: true }));
const file = join(folder, 'mysqld-starts.json');
const marker = new StartMarker(file);
const BEGIN = { logFrom: 7, binlog: null, relayed: '' };

test('a damaged record allows a start, and no rewind until that start has finished', async () => {
  for (const text of ['', '{"unfinishedSt', '\0\0\0', 'null', '[]', '{"unfinishedStarts":null}']) {
    await writeFile(file, text);
    assert.equal(await marker.starts(), null, text);
    assert.equal((await marker.beforeStart(BEGIN)).logFrom, 7);
    assert.deepEqual(await marker.starts(), { unfinished: 2 }, text);
    await marker.afterStart();
    assert.deepEqual(await marker.starts(), { unfinished: 0 });
  }
});

test('a read error is not taken for a damaged record', async () => {
  await assert.rejects(new StartMarker(folder).unfinishedStarts(), { code: 'EISDIR' });
});

test('XA transactions are checked without the error log if a reboot interrupted a start', async () => {
  const [binlog, logFile] = ['binlog.000001', 'mysqld.log'].map((name) => join(folder, name));
  const xid = Buffer.from([0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 0x61, 0x63]);
  await writeFile(
    binlog,
    new LogBuilder().format().previous([]).gtid(1).query('XA START').event(38, xid).bytes,
  );
  await writeFile(logFile, '');
  await writeFile(join(folder, 'binlog.index'), './binlog.000001\n');
  const start = async (prepared) => {
    const began = await marker.beforeStart({ ...BEGIN, binlog });
    const sql = { rows: async () => prepared };
    return (await whyUnsound(sql, { ...began, logFile, cut: 0 }))?.why ?? null;
  };
  await writeFile(
    file,
    JSON.stringify({ unfinishedStarts: 1, bootId: 'earlier', ...BEGIN, binlog }),
  );
  assert.match(await start([]), /1 are prepared according to the binlog/u);
  assert.match(await start([]), /1 are prepared/u, 'the next attempt in this boot checks too');
  assert.equal(await start([{ formatID: 1, gtrid_length: 1, data: '0x6163' }]), null);
  const shortXid = { formatID: 3, gtrid_length: 1, data: '0x6263' };
  await writeFile(binlog, new LogBuilder().format().previous([]).bytes);
  assert.match(await start([shortXid]), /confused XIDs/u, 'with those of ordinary transactions');
  await marker.afterStart();
  assert.equal(await start([shortXid]), null);
});
