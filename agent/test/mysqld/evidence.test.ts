import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import { parseGtidSet } from '@radondb/api';
import { LogBuilder, UUID } from '../../../lib/mysql/test/binlog/log-builder.ts';
import { pruneEvidence } from '../../src/features/disk-space/evidence-retention.ts';
import { saveEvidence } from '../../src/ha/mysqld/files/evidence.ts';
import { type MysqldLayout, mysqldLayout } from '../../src/ha/mysqld/layout.ts';

const VOID = { content: parseGtidSet(`${UUID}:2`), reason: 'errant', epoch: 7 };

/** A member that is down, with three transactions in two binlog files. */
async function aMember(t: TestContext): Promise<MysqldLayout> {
  const root = await mkdtemp(path.join(tmpdir(), 'evidence-'));
  t.after(async () => await rm(root, { recursive: true, force: true }));
  const layout = mysqldLayout(root);
  await mkdir(layout.data);
  await mkdir(path.join(layout.evidence, 'raft-1'), { recursive: true });
  const first = new LogBuilder().format().previous([]).transaction(1).transaction(2);
  await writeFile(path.join(layout.data, 'binlog.000001'), first.bytes);
  const second = new LogBuilder().format().previous([]).transaction(3);
  await writeFile(path.join(layout.data, 'binlog.000002'), second.bytes);
  await writeFile(path.join(layout.data, 'binlog.index'), './binlog.000001\n./binlog.000002\n');
  return layout;
}

const saved = async ({ evidence }: MysqldLayout): Promise<readonly string[]> =>
  (await readdir(evidence)).filter((name) => name.startsWith('epoch-'));

suite('evidence', () => {
  test('is saved only once for the same GTIDs', async (t) => {
    const layout = await aMember(t);
    const folder = await saveEvidence(layout, VOID);
    assert.deepEqual((await readdir(folder)).sort(), ['binlog.000001', 'manifest.json']);
    assert.equal(await saveEvidence(layout, VOID), folder);
    assert.equal(await saveEvidence(layout, { ...VOID, epoch: 8, reason: 'a rebuild' }), folder);
    assert.equal((await saved(layout)).length, 1);
  });

  test('leaves no files if it is aborted', async (t) => {
    const layout = await aMember(t);
    const given = AbortSignal.abort(new Error('another epoch'));
    await assert.rejects(saveEvidence(layout, VOID, given), /another epoch/u);
    assert.deepEqual(await saved(layout), []);
  });

  test('is saved separately for different GTIDs', async (t) => {
    const layout = await aMember(t);
    const folder = await saveEvidence(layout, VOID);
    const more = { ...VOID, epoch: 8, content: parseGtidSet(`${UUID}:2-3`) };
    assert.notEqual(await saveEvidence(layout, more), folder);
    assert.equal((await saved(layout)).length, 2);
  });

  test('is saved again if its manifest is missing', async (t) => {
    const layout = await aMember(t);
    const folder = await saveEvidence(layout, VOID);
    await rm(path.join(folder, 'manifest.json'));
    assert.notEqual(await saveEvidence(layout, { ...VOID, epoch: 8 }), folder);
  });

  test('leaves no files after a failure, so that retries cannot fill the disk', async (t) => {
    const layout = await aMember(t);
    await writeFile(path.join(layout.data, 'binlog.000002'), 'damaged');
    await assert.rejects(saveEvidence(layout, VOID), { code: 'BINLOG_CORRUPT' });
    assert.deepEqual(await saved(layout), []);
  });
});

test('a saved relay log does not replace the binlog with the same GTIDs', async (t) => {
  const layout = await aMember(t);
  await saveEvidence(layout, { ...VOID, only: 'relay-log' });
  assert.ok((await readdir(await saveEvidence(layout, VOID))).includes('binlog.000001'));
});

test('evidence that may be pruned does not replace evidence that must be kept', async (t) => {
  const layout = await aMember(t);
  const folder = await saveEvidence(layout, { ...VOID, unacknowledged: true });
  assert.notEqual(await saveEvidence(layout, { ...VOID, epoch: 8 }), folder);
});

test('evidence of an earlier release is reused only for the same reason', async (t) => {
  const layout = await aMember(t);
  const folder = await saveEvidence(layout, VOID);
  await writeFile(
    path.join(folder, 'manifest.json'),
    JSON.stringify({ ...VOID, content: `${UUID}:2` }),
  );
  assert.equal(await saveEvidence(layout, VOID), folder);
  assert.notEqual(await saveEvidence(layout, { ...VOID, epoch: 8, reason: 'other' }), folder);
});

test('binlogs that precede the evidence are not read', async (t) => {
  const layout = await aMember(t);
  await writeFile(path.join(layout.data, 'binlog.000001'), 'damaged');
  const folder = await saveEvidence(layout, { ...VOID, content: parseGtidSet(`${UUID}:3`) });
  assert.ok((await readdir(folder)).includes('binlog.000002'));
});

test('pruning removes the oldest unacknowledged evidence, and reports the rest', async (t) => {
  const layout = await aMember(t);
  const acknowledged = await saveEvidence(layout, { ...VOID, only: 'binlog' });
  const void_ = await saveEvidence(layout, { ...VOID, epoch: 8, unacknowledged: true });
  const raft = path.join(layout.evidence, 'raft-2020-01-01T00-00-00-000Z');
  await mkdir(raft);
  await writeFile(path.join(raft, 'log'), Buffer.alloc(100_000));
  const logged: string[] = [];
  const prune = (maxEvidenceBytes: number | undefined, days: number) =>
    pruneEvidence({
      config: { directory: layout.root, maxEvidenceBytes },
      clock: { unixMs: () => Date.now() + days * 86_400_000 },
      log: { warn: ({ folder }: { folder: string }) => logged.push(folder) },
      counter: () => ({ inc: () => {} }),
    } as never);
  assert.deepEqual([await prune(undefined, 999), await prune(1e6, 999), logged], [[], [], []]);
  assert.deepEqual([await prune(50_000, 999), logged], [[], [raft]]);
  await prune(1, 0.9);
  assert.deepEqual(logged, [raft]);
  const [finding] = await prune(1, 999);
  assert.deepEqual(logged, [raft, void_]);
  assert.deepEqual((await readdir(layout.evidence)).sort(), [
    path.basename(acknowledged),
    'raft-1',
  ]);
  assert.ok(finding?.message.includes(path.basename(acknowledged)));
});
