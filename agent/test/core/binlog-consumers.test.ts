import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gtids } from '../../../lib/backup/test/archiver/an-archive.ts';
import {
  disconnected,
  measured,
  retainedConsumers,
  withoutReplaced,
  withProgress,
  withRefusal,
} from '../../src/ha/core/binlog-consumers.ts';

const DAY = 86_400_000;
const stream = (position: string, more = {}) => ({
  ...{ user: 'cdc', host: '%', serverId: 7, address: '10.0.0.1', commitMs: 0 },
  ...{ position: String(gtids(position)), retainedAfter: '', ...more },
});
const behind = (known, committed: string, atMs: number) =>
  measured(known, { gtids: gtids(committed), atMs });

test('the lag counts from when a consumer last had everything, not from an idle period', () => {
  let known = behind(withProgress([], stream('1-5', { commitMs: 10 }), 20), '1-5', DAY);
  assert.equal(known[0].lagMs, 0);
  known = withProgress(known, stream('1-5', { commitMs: 10 }), DAY + 1_000);
  known = behind(known, '1-8', DAY + 3_000);
  assert.deepEqual([known[0].lagMs, known[0].transactionsBehind], [3_000, 3]);
  known = withProgress(known, stream('1-6', { commitMs: DAY + 2_000 }), DAY + 4_000);
  assert.equal(behind(known, '1-8', DAY + 5_000)[0].lagMs, 3_000);
});

test('records a refusal for a known consumer, and never adds a consumer for one', () => {
  const known = withProgress([], stream('1'), 0);
  assert.deepEqual(withRefusal(known, { user: 'cdc', serverId: 8 }, 'No'), known);
  const refused = withRefusal(disconnected(known), { user: 'cdc', serverId: 7 }, 'No');
  assert.equal(refused[0].error, 'No');
  assert.equal(withProgress(refused, stream('1'), 1)[0].error, undefined);
  assert.deepEqual(withProgress([], stream('1', { serverId: 0 }), 0), []);
});

test('a consumer is forgotten after a week, without its entitlement, or to make room', () => {
  let known = withProgress([], stream('1'), 0);
  assert.equal(retainedConsumers(known, [{ user: 'cdc' }], 6 * DAY).length, 1);
  assert.equal(retainedConsumers(known, [{ user: 'cdc' }], 7 * DAY).length, 0);
  assert.equal(retainedConsumers(known, [{ user: 'other' }], 0).length, 0);
  for (let serverId = 100; serverId < 120; serverId += 1)
    known = withProgress(known, stream('1', { serverId, ending: { error: null } }), serverId);
  // The limit of 16 keeps the connected consumer 7 and the 15 newest others, 105 to 119.
  assert.deepEqual([known.length, known[0].serverId, known[1].serverId], [16, 7, 105]);
});

test('changing server IDs displace no other account, and can count as one consumer', () => {
  const ended = (more) => stream('1', { ending: { error: null }, ...more });
  let known = withProgress(withProgress([], ended({}), 0), ended({ serverId: 8 }), 1);
  for (let serverId = 100; serverId < 120; serverId += 1)
    known = withProgress(known, ended({ user: 'airbyte', serverId }), serverId);
  assert.equal(withoutReplaced(known).length, 16);
  assert.deepEqual(
    withoutReplaced(known, ['airbyte']).map((it) => it.serverId),
    [119, 7, 8],
  );
});
