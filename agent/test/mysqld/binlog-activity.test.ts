import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isWritingBinlog } from '../../src/ha/mysqld/sql/binlog-activity.ts';

const UUID = '7a9e6f8b-08bb-11f2-9cd9-02fc00000001';

test('finds the owners of GTIDs, although mysqld writes no separator before a UUID', async () => {
  const session = { rows: async () => [{ owned: `${UUID}:31#27:30#26${UUID}:batch:1#29` }] };
  for (const id of [26, 27, 29])
    assert.equal(await isWritingBinlog(session, [id]), true, String(id));
  for (const id of [30, 267]) assert.equal(await isWritingBinlog(session, [id]), false, String(id));
});
