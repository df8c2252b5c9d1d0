import assert from 'node:assert/strict';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import {
  BinlogCorruptError,
  BinlogEncryptedError,
  type BinlogTransaction,
  scanBinlog,
  scanRelayLogs,
} from '../../src/binlog/index.ts';
import { LogBuilder, OTHER_UUID, UUID } from './log-builder.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'radondb-binlog-'));
});
afterEach(async () => await rm(folder, { recursive: true, force: true }));

async function write(...files: readonly Buffer[]): Promise<void> {
  const names = files.map((_, i) => `log.${String(i + 1).padStart(6, '0')}`);
  for (const [i, bytes] of files.entries())
    await writeFile(path.join(folder, names[i] ?? ''), bytes);
  await writeFile(path.join(folder, 'log.index'), names.map((name) => `./${name}\n`).join(''));
}

async function scan() {
  const transactions: BinlogTransaction[] = [];
  const result = await scanBinlog(folder, 'log.index', (transaction) =>
    transactions.push(transaction),
  );
  return { ...result, transactions };
}

const begun = () => new LogBuilder().format().previous([]);

describe('scanning a binlog', () => {
  it('returns nothing if there is no binlog', async () => {
    const { content, lastFile } = await scan();
    assert.equal(content.toString(), '');
    assert.equal(lastFile, null);
  });

  it('uses the crash-safe index if mysqld was killed while replacing the index', async () => {
    await write(begun().transaction(1).bytes);
    const index = path.join(folder, 'log.index');
    await rename(index, `${index}_crash_safe`);
    assert.equal((await scan()).content.toString(), `${UUID}:1`);
  });

  it('rejects log files without an index', async () => {
    await write(begun().transaction(1).bytes);
    await rm(path.join(folder, 'log.index'));
    await assert.rejects(scan(), BinlogCorruptError);
  });

  it('gives what came before the last file and what is in it, with tags', async () => {
    const first = new LogBuilder()
      .format({ closed: true })
      .previous([{ uuid: OTHER_UUID, intervals: [[1, 9]] }]);
    const last = new LogBuilder()
      .format()
      .previous([
        { uuid: OTHER_UUID, intervals: [[1, 9]] },
        {
          uuid: UUID,
          intervals: [
            [1, 3],
            [5, 5],
          ],
        },
        { uuid: UUID, tag: 'radondb', intervals: [[1, 2]] },
      ])
      .transaction(6)
      .taggedGtid(3, 'radondb')
      .query('BEGIN')
      .xid();
    await write(first.bytes, last.bytes);
    const { content, purged, lastFile } = await scan();
    assert.equal(content.toString(), `${UUID}:1-3:5-6:radondb:1-3,${OTHER_UUID}:1-9`);
    assert.equal(purged.toString(), `${OTHER_UUID}:1-9`);
    assert.equal(lastFile?.inUse, true);
    assert.equal(lastFile?.ended, false);
    assert.equal(lastFile?.tornOffset, null);
    assert.equal(lastFile?.incompleteOffset, null);
  });

  it('includes a transaction that awaited acknowledgement during the last rotation', async () => {
    const before = (end: number) => ({ uuid: UUID, intervals: [[1, end]] as [number, number][] });
    const oldest = begun().transaction(1).transaction(2);
    const first = new LogBuilder().format({ closed: true }).previous([before(2)]);
    first.transaction(3).transaction(4);
    // 4 had not ended when the next file began.
    const last = new LogBuilder()
      .format()
      .previous([before(3)])
      .transaction(5);
    await write(oldest.bytes, first.bytes, last.bytes);
    const { content, skipped, lastFile } = await scan();
    assert.equal(skipped.toString(), `${UUID}:4`);
    assert.equal(content.toString(), `${UUID}:1-5`);
    assert.equal(lastFile?.own.toString(), `${UUID}:5`);
  });

  it('reports the offsets and the kind of each transaction', async () => {
    const log = begun();
    const offsets: number[] = [];
    const at = () => offsets.push(log.size);
    at();
    log.transaction(1);
    at();
    log.gtid(2).query('CREATE TABLE t (id INT)', { ddlXid: true });
    at();
    log.gtid(3).query('CREATE TABLE m (id INT) ENGINE=MyISAM');
    at();
    log.gtid(4).event(40, Buffer.alloc(500));
    at();
    log
      .gtid(5)
      .query("XA START X'01',X'',1")
      .event(30, Buffer.alloc(9))
      .query("XA END X'01',X'',1")
      .event(38, Buffer.alloc(20));
    at();
    log.gtid(6).query('BEGIN').query('INSERT INTO m VALUES (1)').query('COMMIT');
    at();
    await write(log.bytes);
    const { transactions } = await scan();
    assert.deepEqual(
      transactions.map(({ gtid, offset, end, kind }) => [gtid?.number, offset, end, kind]),
      (['xid', 'ddl', 'other', 'payload', 'xa-prepare', 'other'] as const).map((kind, i) => [
        i + 1,
        offsets[i],
        offsets[i + 1],
        kind,
      ]),
    );
  });

  it('counts a transaction only when its last byte is there, wherever the file is cut', async () => {
    const log = begun().transaction(1);
    const start = log.size;
    log.transaction(2);
    const whole = log.bytes;
    for (let size = start; size < whole.length; size += 1) {
      await write(whole.subarray(0, size));
      const { content, lastFile } = await scan();
      assert.equal(content.toString(), `${UUID}:1`, `cut at ${size}`);
      assert.ok(lastFile !== null);
      const isAtBorder = lastFile.tornOffset === null && lastFile.incompleteOffset === null;
      assert.equal(isAtBorder, size === start, `cut at ${size}`);
      if (lastFile.tornOffset !== null)
        assert.ok(lastFile.tornOffset >= start && lastFile.tornOffset < size);
      if (lastFile.incompleteOffset !== null) assert.equal(lastFile.incompleteOffset, start);
    }
    await write(whole);
    assert.equal((await scan()).content.toString(), `${UUID}:1-2`);
  });

  it('goes back one file when mysqld died while it created the last', async () => {
    const before = begun().transaction(1).bytes;
    const fresh = new LogBuilder().format();
    for (const torn of [
      Buffer.alloc(0),
      fresh.bytes.subarray(0, 3),
      fresh.bytes.subarray(0, 60),
      fresh.bytes,
    ]) {
      await write(before, torn);
      assert.equal((await scan()).content.toString(), `${UUID}:1`);
    }
  });

  it('treats trailing zeros after a power loss as a torn end', async () => {
    await write(Buffer.concat([begun().transaction(1).bytes, Buffer.alloc(9_000)]));
    const { content, lastFile } = await scan();
    assert.equal(content.toString(), `${UUID}:1`);
    assert.notEqual(lastFile?.tornOffset, null);
  });

  it('treats a partial event followed by zeros as a torn end', async () => {
    const log = begun().transaction(1);
    const start = log.size;
    const whole = log.transaction(2).bytes;
    for (let size = start; size < whole.length; size += 1) {
      await write(Buffer.concat([whole.subarray(0, size), Buffer.alloc(9_000)]));
      assert.equal((await scan()).content.toString(), `${UUID}:1`, `cut at ${size}`);
    }
  });

  it('reports the file and offset of damage before the end', async () => {
    const log = begun();
    const offset = log.size;
    const bytes = log.transaction(1).transaction(2).bytes;
    bytes.writeUInt8(bytes.readUInt8(offset + 25) ^ 1, offset + 25);
    await write(bytes);
    await assert.rejects(scan(), (error: unknown) => {
      assert.ok(error instanceof BinlogCorruptError);
      assert.equal(error.offset, offset);
      assert.equal(error.file, path.join(folder, 'log.000001'));
      return true;
    });
  });

  it('rejects a file that is not a binlog, and reports encryption separately', async () => {
    await write(Buffer.from('hello, this is text'));
    await assert.rejects(scan(), BinlogCorruptError);
    await write(Buffer.from([0xfd, 0x62, 0x69, 0x6e, 1, 2, 3]));
    await assert.rejects(scan(), BinlogEncryptedError);
  });

  it('rejects a missing last file, and tolerates a purged first file', async () => {
    const log = begun().transaction(1).bytes;
    await write(
      log,
      new LogBuilder().format().previous([{ uuid: UUID, intervals: [[1, 1]] }]).bytes,
    );
    await rm(path.join(folder, 'log.000001'));
    const { purged } = await scan();
    assert.equal(purged.toString(), `${UUID}:1`);
    await rm(path.join(folder, 'log.000002'));
    await assert.rejects(scan(), BinlogCorruptError);
  });

  it('reads events that are larger than a chunk', async () => {
    const log = begun()
      .transaction(1)
      .gtid(2)
      .query('BEGIN')
      .event(30, Buffer.alloc(5_000_000, 7))
      .xid()
      .transaction(3);
    await write(log.bytes);
    assert.equal((await scan()).content.toString(), `${UUID}:1-3`);
  });

  it('detects a closed file and anonymous transactions', async () => {
    const log = new LogBuilder().format({ closed: true }).previous([]).transaction(1);
    log.event(34, Buffer.alloc(42)).query('BEGIN').xid().event(3, Buffer.alloc(0));
    await write(log.bytes);
    const { lastFile, transactions } = await scan();
    assert.equal(lastFile?.inUse, false);
    assert.equal(lastFile?.ended, true);
    assert.equal(lastFile?.anonymous, 1);
    assert.equal(transactions[1]?.gtid, null);
  });

  it('reports a damaged event size as corruption, not as a torn end', async () => {
    const log = begun().transaction(1);
    const at = log.size;
    const { bytes } = log.transaction(2).transaction(3);
    const damaged = Buffer.from(bytes);
    damaged.writeUInt32LE(0xaa_aa_aa_aa, at + 9);
    await write(damaged);
    await assert.rejects(scan(), BinlogCorruptError);
    await write(bytes.subarray(0, at + 25));
    assert.equal((await scan()).content.toString(), `${UUID}:1`);
  });
});

describe('scanning relay logs', () => {
  const relay = async () => (await scanRelayLogs(folder, 'log.index')).content.toString();

  it('takes complete transactions of all files together, torn ends included', async () => {
    const first = begun().transaction(1).transaction(2);
    await write(
      first.bytes.subarray(0, first.bytes.length - 5),
      begun().transaction(2).transaction(3).bytes,
    );
    assert.equal(await relay(), `${UUID}:1-3`);
  });

  it('does not count a transaction that broke off and was never sent again', async () => {
    const broken = begun()
      .gtid(1)
      .query('BEGIN')
      .event(4, Buffer.alloc(20))
      .format()
      .transaction(2);
    await write(broken.bytes);
    assert.equal(await relay(), `${UUID}:2`);
  });

  it('counts a transaction that goes on in the next file', async () => {
    await write(
      begun().gtid(1).query('BEGIN').event(4, Buffer.alloc(20)).bytes,
      begun().event(30, Buffer.alloc(9)).xid().bytes,
    );
    assert.equal(await relay(), `${UUID}:1`);
  });
});
