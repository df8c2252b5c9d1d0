import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGtidSet } from '@radondb/api/gtid';
import { dumpRequest } from '@radondb/mysql/binlog';
import * as fc from 'fast-check';
import { queryPayload } from '../../../../lib/proxy/src/protocol/commands.ts';
import { CLIENT_QUERY_ATTRIBUTES } from '../../../../lib/proxy/src/protocol/flags.ts';
import { grantsQuery, readCommand } from '../../../src/features/change-data-capture/commands.ts';
import {
  readSettings,
  suppliers,
  unknownGtids,
} from '../../../src/features/change-data-capture/supply.ts';

const [A, B, C] = ['a', 'b', 'c'].map((it) => `${it.repeat(8)}-0000-0000-0000-000000000000`);

test('a request for the binlog is read as it was written', () => {
  const has = parseGtidSet(`${A}:1-5:7:tag:3,${B}:9`);
  const options = { serverId: 2 ** 32 - 1, stopsAtEnd: false, wantsHeartbeatV2: true };
  const { request } = readCommand(dumpRequest(has, options), 0);
  assert.deepEqual({ ...request, has: String(request.has) }, { ...options, has: String(has) });
});

test('a damaged request is refused or read, and never relayed', async () => {
  const valid = dumpRequest(parseGtidSet(`${A}:1-5:tag:3`));
  const place = fc.integer({ min: 1, max: valid.length - 1 });
  await fc.assert(
    fc.property(place, fc.nat(255), place, (at, byte, length) => {
      const damaged = Buffer.from(valid).fill(byte, at, at + 1);
      assert.match(readCommand(damaged, 0).kind, /^(dump|refusal)$/);
      assert.equal(readCommand(damaged.subarray(0, length), 0).kind, 'refusal');
    }),
    { seed: 39, numRuns: 2_000 },
  );
});

test('only the statements that ask about replication are answered differently', () => {
  for (const capabilities of [0, CLIENT_QUERY_ATTRIBUTES])
    for (const [sql, kind] of [
      ['SHOW GRANTS', 'show-grants'],
      ['show /* gh-ost */ grants for current_user()', 'show-grants'],
      ['/* tool */ SHOW GRANTS FOR CURRENT_USER;', 'show-grants'],
      ['SHOW GRANTS FOR app', 'relay'],
      ["SELECT 'show grants'", 'relay'],
      ['SELECT @@global.gtid_purged', 'select-purged'],
      ['SELECT @@global.gtid_purged, 1', 'relay'],
      ['SELECT @@global.rpl_semi_sync_source_enabled', 'error'],
    ])
      assert.equal(readCommand(queryPayload(sql, capabilities), capabilities).kind, kind, sql);
});

test('an account name is escaped in the result of SHOW GRANTS', () => {
  assert.match(
    grantsQuery([], 'a`; b', '%'),
    /^SELECT _utf8mb4 x'[\da-f]+' AS `Grants for a``; b@%`$/,
  );
});

test("nothing of a consumer's variables reaches the internal session as text", () => {
  const settingsOf = (...values: string[]) =>
    readSettings(Buffer.from(values.map((it) => Buffer.from(it).toString('hex')).join(' ')));
  assert.deepEqual(settingsOf("CRC32', @x = '", '1, @rpl_semi_sync_replica = 1', '', ''), {
    ...{ checksum: 'NONE', heartbeatNs: 0, uuid: null, wantsToAcknowledge: false },
  });
  assert.equal(settingsOf('CRC32', '1', '', '').heartbeatNs, 100_000_000);
  assert.equal(settingsOf('CRC32', '1e400', '', '').heartbeatNs, 3_600_000_000_000);
});

test('only a replica may have transactions of other servers', () => {
  const cluster = parseGtidSet(`${A}:1-5,${B}:1-5`);
  const has = parseGtidSet(`${A}:1-6,${B}:1-7,${C}:1`);
  assert.equal(String(unknownGtids(has, null, cluster)), `${A}:6,${B}:6-7,${C}:1`);
  assert.equal(String(unknownGtids(has, B, cluster)), `${A}:6`);
});

test('a member supplies purged transactions only if its binlog continues without a gap', () => {
  const members = [
    { name: 'gap', purged: `${A}:1-4`, executed: `${A}:1-9` },
    { name: 'behind', purged: '', executed: `${A}:1-3` },
    { name: 'fits', purged: `${A}:1-3`, executed: `${A}:1-5` },
  ];
  const found = suppliers(parseGtidSet(`${A}:1-3`), parseGtidSet(`${A}:4-7`), members);
  assert.deepEqual(
    found.map(({ name }) => name),
    ['fits'],
  );
});
