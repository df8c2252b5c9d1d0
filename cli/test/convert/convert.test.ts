import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { validateMysqlCluster, validateMysqlDatabase, validateMysqlUser } from '@radondb/api';
import * as fc from 'fast-check';
import { parseAllDocuments } from 'yaml';
import { convert } from '../../src/convert/convert.ts';
import { runCli } from '../run-cli.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const FULL = readFileSync(new URL('full.yaml', import.meta.url), 'utf8');

/** Of MySQL 5.7, which a manifest without a version runs. */
const BUILT_IN = {
  default_time_zone: '+08:00',
  transaction_isolation: 'READ-COMMITTED',
  sql_mode: 'STRICT_TRANS_TABLES',
  explicit_defaults_for_timestamp: 'OFF',
  character_set_server: 'utf8mb4',
  max_allowed_packet: '1G',
  max_connections: '1024',
  wait_timeout: '3600',
  interactive_timeout: '3600',
  collation_server: 'utf8mb4_general_ci',
};

const old = (kind: string, spec: object, version = 'v1alpha1') => ({
  apiVersion: `mysql.radondb.com/${version}`,
  kind,
  metadata: { name: 'sample', namespace: 'shop' },
  spec,
});
const notesOf = (value: unknown): string =>
  convert([value])
    .flatMap(({ notes }) => notes.map(({ field, message }) => `${field}: ${message}`))
    .join('\n');
const objectsOf = (value: unknown) => convert([value]).flatMap(({ objects }) => objects);

