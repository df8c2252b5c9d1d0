import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { asJson } from '../../src/backups/marks.ts';
import { StoreError } from '../../src/store/store.ts';
import { TIMELINE } from '../archiver/an-archive.ts';
import { DAY, flipLastByte, keysOf, twoStores } from './two-stores.ts';

const ONE_DAY = { windowMs: DAY * 1_000 };
const dataOf = ({ id }) => `${backupFolder(TIMELINE, id)}data.tar.zst`;
const deny = (refused, pattern) => (method, key) => {
  if (method === refused && pattern.test(key)) throw new StoreError('STORE_DENIED', 'denied');
};

/** Two verified backups are copied, and the older one is about to expire. */
async function twoCopied() {
  const world = twoStores();
  const backups = [world.backUp(10), world.backUp(20, 11)];
  const segment = world.archive(11);
  for (const { id, gtids, consistentAt: verifiedAt } of backups) {
    const verdict = { formatVersion: 1, verifiedAt, gtids, tables: 1 };
    world.first.set(`${backupFolder(TIMELINE, id)}verified.json`, asJson(verdict));
  }
  await world.copy(ONE_DAY);
  world.clock.second = 2 * DAY;
  return { ...world, backups, segment };
}

test('B8: no backup expires for a damaged copy, which a requested pass replaces', async () => {
  const { first, second, copy, backups } = await twoCopied();
  const key = dataOf(backups[1]);
  flipLastByte(second, key);
  const { problem } = await copy(ONE_DAY);
  assert.deepEqual([problem?.reason, keysOf(second, /data/).length], ['CopyDamaged', 2]);
  assert.equal((await copy({ ...ONE_DAY, isComplete: true })).problem, undefined);
  assert.deepEqual(second.objects.get(key).content, first.objects.get(key).content);
  assert.deepEqual(keysOf(second, /data|failed/), [key]);
});

for (const side of ['first', 'second'])
  test(`the copy of a segment is whole after it was truncated in the ${side} store`, async () => {
    const world = await twoCopied();
    const { content } = world.first.objects.get(world.segment);
    world[side].set(world.segment, content.subarray(0, -5));
    await world.copy();
    assert.deepEqual(world.second.objects.get(world.segment).content, content);
  });

test('a backup is copied as soon as the first store allows it again', async () => {
  const { first, copy, backUp } = await twoCopied();
  backUp(30, 11);
  first.before = deny('get', /data/);
  assert.match((await copy()).problem.message, /denied/);
  first.before = () => {};
  assert.equal((await copy()).moved.backups, 1);
});

test('a refused deletion is reported until it succeeds', async () => {
  const { second, copy } = await twoCopied();
  second.before = deny('delete', /./);
  for (let pass = 0; pass < 2; pass += 1)
    assert.match((await copy(ONE_DAY)).retentionProblem ?? '', /denied/);
  second.before = () => {};
  assert.equal((await copy(ONE_DAY)).retentionProblem, undefined);
  assert.equal(keysOf(second, /data/).length, 1);
});
