import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MysqlStatementError } from '@radondb/mysql/client';
import { planSchema } from '../../mysql/src/accounts/plan-schema.ts';
import { cutOverStatements, importAccounts } from '../src/accounts/account-sync.ts';

const account = (user: string, ...statements: string[]) => ({ user, host: '%', statements });

test('the cutover repeats only the accounts that have changed or could not be imported', async () => {
  const imported = new Map<string, string>();
  const execute = async (sql: string) => {
    if (sql === 'GRANT ON newer') throw new MysqlStatementError('no such table', 1146);
    const [, user, digest] = /VALUES \('\\'(\w+).*, '(\w*)'\)$/.exec(sql) ?? [];
    if (user !== undefined) imported.set(`'${user}'@'%'`, digest);
  };
  const [same, early] = [account('same', 'SAME'), account('early', 'GRANT ON newer')];
  await importAccounts(
    { execute },
    [same, early, account('gone'), account('changed', 'OLD')],
    'shop',
  );
  const now = [same, early, account('changed', 'NEW'), account('added', 'ADDED')];
  assert.deepEqual(
    cutOverStatements(imported, now, 'shop').filter((sql) => !/ATTRIBUTE|radondb\./.test(sql)),
    ["DROP USER IF EXISTS 'gone'@'%'", 'GRANT ON newer', 'NEW', 'ADDED'],
  );
});

test("only an object of the cluster's namespace takes over a migrated schema", () => {
  const observed = {
    hasClaims: true,
    claims: [{ schema: 'orders', owner: 'shop/*', uid: '', retained: false }],
    existing: [{ schema: 'orders', charset: 'latin1', collation: 'latin1_bin' }],
    known: { charset: true, collationCharset: null },
  };
  const plan = (name: string) =>
    planSchema(
      { schema: 'orders', owner: { name, uid: 'u' }, charset: null, collation: null },
      observed,
    );
  assert.deepEqual(
    plan('shop/orders').statements.map((it) => it.do),
    ['claimSchema'],
  );
  assert.equal(plan('other/orders').problems[0].code, 'CONFLICT');
});
