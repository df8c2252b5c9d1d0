import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { EMPTY_GTIDS, GtidSetBuilder, unionGtids } from '@radondb/api/gtid';
import { binlogHead, TransactionScanner } from '@radondb/mysql/binlog';
import * as fc from 'fast-check';
import { commitUsOf } from '../../../mysql/src/binlog/commit-time.ts';
import { LogBuilder, OTHER_UUID, UUID, varlen } from '../../../mysql/test/binlog/log-builder.ts';
import { BinlogCursor } from '../../src/archiver/cursor.ts';
import { aMember, aTransaction, commitMsOf, gtids } from './an-archive.ts';

const SEED = Number(process.env['SEED'] ?? 24);
const FORMAT = new LogBuilder().format().bytes.subarray(4);
const setOf = (numbers) => gtids(numbers.join(':'));
const openAtStart = ({ dataFolder, purged }, options = {}) =>
  BinlogCursor.open({ dataFolder, purged, reader: 'test', ...options }, () => false);

test('the cuts are exactly the wanted and settled transactions, however the files grow', async (t) => {
  const step = fc.record({
    rowBytes: fc.oneof({ weight: 9, arbitrary: fc.nat(500) }, fc.constant(300_000)),
    isWanted: fc.oneof({ weight: 4, arbitrary: fc.constant(true) }, fc.constant(false)),
    // The share of the transaction that is in the file at a look of the cursor.
    lookAt: fc.option(fc.double({ min: 0, max: 1, noNaN: true }), { freq: 2 }),
    unsettled: fc.nat(2),
    rotates: fc.oneof({ weight: 4, arbitrary: fc.constant(false) }, fc.constant(true)),
  });
  const property = fc.property(
    fc.array(step, { maxLength: 20 }),
    fc.constantFrom(1, 1_000, 2 ** 24),
    async (steps, segmentBytes) => {
      const member = aMember(t);
      const cursor = await openAtStart(member, { segmentBytes });
      const logged = steps.map(({ rowBytes }, index) => aTransaction(index + 1, rowBytes));
      const numbers = steps.flatMap(({ isWanted }, index) => (isWanted ? [index + 1] : []));
      const upTo = (last) => gtids(last < 1 ? '' : `1-${last}`);
      let cuts = EMPTY_GTIDS;
      let lastSettled = 0;
      const look = async (last) => {
        lastSettled = Math.max(lastSettled, last);
        const selection = { wanted: setOf(numbers), settled: upTo(lastSettled) };
        for (let cut = await cursor.next(selection); cut; cut = await cursor.next(selection)) {
          const [, from, to = from] = /:(\d+)(?:-(\d+))?$/.exec(String(cut.gtids))!;
          const bytes = readFileSync(cut.file).subarray(cut.offset, cut.end);
          assert.ok(bytes.equals(Buffer.concat(logged.slice(Number(from) - 1, Number(to)))));
          assert.deepEqual(cut.before, upTo(Number(from) - 1));
          assert.equal(cut.lastCommitMs, commitMsOf(Number(to)));
          cuts = unionGtids(cuts, cut.gtids);
        }
        assert.deepEqual(cuts, setOf(numbers.filter((number) => number <= lastSettled)));
      };
      for (const [index, { lookAt, unsettled, rotates }] of steps.entries()) {
        const written = Math.floor(logged[index]!.length * (lookAt ?? 0));
        member.append(logged[index]!.subarray(0, written));
        if (lookAt !== null) await look(index - unsettled);
        member.log(index + 1, logged[index]!.subarray(written));
        if (rotates) member.rotate();
      }
      await look(steps.length);
    },
  );
  await fc.assert(property, { seed: SEED, numRuns: 60 });
});

test('a changed byte never yields a transaction with other bytes', async () => {
  const head = binlogHead(FORMAT, EMPTY_GTIDS);
  const intact = Buffer.concat([head, aTransaction(1), aTransaction(2), aTransaction(3)]);
  const place = fc.integer({ min: head.length, max: intact.length - 1 });
  const property = fc.property(place, fc.integer({ min: 1, max: 255 }), (at, mask) => {
    const bytes = Buffer.from(intact).fill(intact[at]! ^ mask, at, at + 1);
    try {
      for (const { end } of new TransactionScanner('file').push(bytes)) assert.ok(end <= at);
    } catch (error) {
      assert.equal(error.code, 'BINLOG_CORRUPT');
    }
  });
  await fc.assert(property, { seed: SEED, numRuns: 1_000 });
});

test('Previous_gtids is read back as the set that was written, with and without tags', async () => {
  const interval = fc.record({
    uuid: fc.constantFrom(UUID, OTHER_UUID),
    tag: fc.constantFrom('', '', 'e1', '_'.repeat(32)),
    start: fc.integer({ min: 1, max: 2 ** 40 }),
    length: fc.nat(3),
  });
  const property = fc.property(fc.array(interval), (intervals) => {
    const set = new GtidSetBuilder();
    for (const it of intervals) set.addInterval({ ...it, end: it.start + it.length });
    const scanner = new TransactionScanner('file');
    scanner.push(binlogHead(FORMAT, set.build()));
    assert.deepEqual(scanner.previous, set.build());
    assert.deepEqual(scanner.format, new LogBuilder().format({ closed: true }).bytes.subarray(4));
  });
  await fc.assert(property, { seed: SEED, numRuns: 200 });
});

test('the commit time is the original one when a replica has added its own', () => {
  const [immediate, original] = [1_800_000_000_000_002n, 1_800_000_000_000_001n];
  const body = Buffer.alloc(57);
  body.writeUInt32LE(7, 34);
  body.writeBigUInt64LE(immediate | (1n << 55n), 42);
  body.writeBigUInt64LE(original, 49);
  const expected = Number(original);
  assert.deepEqual(commitUsOf({ type: 33, body }), expected);
  const fields = [1n, 0n, 0n, 4n, 12n, 5n, 14n, 6n, immediate, 7n, original, 8n, 300n];
  assert.deepEqual(commitUsOf({ type: 42, body: Buffer.concat(fields.map(varlen)) }), expected);
});

test('a segment of a cloned member requires what the clone brought', async (t) => {
  const member = aMember(t, { purged: gtids('1-7') }).commit(8);
  const cut = await (await openAtStart(member)).next({ wanted: gtids('8') });
  assert.deepEqual(cut?.before, gtids('1-7'));
});
