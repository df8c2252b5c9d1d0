import assert from 'node:assert/strict';
import { test } from 'node:test';
import { moveIn, whyNoLoadTools } from '../../../support/migration/move-in.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';

const server = await serverOfSeries('8.4');
const skip = server.skip || (await whyNoLoadTools());

test('an imported application loses no write in a failover on MySQL 8.4', { skip }, async (t) => {
  assert.match(await moveIn(t, { RADONDB_MYSQLD: server.installation.mysqld.file }), /^8\.4\./);
});
