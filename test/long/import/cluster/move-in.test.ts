import { test } from 'node:test';
import { moveIn, whyNoLoadTools } from '../../../support/migration/move-in.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const mysqld = await findRealMysqld();
const skip = 'reason' in mysqld ? mysqld.reason : await whyNoLoadTools();

test('an imported application is altered online and loses no write in a failover', {
  skip,
}, async (t) => {
  await moveIn(t);
});
