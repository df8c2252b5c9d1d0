import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { backupFolder } from '@radondb/api/backup';
import { describeTimelines } from '../../src/restore/describe.ts';
import { writeRelayFile } from '../../src/restore/relay-file.ts';
import { readPlan } from '../../src/restore/source.ts';
import {
  aFolder,
  aMember,
  aTransaction,
  commitMsOf,
  gtids,
  TIMELINE,
} from '../archiver/an-archive.ts';
import { MemoryStore } from '../archiver/memory-store.ts';

const timeOf = (minute) => new Date(commitMsOf(minute * 60)).toISOString();
const SUMMARIZED = { chapterKeys: 1, fewestKeys: 1 };

/**
 * Transaction n commits in minute n, unless `dated` says otherwise. A binlog file has three.
 * @param backups the minute that each claims, by its last transaction
 */
async function aHistory(t, { dated = {}, backups = { 1: 1 }, segmentBytes = 1, storedAt = 999 }) {
  const [store, member] = [new MemoryStore(), aMember(t)];
  store.now = () => commitMsOf(storedAt * 60);
  for (let n = 1; n <= 12; n += 1) {
    member.log(n, aTransaction(n, 90, commitMsOf((dated[n] ?? n) * 60)));
    if (n % 3 === 0) member.rotate();
  }
  await member.archive(store, '1-12', { segmentBytes });
  for (const [last, minute] of Object.entries(backups)) {
    const manifest = store.addBackup(Number(last), gtids(`1-${last}`));
    const json = JSON.stringify({ ...manifest, consistentAt: timeOf(minute) });
    store.set(`${backupFolder(TIMELINE, manifest.id)}manifest.json`, Buffer.from(json));
  }
  const restore = async (minute, limits = undefined) => {
    const point = restorePointOf({ time: timeOf(minute) });
    const plan = await readPlan(store, TIMELINE, point, { limits });
    const lastOf = (set) => Number(/\d+$/.exec(String(set))?.[0] ?? 0);
    let last = lastOf(plan.backup.gtids);
    const warnings = [...plan.warnings];
    for (const span of plan.spans) {
      const options = { path: join(aFolder(t), 'relay'), applied: gtids(`1-${last}`), point };
      const file = await writeRelayFile(store, span, options);
      last = Math.max(last, lastOf(file.gtids));
      warnings.push(file.warning ?? '');
      if (file.reachesPoint) break;
    }
    return `${last} ${warnings.join('')}`.trim();
  };
  return Object.assign(restore, { store });
}

test('with right clocks, every time is reached without a warning', async (t) => {
  for (const segmentBytes of [1, 1e6]) {
    const restore = await aHistory(t, { backups: { 1: 1, 5: 5.2 }, segmentBytes });
    for (let n = 1; n < 12; n += 1) assert.equal(await restore(n + 0.5, SUMMARIZED), String(n));
  }
});

test('a commit from a fast clock does not end a restore silently', async (t) => {
  const restore = await aHistory(t, { dated: { 3: 11 } });
  for (const limits of [undefined, SUMMARIZED])
    assert.match(await restore(10.5, limits), /^2 .*before the target.*00:11:00/);
  assert.equal(await restore(11.5), '11');
  const last = await aHistory(t, { dated: { 12: 60 }, storedAt: 12 });
  assert.match(await last(30), /^11 .*before the target/);
  const merged = await aHistory(t, { dated: { 10: 60 }, segmentBytes: 1e6 });
  assert.match(await merged(30), /^9 .*leaves out .*:12/);
});

test('such a commit does not matter once a backup has it', async (t) => {
  for (const n of [4, 5]) {
    const restore = await aHistory(t, { dated: { [n]: 60 }, backups: { 1: 1, 5: 5 } });
    assert.equal(await restore(10.5), '10');
  }
});

test('a backup from a slow clock does not bring later transactions silently', async (t) => {
  const backups = { 1: 1, 8: 4 };
  const restore = await aHistory(t, { backups });
  for (const limits of [undefined, SUMMARIZED]) assert.equal(await restore(5.5, limits), '5');
  const merged = await aHistory(t, { backups, segmentBytes: 1e6 });
  assert.match(await merged(7.5), /^8 .*already contains .*:8/);
  const alone = await aHistory(t, { backups: { 8: 4 } });
  await assert.rejects(alone(5.5), { code: 'TargetUnreachable', message: /earliest .*00:08:00/ });
});

test('a recoverable period begins at the first time that a restore accepts', async (t) => {
  const restore = await aHistory(t, { backups: { 8: 4 } });
  const [{ recoverable }] = await describeTimelines(restore.store, TIMELINE);
  assert.deepEqual(recoverable, [{ from: timeOf(8), to: timeOf(12) }]);
  for (const limits of [undefined, SUMMARIZED]) assert.equal(await restore(8, limits), '8');
});

test('a time that only a summary offers is refused with two ways that work', async (t) => {
  const restore = await aHistory(t, { backups: { 8: 4 } });
  const limits = { chapterKeys: 500, fewestKeys: 1 };
  const { message } = await restore(5, limits).catch((error) => error);
  assert.ok(message.includes(`can be restored is ${timeOf(8)}`), message);
  assert.equal(await restore(8, limits), '8');
  const [, backup] = /"--backup (\S+)"/.exec(message);
  const plan = await readPlan(restore.store, { ...TIMELINE, backup }, { kind: 'backup-end' });
  assert.equal(plan.backup.gtids, String(gtids('1-8')));
});
