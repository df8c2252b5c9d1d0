import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, suite, test } from 'node:test';
import { EMPTY_GTIDS, type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api';
import { LogBuilder, OTHER_UUID, UUID } from '../../../lib/mysql/test/binlog/log-builder.ts';
import { decideRewind, type RewindDecision, whyNotRewound } from '../../src/ha/core/rewind.ts';
import { readRewindFacts } from '../../src/ha/mysqld/files/rewind.ts';
import { StartMarker } from '../../src/ha/mysqld/files/start-marker.ts';
import { mysqldLayout } from '../../src/ha/mysqld/layout.ts';

let root: string;
before(async () => {
  root = await mkdtemp(path.join(tmpdir(), 'rewind-'));
});
after(async () => await rm(root, { recursive: true, force: true }));

let made = 0;

interface Case {
  readonly files: readonly Buffer[];
  /** The surviving transactions, by default 1 and 2. The rest of the binlog is void. */
  readonly happened?: string;
  readonly starts?: 'came up' | 'died' | 'none' | 'unreadable' | 'in another boot';
  readonly origin?: string;
}

/** Writes a member's files as a SIGKILL leaves them, and runs the agent's decision on them. */
async function decide(of: Case): Promise<RewindDecision> {
  made += 1;
  const layout = mysqldLayout(path.join(root, String(made)));
  await writeMember(layout, of);
  const happened = parseGtidSet(of.happened ?? `${UUID}:1-2`);
  const beyond = (content: GtidSet): GtidSet => subtractGtids(content, happened);
  return decideRewind(await readRewindFacts(layout, new StartMarker(layout.startsFile), beyond));
}

async function writeMember(layout: ReturnType<typeof mysqldLayout>, of: Case): Promise<void> {
  const { mkdir } = await import('node:fs/promises');
  await mkdir(layout.data, { recursive: true });
  await mkdir(path.dirname(layout.startsFile), { recursive: true });
  const names = of.files.map((_, i) => `binlog.${String(i + 1).padStart(6, '0')}`);
  for (const [i, bytes] of of.files.entries())
    await writeFile(path.join(layout.data, names[i] ?? ''), bytes);
  await writeFile(path.join(layout.data, 'binlog.index'), names.map((n) => `./${n}\n`).join(''));
  if (of.origin !== undefined)
    await writeFile(
      path.join(layout.data, 'radondb-base.json'),
      JSON.stringify({ notInBinlog: of.origin }),
    );
  const marker = new StartMarker(layout.startsFile);
  const starts = of.starts ?? 'came up';
  if (starts === 'unreadable') await writeFile(layout.startsFile, '{"unfinishedStarts":"none"}');
  if (starts === 'in another boot')
    await writeFile(layout.startsFile, '{"unfinishedStarts":0,"bootId":"another"}');
  if (starts === 'came up' || starts === 'died')
    await marker.beforeStart({ logFrom: 0, binlog: null, relayed: '' });
  if (starts === 'came up') await marker.afterStart();
}

const begun = () => new LogBuilder().format().previous([]);
const two = () => begun().transaction(1).transaction(2);

async function refuses(rule: string, of: Case): Promise<void> {
  const decision = await decide(of);
  assert.equal(decision.kind, 'refuse', JSON.stringify(decision));
  assert.equal(decision.kind === 'refuse' ? decision.rule : '', rule);
}

suite('the end of a former primary’s binlog', () => {
  test('is cut where the first void transaction begins', async () => {
    const log = two();
    const offset = log.size;
    log.transaction(3).gtid(4).event(40, Buffer.alloc(90));
    log
      .gtid(5)
      .query('CREATE TABLE t (id INT)', { ddlXid: true })
      .taggedGtid(1, 'radondb')
      .query('BEGIN')
      .xid();
    const decision = await decide({
      files: [log.bytes],
      origin: `${OTHER_UUID}:1-9`,
      happened: `${UUID}:1-2,${OTHER_UUID}:1-9`,
    });
    assert.ok(decision.kind === 'cut');
    assert.equal(decision.offset, offset);
    assert.equal(decision.void_.toString(), `${UUID}:3-5:radondb:1`);
    assert.equal(decision.expected.toString(), `${UUID}:1-2,${OTHER_UUID}:1-9`);
    assert.equal(decision.internal, 4);
    assert.deepEqual([decision.voidXids, decision.preparedXids], [[], []]);
  });

  test('is cut after a reboot, also if it ends in blocks that were never written', async () => {
    const files = [Buffer.concat([two().transaction(3).bytes, Buffer.alloc(8192)])];
    const decision = await decide({ files, starts: 'in another boot' });
    assert.ok(decision.kind === 'cut');
    assert.deepEqual([decision.offset, decision.internal], [two().size, 1]);
  });

  test('is left alone if it has no void transaction', async () => {
    assert.equal((await decide({ files: [two().bytes], starts: 'died' })).kind, 'nothing');
    assert.equal((await decide({ files: [], starts: 'none' })).kind, 'nothing');
  });

  test('is left alone if the only void transaction is incomplete, which mysqld trims itself', async () => {
    const whole = two();
    const from = whole.size;
    const { bytes } = whole.transaction(3);
    for (let size = from; size < bytes.length; size += 11)
      assert.equal(
        (await decide({ files: [bytes.subarray(0, size)] })).kind,
        'nothing',
        `at ${size}`,
      );
    assert.equal((await decide({ files: [bytes] })).kind, 'cut');
  });

  test('is cut at the first void transaction even if the last one is incomplete', async () => {
    const log = two();
    const offset = log.size;
    const { bytes } = log.transaction(3).transaction(4);
    const decision = await decide({ files: [bytes.subarray(0, -7)] });
    assert.ok(decision.kind === 'cut');
    assert.deepEqual([decision.offset, decision.internal], [offset, 1]);
  });

  test('names the XIDs that must not stay prepared', async () => {
    const xid = Buffer.from([0, 7, 0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0, 0x61, 0x62, 0x63]);
    const log = two()
      .gtid(3)
      .query("XA START X'6162',X'63',7")
      .query("XA END X'6162',X'63',7")
      .event(38, xid);
    const decision = await decide({ files: [log.bytes] });
    assert.ok(decision.kind === 'cut');
    assert.deepEqual(decision.voidXids, ['7:6162:63']);
    assert.equal(decision.internal, 0, 'it is not internal to the server');
  });
});

suite('the XA transactions that must stay prepared after a rewind', () => {
  const prepare = (log: LogBuilder, number: number, global: number, onePhase = 0) =>
    log
      .gtid(number)
      .query('XA START')
      .event(38, Buffer.from([onePhase, 7, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, global, 0x63]));

  test('are those prepared and not ended before the truncation point', async () => {
    const log = begun();
    prepare(prepare(prepare(log, 1, 0x61), 2, 0x62), 3, 0x64, 1);
    log.gtid(4).query("XA ROLLBACK X'61',X'63',7");
    prepare(log, 5, 0x65);
    const decision = await decide({ files: [log.bytes], happened: `${UUID}:1-4` });
    assert.ok(decision.kind === 'cut');
    assert.deepEqual([decision.preparedXids, decision.voidXids], [['7:62:63'], ['7:65:63']]);
  });
});

suite('a rewind is refused', () => {
  const tail = () => two().transaction(3);

  test('when a start since the crash has failed, possibly during recovery', async () => {
    await refuses('started-since-crash', { files: [tail().bytes], starts: 'died' });
  });

  test('when the start history is missing or unreadable', async () => {
    await refuses('starts-unknown', { files: [tail().bytes], starts: 'none' });
    await refuses('starts-unknown', { files: [tail().bytes], starts: 'unreadable' });
  });

  test('when mysqld had closed the file', async () => {
    const closed = new LogBuilder().format({ closed: true }).previous([]).transaction(3);
    await refuses('file-not-in-use', { files: [closed.bytes] });
  });

  test('when the file was ended by a Rotate or Stop event', async () => {
    await refuses('file-ended', { files: [tail().event(4, Buffer.alloc(20)).bytes] });
    await refuses('file-ended', { files: [tail().event(3, Buffer.alloc(0)).bytes] });
  });

  test('when the tail begins before the last file', async () => {
    const last = new LogBuilder().format().previous([{ uuid: UUID, intervals: [[1, 3]] }]);
    await refuses('before-last-file', { files: [tail().bytes, last.bytes] });
    await refuses('before-last-file', { files: [tail().bytes, last.transaction(4).bytes] });
  });

  test('when mysqld died while creating the next file', async () => {
    await refuses('before-last-file', { files: [tail().bytes, Buffer.alloc(0)] });
  });

  test('when void transactions came from a clone or a restore', async () => {
    await refuses('before-last-file', { files: [tail().bytes], origin: `${OTHER_UUID}:1` });
    await refuses('before-last-file', { files: [], origin: `${OTHER_UUID}:1` });
  });

  test('when a valid transaction follows a void one', async () => {
    await refuses('survivor-behind-void', { files: [tail().bytes], happened: `${UUID}:1:3` });
  });

  test('when a transaction has no GTID', async () => {
    const anonymous = (log: LogBuilder) => log.event(34, Buffer.alloc(42)).query('BEGIN').xid();
    await refuses('anonymous', { files: [anonymous(tail()).bytes] });
    await refuses('anonymous', { files: [anonymous(two()).bytes] });
  });

  test('when a void transaction is not one that InnoDB rolls back', async () => {
    const ends: readonly ((log: LogBuilder) => LogBuilder)[] = [
      (log) => log.query('BEGIN').query('INSERT INTO m VALUES (1)').query('COMMIT'),
      (log) => log.query('CREATE TABLE m (id INT) ENGINE=MyISAM'),
      (log) => log.query("XA COMMIT X'61',X'',1"),
      (log) => log.query("XA ROLLBACK X'61',X'',1"),
      (log) => log.query('BEGIN').transaction(9),
    ];
    for (const end of ends) await refuses('not-atomic', { files: [end(two().gtid(3)).bytes] });
    const before = two();
    assert.equal(
      (
        await decide({
          files: [ends[0]?.(before.gtid(3)).bytes ?? Buffer.alloc(0)],
          happened: `${UUID}:1-3`,
        })
      ).kind,
      'nothing',
      'a valid non-atomic transaction needs no rewind',
    );
  });

  test('when the file is damaged before its end', async () => {
    const log = two();
    const at = log.size + 30;
    const { bytes } = log.transaction(3).transaction(4);
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    const tooShort = Buffer.alloc(30);
    tooShort.writeUInt32LE(5, 9);
    await refuses('unreadable', { files: [bytes] });
    await refuses('unreadable', {
      files: [Buffer.concat([tail().bytes, tooShort])],
    });
  });

  test('when the file is encrypted', async () => {
    await refuses('unreadable', { files: [Buffer.from([0xfd, 0x62, 0x69, 0x6e, 1, 2, 3])] });
  });
});

suite('the verification of a rewind', () => {
  const expected = {
    expected: parseGtidSet(`${UUID}:1-2`),
    internal: 2,
    voidXids: ['7:61:'],
    preparedXids: ['1:62:'],
  };
  const seen = { executed: parseGtidSet(`${UUID}:1-2`), rolledBack: 2, prepared: ['1:62:'] };

  test('passes when the server has exactly the expected transactions', () => {
    assert.equal(whyNotRewound(expected, seen), null);
    assert.equal(
      whyNotRewound(expected, { ...seen, rolledBack: 5 }),
      null,
      'prepared and not yet in the binlog',
    );
  });

  test('fails when gtid_executed has extra or missing transactions', () => {
    for (const executed of [parseGtidSet(`${UUID}:1-3`), parseGtidSet(`${UUID}:1`), EMPTY_GTIDS])
      assert.match(whyNotRewound(expected, { ...seen, executed }) ?? '', /gtid_executed/u);
  });

  test('fails when recovery rolled back fewer transactions than were truncated', () => {
    assert.match(whyNotRewound(expected, { ...seen, rolledBack: 1 }) ?? '', /rolled back 1/u);
  });

  test('fails when a prepared transaction is missing, as after an interrupted XA ROLLBACK', () => {
    assert.match(whyNotRewound(expected, { ...seen, prepared: [] }) ?? '', /1:62: are no longer/u);
  });

  test('passes when a void XID is also among those that must stay prepared', () => {
    const again = { ...expected, voidXids: ['1:62:'] };
    assert.equal(whyNotRewound(again, seen), null);
  });

  test('fails when a truncated transaction is still prepared', () => {
    assert.match(whyNotRewound(expected, { ...seen, prepared: ['7:61:'] }) ?? '', /7:61:/u);
  });
});
