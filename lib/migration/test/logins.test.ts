import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readAccountsWithoutLogin } from '../src/accounts/read-accounts.ts';

const NATIVE = 'mysql_native_password';
const USERS = [
  ...['migrator', 'radondb_usr', 'radondb_repl', 'radondb_metrics', 'radondb_mine', 'root'].map(
    (user) => [user, '%', NATIVE],
  ),
  ['root', '127.0.0.1', NATIVE],
  ['rdsadmin', 'localhost', NATIVE],
  ['web', '10.%', 'caching_sha2_password'],
  ['web', 'web.example.com', 'caching_sha2_password'],
  ['staff', '%', 'authentication_ldap_simple'],
];
const listed = (target) =>
  readAccountsWithoutLogin({ rows: async () => USERS }, target, 'migrator');

test("the applications' accounts that cannot log in are listed with the cause", async () => {
  const always = [
    "'radondb_mine'@'%' (reserved name)",
    "'root'@'%' (reserved name)",
    "'web'@'web.example.com' (host name)",
    "'staff'@'%' (authentication_ldap_simple)",
  ];
  assert.deepEqual(await listed({ config: { [NATIVE]: 'ON' } }), always);
  assert.deepEqual(await listed({}), [`'radondb_usr'@'%' (${NATIVE})`, ...always]);
});

test("an account whose name only resembles a provider's is migrated or listed", async () => {
  const similar = ['rds_admin', 'cloudsql_app', 'cloudsqlproxy', 'AWS_APP_ACCESS'];
  const users = [...similar, 'rdsproxyadmin', 'cloudsqlreadonly', 'AWS_LOAD_S3_ACCESS'];
  const rows = async () => users.map((user) => [user, '%', NATIVE]);
  assert.deepEqual(
    await readAccountsWithoutLogin({ rows }, {}, 'migrator'),
    similar.map((user) => `'${user}'@'%' (${NATIVE})`),
  );
});
