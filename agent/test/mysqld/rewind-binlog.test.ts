import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api';
import { scanBinlog } from '@radondb/mysql/binlog';
import { rolledBackIn } from '@radondb/mysql/server';
import { LogBuilder, UUID } from '../../../lib/mysql/test/binlog/log-builder.ts';
import {
  failRewind,
  type RewindStage,
  readUnverifiedRewind,
  rewindBinlog,
} from '../../src/ha/mysqld/files/rewind.ts';
import { StartMarker } from '../../src/ha/mysqld/files/start-marker.ts';
import { type MysqldLayout, mysqldLayout } from '../../src/ha/mysqld/layout.ts';

const STAGES: readonly RewindStage[] = ['evidence', 'intent', 'uuid', 'truncated', 'cut'];
const HAPPENED = parseGtidSet(`${UUID}:1-2`);
const beyond = (content: GtidSet): GtidSet => subtractGtids(content, HAPPENED);

interface Fixture {
  readonly layout: MysqldLayout;
  readonly offset: number;
  readonly size: number;
  rewind(crashAt?: RewindStage): ReturnType<typeof rewindBinlog>;
  uuid(): Promise<string>;
}

/** A former primary that was SIGKILLed with two void transactions, one of them compressed. */
async function aFormerPrimary(t: TestContext): Promise<Fixture> {
  const root = await mkdtemp(path.join(tmpdir(), 'rewind-'));
  t.after(async () => await rm(root, { recursive: true, force: true }));
  const layout = mysqldLayout(root);
  for (const folder of [
    layout.data,
    layout.evidence,
    path.dirname(layout.log),
    path.dirname(layout.startsFile),
  ])
    await mkdir(folder, { recursive: true });
  const log = new LogBuilder().format().previous([]).transaction(1).transaction(2);
  const offset = log.size;
  log.transaction(3).gtid(4).event(40, Buffer.alloc(500));
  await writeFile(path.join(layout.data, 'binlog.000001'), log.bytes);
  await writeFile(path.join(layout.data, 'binlog.index'), './binlog.000001\n');
  await writeFile(path.join(layout.data, 'auto.cnf'), `[auto]\nserver-uuid=${UUID}\n`);
  await writeFile(layout.log, 'what earlier starts said\n');
  const marker = new StartMarker(layout.startsFile);
  await marker.beforeStart({ logFrom: 0, binlog: null, relayed: '' });
  await marker.afterStart();
  return {
    ...{ layout, offset, size: log.size },
    rewind: async (crashAt) =>
      await rewindBinlog(layout, marker, {
        beyond,
        epoch: 7,
        reason: 'a test',
        onStage: (stage) => {
          if (stage === crashAt) throw new Error(`the agent dies after ${stage}`);
        },
      }),
    uuid: async () =>
      /server-uuid=(\S+)/u.exec(await readFile(path.join(layout.data, 'auto.cnf'), 'utf8'))?.[1] ??
      '',
  };
}

async function content(layout: MysqldLayout): Promise<string> {
  return (await scanBinlog(layout.data, 'binlog.index')).content.toString();
}

