/** What would behave differently after the cutover, although the comparison finds no difference. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAccount } from '@radondb/mysql/accounts';
import { planSourceAccounts } from '../src/accounts/plan-accounts.ts';
import * as rules from '../src/check/schema-rules.ts';

function planWithDefiners(...definers: { user: string; host: string }[]) {
  const accounts = definers.map(({ user, host }) => ({
    ...parseAccount({ User: user, Host: host, plugin: 'sha256_password' }),
    passwordHash: '',
    passwordLifetime: null,
    passwordPolicy: [],
    metadata: null,
    defaultRoles: [],
  }));
  const source = { accounts, definers, schemas: [], objects: new Set() };
  return planSourceAccounts(source, { reservedUsers: ['app', 'radondb_agent'] });
}

test('a definer that has the name of the application account and another host is listed', () => {
  const { accounts, findings } = planWithDefiners(
    { user: 'app', host: '10.%' },
    { user: 'app', host: '%' },
    { user: 'radondb_agent', host: 'localhost' },
  );
  assert.deepEqual(accounts, []);
  const listed = findings.find(({ reason }) => reason === 'DefinersReserved');
  assert.deepEqual(listed?.objects, ["'app'@'10.%'"]);
});

test("MySQL's own accounts are not replaced when they are definers", () => {
  const definers = ['mysql.sys', 'mysql.infoschema', 'mysql.session', 'rdsadmin'];
  const { accounts } = planWithDefiners(...definers.map((user) => ({ user, host: 'localhost' })));
  assert.deepEqual(
    accounts.map(({ user }) => user),
    ['rdsadmin'],
  );
});

test('enabled events are listed if the source does not run them', () => {
  const event = (name: string, status: string) => ({
    kind: 'EVENT',
    schema: 'shop',
    name,
    create: `CREATE EVENT ${name} ON SCHEDULE EVERY 1 DAY ON COMPLETION ${status} DO SELECT 'ON COMPLETION PRESERVE ENABLE '`,
  });
  const programs = [
    event('purge', 'NOT PRESERVE ENABLE'),
    event('off', 'PRESERVE DISABLE'),
    event('elsewhere', 'NOT PRESERVE DISABLE ON SLAVE'),
  ];
  const listed = (scheduler: string) =>
    rules.checkEvents({ programs }, scheduler).flatMap(({ objects }) => objects);
  assert.deepEqual(['OFF', 'DISABLED', 'ON'].map(listed), [['shop.purge'], ['shop.purge'], []]);
});

test('a personal account is migrated only as a locked definer', () => {
  const { accounts } = planWithDefiners({ user: `alice~${'0'.repeat(20)}`, host: '%' });
  assert.equal(accounts.length, 1);
  assert.doesNotMatch(accounts[0].statements.join(), /ACCOUNT UNLOCK/);
});