describe('convert of RadonDB manifests', () => {
  it('carries over what there is a place for, and every object is accepted', async (t) => {
    const file = join(temporaryFolder(t), 'old.yaml');
    writeFileSync(file, FULL);
    const { code, out, err } = await runCli(['convert', '-f', file]);
    assert.equal(code, 0);
    const documents = parseAllDocuments(out);
    assert.ok(!('empty' in documents));
    const objects = documents.map((it) => it.toJS()).filter((it) => it !== null);
    assert.deepEqual(
      objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? '-'}/${metadata.name}`),
      [
        'MysqlCluster shop/sample',
        'MysqlDatabase shop/sample-shop',
        'MysqlUser shop/sample-shop-app',
        'BackupSchedule shop/sample-backup',
        'MysqlCluster -/beta',
        'MysqlUser -/sample-user',
        'BackupSchedule -/b',
      ],
    );
    const [sample, database, app, , beta, user] = objects;
    assert.deepEqual(sample.spec, {
      replicas: 3,
      mysql: {
        config: BUILT_IN,
        resources: {
          requests: { cpu: '100m', memory: '512Mi' },
          limits: { cpu: '500m', memory: '1Gi' },
        },
      },
      storage: { size: '20Gi', storageClassName: 'fast' },
      pod: {
        tolerations: [
          { key: 'dedicated', operator: 'Equal', value: 'mysql', effect: 'NoSchedule' },
        ],
      },
    });
    assert.deepEqual(beta.spec, {
      ...{ replicas: 3, mysql: { config: { max_connections: '100' } }, storage: { size: '30Gi' } },
    });
    assert.deepEqual(user.spec.grants, [
      { privileges: ['SELECT'], schema: '*' },
      { privileges: ['INSERT'], schema: 'shop', table: 'orders' },
      { privileges: ['INSERT'], schema: 'shop', table: 'items' },
    ]);
    assert.deepEqual(user.spec.tls, { require: 'x509' });
    for (const object of [sample, beta])
      assert.deepEqual(validateMysqlCluster(object).problems, []);
    for (const object of [app, user]) assert.deepEqual(validateMysqlUser(object).problems, []);
    assert.deepEqual(validateMysqlDatabase(database).problems, []);
    for (const line of err.trim().split('\n').slice(0, -1)) {
      const told = line.slice(line.indexOf(': ') + 2);
      assert.ok(out.includes(`# - ${told}`), `no comment says: ${told}`);
    }
  });

  it("writes RadonDB's built-in settings, unless the manifest has its own", () => {
    const configOf = (spec) => objectsOf(old('MysqlCluster', spec))[0].spec.mysql?.config;
    assert.deepEqual(configOf({}), BUILT_IN);
    assert.match(notesOf(old('MysqlCluster', {})), /built-in values of default_time_zone, /);
    const { collation_server, default_time_zone, ...others } = BUILT_IN;
    const mysqlConf = { 'default-time-zone': 'Europe/Berlin' };
    for (const spec of [
      { mysqlVersion: 8, mysqlOpts: { mysqlConf } },
      { mysqlOpts: { mysqlConf, image: 'percona/percona-server:8.0.25' } },
    ])
      assert.deepEqual(configOf(spec), { ...others, ...mysqlConf });
    const latin1 = configOf({ mysqlOpts: { mysqlConf: { 'character-set-server': 'latin1' } } });
    assert.equal(latin1.collation_server, undefined);
    assert.equal(configOf({ mysqlOpts: { mysqlConfTemplate: 'own' } }), undefined);
  });

  it('writes no password anywhere', async (t) => {
    const file = join(temporaryFolder(t), 'old.yaml');
    writeFileSync(file, FULL);
    const { out, err } = await runCli(['convert', '-f', file]);
    for (const secret of ['Sup3rSecret!', 'topsecret'])
      assert.ok(!out.includes(secret) && !err.includes(secret), secret);
    assert.match(err, /spec\.mysqlOpts\.password: passwords do not belong in manifests/);
  });

  it('tells of every single field that it leaves behind', () => {
    const notes = notesOf(
      old('MysqlCluster', {
        readonlys: { num: 2, hostname: 'sample-mysql-1' },
        lag: 10,
        xenonOpts: { electionTimeout: 10_000, admitDefeatHearbeatCount: 5 },
        restoreFrom: 'backup_1',
        nfsServerAddress: '10.0.0.1',
        persistence: { enabled: false, storageClass: '-', size: '10Gi' },
        mysqlOpts: { mysqlConf: { sync_binlog: '0' } },
        colours: { of: { the: 'rainbow' } },
      }),
    );
    for (const field of [
      ...[
        'readonlys.hostname',
        'lag',
        'xenonOpts.electionTimeout',
        'restoreFrom',
        'nfsServerAddress',
      ],
      ...['xenonOpts.admitDefeatHearbeatCount', 'persistence.enabled', 'persistence.storageClass'],
      ...['mysqlOpts.mysqlConf.sync_binlog', 'colours.of.the'],
    ])
      assert.ok(notes.includes(`spec.${field}: `), `nothing about ${field} in\n${notes}`);
    assert.match(
      notes,
      /colours\.of\.the: is not a known field of RadonDB's MysqlCluster v1alpha1/,
    );
  });

  it('makes read-only members readers, and keeps the lag that is allowed', () => {
    const resources = { limits: { cpu: '1', memory: '2Gi' } };
    const mysqlOpts = { maxLagTime: 60 };
    const [made] = objectsOf(old('MysqlCluster', { readonlys: { num: 2, resources }, mysqlOpts }));
    const { readers, ha } = (made as { spec: Record<string, unknown> }).spec;
    assert.deepEqual([readers, ha], [{ replicas: 2, resources }, { maxLag: '60s' }]);
    assert.deepEqual(validateMysqlCluster(made).problems, []);
  });

  it('converts backups and schedules, and says that the store must be set', () => {
    const specsOf = (object) => objectsOf(object).map(({ kind, spec }) => ({ kind, ...spec }));
    const clusterRef = { name: 'sample' };
    const scheduled = old('Backup', {
      clusterName: 'sample',
      schedule: { cronExpression: '0 3 * * *', backupRetention: 14, type: 's3' },
      backupops: { s3: { secretName: 'old' } },
    });
    assert.deepEqual(specsOf(scheduled), [
      { kind: 'BackupSchedule', clusterRef, schedule: '0 3 * * *', keep: { for: '336h' } },
    ]);
    assert.match(notesOf(scheduled), /NO BACKUPS ARE TAKEN until.*AWS_ACCESS_KEY_ID/s);
    assert.doesNotMatch(notesOf(scheduled), /not a known field|not accepted/);
    const manual = old('Backup', { clusterName: 'sample' });
    assert.deepEqual(specsOf(manual), [{ kind: 'Backup', clusterRef }]);
    const [, inCluster] = specsOf(old('MysqlCluster', { backupSchedule: '0 30 2 * * 6' }));
    assert.equal(inCluster.schedule, '30 2 * * 6');
  });

  it('does not give an account a name or a privilege that would be refused', () => {
    assert.equal(objectsOf(old('MysqlCluster', {})).length, 1, 'radondb_usr is reserved');
    const user = old('MysqlUser', {
      ...{ user: 'a', hosts: ['localhost'], withGrantOption: true },
      permissions: [{ database: 'd', tables: ['*'], privileges: ['super', 'SELECT'] }],
      userOwner: { clusterName: 'sample', nameSpace: 'shop' },
      secretSelector: { secretName: 's', secretKey: 'k' },
    });
    const [made] = objectsOf(user);
    assert.deepEqual(validateMysqlUser(made).problems, []);
    assert.match(notesOf(user), /SUPER was left out/);
    assert.match(notesOf(user), /"localhost" was left out/);
  });

  it('does not open an account to everybody because it knows none of its hosts', () => {
    const hostsOf = (...hosts: readonly string[]): unknown => {
      const [made] = objectsOf(old('MysqlUser', { user: 'a', hosts }));
      return (made as { spec: Record<string, unknown> }).spec['hosts'];
    };
    assert.deepEqual(hostsOf('billing.corp.example'), ['127.0.0.1']);
    assert.deepEqual(hostsOf('billing.corp.example', '10.0.%'), ['10.0.%']);
    assert.deepEqual(hostsOf(), ['127.0.0.1']);
    const user = old('MysqlUser', { user: 'a', hosts: ['billing.corp.example'] });
    assert.match(notesOf(user), /limited to 127\.0\.0\.1; add the addresses/);
    const [anywhere] = objectsOf(old('MysqlUser', { user: 'a' }));
    assert.ok(!('hosts' in (anywhere as { spec: object }).spec));
  });

  it('whatever the manifest is, never crashes, and no text of it begins a line of its own', async (t) => {
    const file = join(temporaryFolder(t), 'old.yaml');
    const key = fc.constantFrom(
      'mysqlOpts',
      'mysqlConf',
      'password',
      'persistence',
      'size',
      'x',
      'a\nb: c',
    );
    const value = fc.letrec((tie) => ({
      any: fc.oneof(
        { maxDepth: 4 },
        fc.string(),
        fc.constant('x\n---\nkind: Evil'),
        fc.integer(),
        fc.constant(null),
        fc.array(tie('any'), { maxLength: 3 }),
        fc.dictionary(key, tie('any'), { maxKeys: 4 }),
      ),
    })).any;
    await fc.assert(
      fc.property(
        fc.constantFrom('MysqlCluster', 'MysqlUser', 'Backup', 'Other'),
        fc.constantFrom('v1alpha1', 'v1beta1', 'v9'),
        value,
        async (kind, version, spec) => {
          writeFileSync(file, JSON.stringify(old(kind, spec as object, version)));
          const { code, out } = await runCli(['convert', '-f', file]);
          assert.ok(code === 0 || code === 2);
          const parsed = parseAllDocuments(out);
          for (const document of 'empty' in parsed ? [] : parsed) {
            assert.deepEqual(document.errors, []);
            assert.notEqual(document.toJS()?.kind, 'Evil');
          }
        },
      ),
      { numRuns: 150 },
    );
  });

  it('says what is wrong with the file', async (t) => {
    const file = join(temporaryFolder(t), 'bad.yaml');
    writeFileSync(file, 'a: [1');
    assert.match((await runCli(['convert', '-f', file])).err, /bad\.yaml.* is not YAML/s);
    assert.match((await runCli(['convert', '-f', '/nowhere'])).err, /there is no such file/);
    assert.equal((await runCli(['convert'])).code, 2);
    writeFileSync(file, 'kind: Pod');
    const { code, err } = await runCli(['convert', '-f', file]);
    assert.equal(code, 2);
    assert.match(err, /found nothing that converts to an object/);
  });
});
