import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveIn, whyNoLoadTools } from '../../support/move-in.ts';

const mysqld = process.env['RADONDB_MYSQLD_8_4'];
const skip = mysqld
  ? await whyNoLoadTools()
  : 'optional: set RADONDB_MYSQLD_8_4 to the mysqld of MySQL 8.4';

test('an imported application loses no write in a failover on MySQL 8.4', { skip }, async (t) => {
  assert.match(await moveIn(t, { RADONDB_MYSQLD: mysqld }), /^8\.4\./);
});
