import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyDefaults } from '@radondb/api';
import { migrationConditions } from '../../../../src/kinds/cluster/migration/conditions.ts';
import { planMigration } from '../../../../src/kinds/cluster/migration/plan.ts';
import { migrationSettings } from '../../../../src/kinds/cluster/migration/settings.ts';

const PEM = '-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----';
const EQUAL = { request: '', equal: true, at: '', tables: 1, rows: 1, differences: [] };

const aCluster = ({ migrate = {}, migration = {}, status = {} } = {}) => ({
  metadata: { name: 'demo', namespace: 'shop' },
  spec: { bootstrap: { migrate: { host: 'db', credentialsSecret: 's', ...migrate } }, migration },
  status,
});
const aSecret = (texts, resourceVersion = '1') => ({
  metadata: { uid: 'u', resourceVersion },
  data: Object.fromEntries(
    Object.entries(texts).map(([k, v]) => [k, Buffer.from(v).toString('base64')]),
  ),
});
const LOGIN = { username: 'migrator', password: 'secret' };
const SETTINGS = migrationSettings(aCluster(), aSecret(LOGIN));

const aReport = (member, migration, more = {}) => ({
  member,
  state: 'following',
  log: { epoch: 2, phase: 'open', primary: 'demo-0' },
  raft: { appliedIndex: 9 },
  findings: [],
  ...(migration && {
    migration: { revision: SETTINGS.revision, stage: 'following', ...migration },
  }),
  ...more,
});

function plan(reports, cluster = aCluster(), migration = SETTINGS) {
  const byName = new Map(reports.map((it) => [it.member, it]));
  const planned = planMigration({ cluster, reports: byName, migration }, applyDefaults(cluster));
  return { ...planned, status: planned.fields.migration };
}

test('a Secret that was made from files, also on Windows, works', () => {
  const utf16 = Buffer.from('\ufeffsecret\r\n', 'utf16le');
  const secret = aSecret({ username: '\ufeffmigrator\n', password: utf16, 'ca.crt': `${PEM}\n` });
  assert.deepEqual(migrationSettings(aCluster({ migrate: { tls: 'VerifyCA' } }), secret).source, {
    host: 'db',
    port: 3306,
    user: 'migrator',
    password: 'secret',
    tls: { mode: 'VerifyCA', ca: `${PEM}\n` },
  });
});

test('an unusable Secret is reported with its cause', () => {
  const verifying = aCluster({ migrate: { tls: 'VerifyIdentity' } });
  for (const [secret, cause] of [
    [null, /does not exist/],
    [aSecret({ user: 'x' }), /lacks username and password and ca.crt/],
    [aSecret({ ...LOGIN, 'ca.crt': 'text' }), /no PEM certificate/],
    [aSecret({ ...LOGIN, password: 'x'.repeat(33), 'ca.crt': PEM }), /more than 32 bytes/],
  ])
    assert.match(migrationSettings(verifying, secret).message, cause);
});

test('members get the settings after a restart or a change, and no plan holds the password', () => {
  const reports = [aReport('demo-0', {}), aReport('demo-1', { revision: null })];
  const told = (planned) => planned.actions.find((it) => it.do === 'set-migration').members;
  assert.deepEqual(told(plan(reports)), ['demo-1']);
  const rotated = plan(reports, aCluster(), migrationSettings(aCluster(), aSecret(LOGIN, '2')));
  assert.deepEqual(told(rotated), ['demo-0', 'demo-1']);
  assert.doesNotMatch(JSON.stringify(rotated), /secret/);
});

test('a member that is behind does not turn the status back', () => {
  const status = { epoch: 3, migration: { phase: 'CuttingOver', message: '' } };
  assert.equal(plan([aReport('demo-1', {})], aCluster({ status })).status.phase, 'CuttingOver');
});

test('volumes with other data are used', () => {
  const primary = aReport('demo-0', null, { state: 'primary' });
  assert.equal(plan([primary]).status.phase, 'Skipped');
});