suite('a rewind', () => {
  test('saves evidence, renews server_uuid, and truncates the binlog without closing it', async (t) => {
    const { layout, rewind, uuid, offset } = await aFormerPrimary(t);
    const outcome = await rewind();
    assert.ok(outcome.kind === 'cut');
    assert.equal(await content(layout), `${UUID}:1-2`);
    assert.notEqual(await uuid(), UUID);
    assert.match(await uuid(), /^[0-9a-f-]{36}$/u);
    const { lastFile } = await scanBinlog(layout.data, 'binlog.index');
    assert.deepEqual([lastFile?.size, lastFile?.inUse], [offset, true]);
    const record = await readUnverifiedRewind(layout);
    assert.equal(record?.state, 'cut');
    assert.equal(record?.expected.toString(), `${UUID}:1-2`);
    assert.equal(record?.internal, 2);
  });

  test('saves the header and the truncated transactions as a readable binlog', async (t) => {
    const { layout, rewind, size } = await aFormerPrimary(t);
    const outcome = await rewind();
    assert.ok(outcome.kind === 'cut');
    assert.deepEqual((await readdir(outcome.evidence)).sort(), [
      'binlog.000001.tail',
      'manifest.json',
    ]);
    await writeFile(path.join(outcome.evidence, 'index'), './binlog.000001.tail\n');
    const saved = await scanBinlog(outcome.evidence, 'index');
    assert.equal(saved.content.toString(), `${UUID}:3-4`);
    assert.ok((saved.lastFile?.size ?? 0) < size);
    const manifest = JSON.parse(
      await readFile(path.join(outcome.evidence, 'manifest.json'), 'utf8'),
    );
    assert.deepEqual([manifest.epoch, manifest.content], [7, `${UUID}:3-4`]);
    assert.equal((await readdir(layout.evidence)).length, 1);
  });

  for (const stage of STAGES) {
    test(`is completed by the next call after a crash at the stage "${stage}"`, async (t) => {
      const { layout, rewind, uuid, size, offset } = await aFormerPrimary(t);
      await assert.rejects(rewind(stage), /the agent dies/u);
      const isCut = stage === 'truncated' || stage === 'cut';
      const { lastFile } = await scanBinlog(layout.data, 'binlog.index');
      assert.equal(lastFile?.size, isCut ? offset : size);
      if (isCut)
        assert.notEqual(
          await uuid(),
          UUID,
          'a cut file and the old uuid never come together (I11)',
        );
      assert.equal(
        (await readdir(layout.evidence)).length,
        1,
        'evidence comes before everything else',
      );
      if (isCut) {
        // The record makes the next start of mysqld verify the rewind.
        assert.equal((await readUnverifiedRewind(layout))?.state, 'cut');
        assert.equal((await rewind()).kind, 'nothing');
      } else assert.equal((await rewind()).kind, 'cut');
      assert.equal(await content(layout), `${UUID}:1-2`);
      assert.notEqual(await uuid(), UUID);
      const record = await readUnverifiedRewind(layout);
      assert.deepEqual([record?.state, record?.internal, record?.offset], ['cut', 2, offset]);
    });
  }

  test('is discarded if it was interrupted before the truncation', async (t) => {
    const { layout, rewind } = await aFormerPrimary(t);
    await assert.rejects(rewind('intent'), /the agent dies/u);
    assert.equal(await readUnverifiedRewind(layout), null);
    assert.equal(await content(layout), `${UUID}:1-4`);
  });

  test('that runs twice before a start expects both truncations to be rolled back', async (t) => {
    const { layout, rewind } = await aFormerPrimary(t);
    await rewind();
    const marker = new StartMarker(layout.startsFile);
    const less = parseGtidSet(`${UUID}:1`);
    const second = await rewindBinlog(layout, marker, {
      beyond: (set) => subtractGtids(set, less),
      epoch: 8,
      reason: 'a test',
    });
    assert.equal(second.kind, 'cut');
    const record = await readUnverifiedRewind(layout);
    assert.deepEqual([record?.internal, record?.expected.toString()], [3, `${UUID}:1`]);
  });

  for (const stage of STAGES) {
    test(`keeps a record that matches the binlog if a second one crashes at "${stage}"`, async (t) => {
      const { layout, rewind } = await aFormerPrimary(t);
      await rewind();
      const first = await readUnverifiedRewind(layout);
      const second = rewindBinlog(layout, new StartMarker(layout.startsFile), {
        beyond: (set) => subtractGtids(set, parseGtidSet(`${UUID}:1`)),
        epoch: 8,
        reason: 'a test',
        onStage: (reached) => {
          if (reached === stage) throw new Error(`the agent dies after ${stage}`);
        },
      });
      await assert.rejects(second, /the agent dies/u);
      const record = await readUnverifiedRewind(layout);
      assert.equal(record?.expected.toString(), await content(layout));
      if (stage === 'truncated' || stage === 'cut')
        assert.deepEqual([record?.epoch, record?.internal], [8, 3]);
      else assert.deepEqual(record, first);
      assert.deepEqual(
        await readUnverifiedRewind(layout),
        record,
        'whoever asks again is told the same',
      );
    });
  }

  test('is refused after an earlier rewind of the same data has failed', async (t) => {
    const { layout, rewind } = await aFormerPrimary(t);
    await rewind();
    const record = await readUnverifiedRewind(layout);
    assert.ok(record !== null);
    await failRewind(layout, record, 'gtid_executed is too large');
    const again = await rewind();
    assert.deepEqual(
      [again.kind, again.kind === 'refuse' && again.rule],
      ['refuse', 'rewind-failed'],
    );
  });

  test('whose record is damaged counts as failed', async (t) => {
    const { layout, rewind } = await aFormerPrimary(t);
    await rewind();
    for (const damage of ['', '{', '{"formatVersion":2}', '{"formatVersion":1,"state":"cut"}']) {
      await writeFile(path.join(layout.data, 'radondb-rewind.json'), damage);
      assert.equal((await readUnverifiedRewind(layout))?.state, 'failed', damage);
      const again = await rewind();
      assert.equal(again.kind === 'refuse' && again.rule, 'rewind-failed');
    }
  });

  test('reads the numbers of rolled-back transactions from the crash recovery log', () => {
    const line = (text: string) =>
      `2026-11-27T16:47:20.1Z 0 [Note] [MY-013911] [Server] Crash recovery finished in InnoDB engine. ${text}`;
    for (const [text, internal, xa] of [
      ['Successfully rolled back 4 internal transaction(s). ', 4, 0],
      ['Successfully committed 3, rolled back 1 internal transaction(s). ', 1, 0],
      ['Successfully committed 3 internal transaction(s). ', 0, 0],
      ['Successfully rolled back 2 XA transaction(s). ', 0, 2],
      ['Successfully committed 1, rolled back 2, prepared 3 XA transaction(s). ', 0, 2],
      [
        'Successfully rolled back 5 internal transaction(s). Successfully rolled back 1 XA transaction(s). ',
        5,
        1,
      ],
      [
        'Successfully rolled back 5 internal transaction(s). Successfully committed 1 XA transaction(s). ',
        5,
        0,
      ],
      ['No attempts to commit, rollback or prepare any transactions.', 0, 0],
    ] as const)
      assert.partialDeepStrictEqual(rolledBackIn(line(text)), { internal, xa }, text);
    const both =
      'Successfully committed 3 internal transaction(s). Successfully committed 1, rolled back 2 XA transaction(s). ';
    assert.deepEqual(rolledBackIn(line(both)), { internal: 0, xa: 2, committed: 4 });
  });

  test('that is refused changes nothing', async (t) => {
    const { layout, rewind, uuid, size } = await aFormerPrimary(t);
    await new StartMarker(layout.startsFile).beforeStart({ logFrom: 0, binlog: null, relayed: '' });
    assert.equal((await rewind()).kind, 'refuse');
    assert.equal((await scanBinlog(layout.data, 'binlog.index')).lastFile?.size, size);
    assert.equal(await uuid(), UUID);
    assert.deepEqual(
      [await readUnverifiedRewind(layout), await readdir(layout.evidence)],
      [null, []],
    );
  });
});
