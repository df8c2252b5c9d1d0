/** What people normally write is accepted, or the message gives the replacement. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyDatabaseDefaults } from '../src/defaults/mysql-database.ts';
import { applyUserDefaults } from '../src/defaults/mysql-user.ts';
import { OPERATOR_VALUES } from '../src/my-cnf/operator-values.ts';
import { parseManifest } from '../src/validate/manifest.ts';
import { validateMysqlCluster, validateMysqlClusterUpdate } from '../src/validate/mysql-cluster.ts';
import { validateMysqlDatabase } from '../src/validate/mysql-database.ts';
import { validateMysqlUser } from '../src/validate/mysql-user.ts';

const object = (kind, spec) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name: 'shop' },
  spec,
});
const cluster = (mysql) => object('MysqlCluster', { mysql });
const text = (findings) => findings.map(({ message }) => message).join('\n');
const refusal = (mysql) => text(validateMysqlCluster(cluster(mysql)).problems);

describe('settings', () => {
  for (const config of [
    Object.fromEntries(OPERATOR_VALUES),
    { sync_binlog: 1, 'gtid-mode': 'on', log_slave_updates: true, 'skip-name-resolve': 1 },
    { sql_mode: '' },
    { sql_mode: 'traditional,ansi_quotes' },
    { character_set_server: 'utf8', collation_server: 'utf8mb3_general_ci' },
    { character_set_server: 'binary', collation_server: 'binary' },
    { max_allowed_packet: '2M', max_user_connections: 0 },
    ...['Europe/Berlin', 'UTC', 'CET', 'US/Eastern', 'SYSTEM', '+8:00', '-13:59', '+14:00'].map(
      (zone) => ({ default_time_zone: zone }),
    ),
  ])
    it(`accepts ${JSON.stringify(config).slice(0, 80)}`, () => {
      for (const version of ['9.7', '8.4']) assert.equal(refusal({ version, config }), '');
    });

  for (const [config, message] of [
    [{ sql_mode: 'STRICT_TRANS_TABLES,NO_AUTO_CREATE_USER' }, /8\.0: write "STRICT_TRANS_TABLES"$/],
    [{ sql_mode: 'ANSI, TRADITIONAL' }, /spaces: write "ANSI,TRADITIONAL"$/],
    [{ sql_mode: 'STRICT_TRANS_TABLE' }, /did you mean STRICT_TRANS_TABLES/],
    [{ max_allowed_packet: '1M' }, /at least 2M/],
    [{ replica_max_allowed_packet: '16M' }, /at least max_allowed_packet \(64M\)/],
    [{ max_connections: 1 }, /at least 25/],
    [{ max_user_connections: 1 }, /0 or at least 20/],
    [{ default_time_zone: 'Europe/Berlim' }, /did you mean Europe\/Berlin/],
    [{ default_time_zone: 'PST' }, /time zone name/],
    [{ default_time_zone: '-14:00' }, /offset from/],
    [{ character_set_server: 'utf-8' }, /did you mean utf8/],
    [{ collation_server: 'utf8_general_ci' }, /set character_set_server: utf8mb3/],
    [{ default_tmp_storage_engine: 'MyISAM' }, /must be InnoDB/],
    [{ sync_binlog: 0 }, /write sync_binlog: "1"/],
    [{ gtid_mode: 1 }, /write gtid_mode: "ON"/],
    [{ skip_log_bin: true }, /set by the operator/],
    [{ require_secure_transport: 'ON' }, /spec\.tls\.mode: required/],
  ])
    it(`refuses ${JSON.stringify(config)}`, () => assert.match(refusal({ config }), message));

  it('refuses a setting in the series that lacks it', () => {
    const config = { innodb_native_foreign_keys: true };
    assert.equal(refusal({ version: '9.7', config }), '');
    assert.match(refusal({ version: '8.4', config }), /MySQL 8\.4/);
  });

  it('refuses a buffer pool that is larger than the memory limit', () => {
    const resources = { limits: { memory: '1Gi' } };
    assert.match(refusal({ resources, config: { innodb_buffer_pool_size: '2G' } }), /1Gi/);
  });

  it('lets a cluster keep a value that an earlier release admitted', () => {
    const before = cluster({ config: { max_allowed_packet: '1M' } });
    const update = (config) =>
      text(validateMysqlClusterUpdate(before, cluster({ config })).problems);
    assert.equal(update({ max_allowed_packet: '1M', wait_timeout: 60 }), '');
    assert.match(update({ max_allowed_packet: '512K' }), /at least 2M/);
  });

  it('warns when a disabled storage engine is enabled', () => {
    const { warnings } = validateMysqlCluster(
      cluster({ config: { disabled_storage_engines: '' } }),
    );
    assert.match(text(warnings), /enables MyISAM.*can lose their rows/);
  });
});

describe('numbers and empty maps', () => {
  const mysql = { version: 8.4, resources: { requests: { cpu: 0.5 } } };

  it('says how to quote what the CRD cannot take as a number', () => {
    assert.match(refusal(mysql), /quote it, as in "8\.4"\n.*quote it, as in "0\.5"/);
  });

  it('takes them from a local file', () => {
    const spec = { mysql: { ...mysql, config: null }, ha: null, pod: { annotations: { a: null } } };
    const { clusters, problems } = parseManifest([object('MysqlCluster', spec)]);
    assert.deepEqual(problems, []);
    assert.deepEqual(clusters[0].spec, {
      mysql: { version: '8.4', resources: { requests: { cpu: '0.5' } } },
      pod: { annotations: { a: '' } },
    });
    assert.deepEqual(parseManifest([object('MysqlCluster', null)]).problems, []);
  });
});

describe('accounts and databases', () => {
  const clusterRef = { name: 'demo' };
  const user = (...grants) =>
    object('MysqlUser', { clusterRef, passwordSecretRef: { name: 'pw' }, grants });

  it('takes privileges in any case, ALL PRIVILEGES and USAGE', () => {
    const written = user(
      { schema: '*', privileges: ['USAGE'] },
      { schema: 'a', privileges: ['all privileges'] },
      { schema: 'b', privileges: ['select', 'SELECT', 'Show View', 'usage'] },
    );
    assert.deepEqual(validateMysqlUser(written).problems, []);
    assert.deepEqual(applyUserDefaults(written).spec.grants, [
      { schema: 'a', privileges: ['ALL'] },
      { schema: 'b', privileges: ['SELECT', 'SHOW VIEW'] },
    ]);
  });

  it('refuses a forbidden privilege in lower case, at the place where it is written', () => {
    const grants = [['USAGE'], ['usage', 'super']].map((privileges) => ({
      schema: '*',
      privileges,
    }));
    const [problem] = validateMysqlUser(user(...grants)).problems;
    assert.equal(problem.field, 'spec.grants[1].privileges[1]');
    assert.match(problem.message, /SUPER is never granted/);
  });

  it('reads utf8 as utf8mb3 and recommends utf8mb4', () => {
    const database = object('MysqlDatabase', {
      clusterRef,
      characterSet: 'utf8',
      collation: 'utf8_bin',
    });
    const { problems, warnings } = validateMysqlDatabase(database);
    assert.deepEqual(problems, []);
    assert.match(text(warnings), /utf8mb3.*utf8mb4/);
    const { characterSet, collation } = applyDatabaseDefaults(database).spec;
    assert.deepEqual([characterSet, collation], ['utf8mb3', 'utf8mb3_bin']);
  });
});

describe('foreign keys', () => {
  it('warns that the native mode disables cascade triggers', () => {
    const warning = (innodb_native_foreign_keys) => {
      const config = { innodb_native_foreign_keys, 'enable-cascade-triggers': 1 };
      return text(validateMysqlCluster(cluster({ config })).warnings);
    };
    assert.match(warning(true), /no effect.*innodb_native_foreign_keys/);
    assert.equal(warning(false), '');
  });

  it('warns of an upgrade from 8.4 that chooses no mode', () => {
    const warning = (version, config = {}) =>
      text(
        validateMysqlClusterUpdate(cluster({ version }), cluster({ version: '9.7', config }))
          .warnings,
      );
    assert.match(warning('8.4'), /innodb_native_foreign_keys.*REPLACE/);
    assert.equal(warning('8.4', { innodb_native_foreign_keys: false }), '');
    assert.equal(warning('9.7'), '');
  });
});
