/** The findings for sources that the tests with real servers cannot start. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allowedGrants } from '../src/accounts/allowed-grants.ts';
import * as rules from '../src/check/server-rules.ts';

const facts = (variables, more = {}) => ({
  variables: new Map(Object.entries({ version: '8.0.33', ...variables })),
  rdsRetentionHours: null,
  preparedXa: 0,
  ...more,
});

test('MariaDB, MySQL 5.6 and a source newer than the cluster are refused', () => {
  const refused = (version) => rules.checkVersion(version, '8.4').length > 0;
  const versions = ['10.11.6-MariaDB', '5.6.51', '9.7.4', '5.7.44-log', '8.4.2'];
  assert.deepEqual(versions.map(refused), [true, true, true, false, false]);
});

test('a partial revoke that hides a schema is a missing privilege', () => {
  const grants = [
    `GRANT ${rules.SOURCE_PRIVILEGES.join(', ')} ON *.* TO \`m\`@\`%\``,
    'REVOKE SELECT, INSERT ON `hr`.* FROM `m`@`%`',
    'REVOKE TRIGGER ON `mysql`.* FROM `m`@`%`',
  ];
  const [{ fix }] = rules.checkPrivileges(facts({}, { grants, account: "o'm@%" }));
  assert.equal(fix, "Run on the source:\nGRANT SELECT ON `hr`.* TO 'o\\'m'@'%';");
});

test('the binlog retention must cover the copy, and must be set on Amazon RDS', () => {
  const week = facts({ binlog_expire_logs_seconds: '604800' });
  assert.deepEqual(rules.checkRetention(week, 1e9), []);
  assert.equal(rules.checkRetention(week, 5e12)[0].severity, 'warning');
  const [{ severity, fix }] = rules.checkRetention(facts({}, { rdsRetentionHours: 0 }), 1e9);
  assert.equal(severity, 'error');
  assert.match(fix, /rds_set_configuration\('binlog retention hours', 24\)/);
});

test('Azure purges binlogs at once unless a time is set, and says so only in MySQL 8', () => {
  const severities = (variables, provider) =>
    rules.checkRetention(facts(variables, { provider }), 1e9).map((it) => it.severity);
  assert.deepEqual(severities({ binlog_expire_logs_seconds: '0' }, null), []);
  assert.deepEqual(severities({ binlog_expire_logs_seconds: '0' }, 'azure'), ['error']);
  assert.deepEqual(severities({ binlog_expire_logs_seconds: '604800' }, 'azure'), []);
  assert.deepEqual(severities({ version: '5.7.44', expire_logs_days: '0' }, 'azure'), ['warning']);
});

test('a grant on a schema pattern becomes grants on the user schemas that match', () => {
  const source = { hasSchemaPatterns: true, schemas: ['my_db', 'myxdb', 'mysql', 'a.b'] };
  const schemas = (schema) =>
    allowedGrants(
      [{ scope: { kind: 'schema', schema }, privilege: 'SELECT', column: null }],
      source,
    ).kept.map(({ scope }) => scope.schema);
  assert.deepEqual(schemas('my\\_db'), ['my_db']);
  assert.deepEqual(schemas('my_db'), ['my_db', 'myxdb']);
  assert.deepEqual(schemas('my%'), ['my_db', 'myxdb']);
  assert.deepEqual(schemas('later'), ['later']);
});
