import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readDonorGtids } from '../../../agent/src/ha/mysqld/clone/donor-gtids.ts';
import {
  eventually,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

test('a clone waits for a new primary to admit its account, but not for good', {
  skip,
}, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const [primary] = await sandbox.cluster(['a', 'b']);
  const admin = await adminOf(sandbox, primary);
  t.after(() => admin.destroy());
  const donor = { ...primary.source, user: 'joiner' };
  const refused = await statusOf(admin, 'Aborted_connects');
  const admit = async () => {
    await eventually(
      'a refused login',
      async () => (await statusOf(admin, 'Aborted_connects')) !== refused,
    );
    await admin.query('CREATE USER joiner IDENTIFIED BY ?', [donor.password]);
  };
  const [gtids] = await Promise.all([readDonorGtids(donor, NEVER), admit()]);
  assert.notEqual(String(gtids), '');
  await assert.rejects(readDonorGtids({ ...donor, password: 'wrong' }, NEVER), { errno: 1045 });
});
