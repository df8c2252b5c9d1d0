import assert from 'node:assert/strict';
import { mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { zstdCompressSync } from 'node:zlib';
import {
  type BinlogTransaction,
  scanLogFile,
  TransactionTracker,
  xaInPayload,
} from '../../src/binlog/index.ts';
import { LogBuilder } from './log-builder.ts';

/** XA PREPARE of 'a' with format id 7, as the body of its event. */
const PREPARE = Buffer.from([0, 7, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0x61]);

/** An event within a payload: no checksum. */
function event(type: number, body: Buffer): Buffer {
  const header = Buffer.alloc(19);
  header.writeUInt8(type, 4);
  header.writeUInt32LE(header.length + body.length, 9);
  return Buffer.concat([header, body]);
}

async function xaOf(t: TestContext, payload: Buffer): Promise<string | null> {
  const folder = await mkdtemp(path.join(tmpdir(), 'payload-'));
  t.after(async () => await rm(folder, { recursive: true, force: true }));
  const file = path.join(folder, 'binlog.000001');
  await writeFile(
    file,
    new LogBuilder().format().previous([]).transaction(1).gtid(2).event(40, payload).bytes,
  );
  const found: BinlogTransaction[] = [];
  await scanLogFile(
    file,
    new TransactionTracker('binlog'),
    (transaction) => void found.push(transaction),
  );
  const [transaction] = found.filter(({ kind }) => kind === 'payload');
  assert.ok(transaction !== undefined);
  const handle = await open(file, 'r');
  try {
    const change = await xaInPayload(handle, transaction);
    assert.equal(handle.listenerCount('close'), 0, 'nothing stays attached to the file');
    return change?.xid ?? null;
  } finally {
    await handle.close();
  }
}

suite('a compressed transaction', () => {
  const rows = event(30, Buffer.alloc(70_000, 0x38));
  const prepared = Buffer.concat([rows, event(38, PREPARE)]);

  test('reports its final XA event, whatever its size', async (t) => {
    const packed = zstdCompressSync(prepared);
    // The size 70,052 is encoded in three bytes after its prefix.
    const fields = [2, 1, 0, 3, 4, 0xfd, 0xa4, 0x11, 0x01, 1, 1, packed.length, 0];
    assert.equal(await xaOf(t, Buffer.concat([Buffer.from(fields), packed])), '7:61:');
  });

  test('is also read when it is stored uncompressed', async (t) => {
    const plain = Buffer.from([2, 3, 0xfc, 0xff, 0, 0]);
    assert.equal(await xaOf(t, Buffer.concat([plain, prepared])), '7:61:');
  });

  test('reports null if it has no XA event', async (t) => {
    const packed = zstdCompressSync(Buffer.concat([rows, event(16, Buffer.alloc(8))]));
    assert.equal(await xaOf(t, Buffer.concat([Buffer.from([0]), packed])), null);
  });

  test('causes an error if it is malformed', async (t) => {
    await assert.rejects(xaOf(t, Buffer.from([0, 1, 2, 3])), /Unknown frame descriptor/);
  });
});