test('a cluster is Ready only while it could cut over', () => {
  const conditions = (migration, wish = {}, more = {}) => {
    const cluster = aCluster({ migration: wish });
    const { status } = plan([aReport('demo-0', migration, more)], cluster);
    const computed = new Map([
      ['Ready', { type: 'Ready', status: 'True', reason: 'AllMembersReady' }],
      ['Available', { type: 'Available', status: 'False', reason: 'Standby' }],
      ['Stalled', { type: 'Stalled', status: 'False', reason: 'Progressing' }],
    ]);
    return migrationConditions(status, applyDefaults(cluster), computed)
      .filter((it) => it.status === 'True')
      .map(({ type, reason }) => `${type}:${reason}`);
  };
  const current = { verification: EQUAL, activity: { lagSeconds: 0, lagTransactions: 0 } };
  assert.deepEqual(conditions(current), ['Ready:ReadyForCutover']);
  const underWay = ['Reconciling:Migrating'];
  assert.deepEqual(conditions({ activity: current.activity }), underWay);
  assert.deepEqual(conditions({ ...current, activity: {} }), underWay);
  assert.deepEqual(
    conditions({ ...current, activity: { lagSeconds: 31, lagTransactions: 9 } }),
    underWay,
  );
  assert.deepEqual(conditions(current, { cutOver: true }), underWay);
  const findings = [{ type: 'MigrationBlocked', reason: 'SourceDiverged', message: '' }];
  assert.deepEqual(conditions(current, {}, { findings }), [
    'Stalled:SourceDiverged',
    'MigrationBlocked:SourceDiverged',
  ]);
});

const COMPLETED = { stage: 'completed', completed: { at: '', gtids: '' } };

test('the cutover names the accounts that cannot log in, once', () => {
  const accountsWithoutLogin = ["'late'@'%' (mysql_native_password)"];
  const reports = [aReport('demo-0', { ...COMPLETED, accountsWithoutLogin })];
  const notes = ({ actions }) =>
    actions.flatMap(({ event }) => (event?.reason === 'AccountsNotMigrated' ? event.note : []));
  const first = plan(reports);
  assert.match(notes(first).join(), /: 'late'@'%' \(mysql_native_password\)$/);
  assert.deepEqual(first.status.accountsWithoutLogin, accountsWithoutLogin);
  assert.deepEqual(notes(plan(reports, aCluster({ status: { migration: first.status } }))), []);
});

test('members watch the source until the field is removed, and then forget its password', () => {
  const reports = [
    aReport('demo-0', COMPLETED),
    aReport('demo-1', { ...COMPLETED, revision: null }),
  ];
  const cluster = aCluster({ status: { migration: { phase: 'Completed' } } });
  const told = (migration) => {
    const observation = { cluster, reports: new Map(reports.map((it) => [it.member, it])) };
    const { actions = [], conditions = [] } = planMigration({ ...observation, migration }, cluster);
    return [...actions.flatMap((it) => it.members), ...conditions.map((it) => it.type)];
  };
  assert.deepEqual(told(SETTINGS), ['demo-1']);
  assert.deepEqual(told(undefined), ['demo-0']);
  assert.deepEqual(told(migrationSettings(cluster, null)), ['SourceWatched']);
});

test('a cutover waits for the restart that a change of the settings needs', () => {
  const cluster = aCluster({ migration: { cutOver: true } });
  const migration = migrationSettings(cluster, aSecret(LOGIN));
  const planFor = (restartRevision) => {
    const reports = new Map([['demo-0', aReport('demo-0', {}, { restartRevision })]]);
    return planMigration({ cluster, reports, migration }, applyDefaults(cluster), {
      restartRevision: 'new',
    });
  };
  const held = planFor('old');
  assert.deepEqual(held.actions[0], { do: 'set-migration', members: ['demo-0'], isHeld: true });
  assert.match(held.fields.migration.message, /demo-0 must first restart/);
  assert.deepEqual(planFor('new').actions[0], { do: 'set-migration', members: ['demo-0'] });
});
