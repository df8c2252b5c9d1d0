/** Defaults, time zones and bad settings on a real cluster. Set RADONDB_MYSQLD to run it on 8.4. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findControlPlane, whyNoControlPlane } from '../../../support/kube/find.ts';
import { kubectl as runKubectl } from '../../../support/kube/kubectl.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const WAIT_MS = 180_000;
const real = await findRealMysqld();
const skip = real.reason ?? (await whyNoControlPlane());

describe('server settings', { skip }, () => {
  let demo: DemoCluster;
  let login = {};

  const kubectl = async (...args) => {
    const target = {
      kubectlFile: (await findControlPlane()).kubectl.file,
      adminKubeconfigPath: join(demo.data, 'kubeconfig'),
      directory: demo.folder,
    };
    return await runKubectl(target, args, { stdin: '', timeoutMs: 60_000 });
  };
  const patch = (config) =>
    kubectl(
      'patch',
      'myc',
      'demo',
      '--type=merge',
      '-p',
      JSON.stringify({ spec: { mysql: { config } } }),
    );
  const configure = async (config) => {
    const { code, stderr } = await patch(config);
    assert.equal(code, 0, stderr);
  };
  const condition = async (type, reason) => {
    let found = null;
    const look = async () => {
      const { stdout } = await kubectl('get', 'myc', 'demo', '-o', 'json');
      const { metadata, status } = JSON.parse(stdout);
      found = status.conditions.find((it) => it.type === type);
      return found?.reason === reason && found.observedGeneration === metadata.generation;
    };
    await demo.eventually(`${type} ${reason}`, look, WAIT_MS);
    return found.message;
  };
  const onEveryMember = async (sql) => {
    const rows = [];
    for (const { local } of (await demo.status()).members) {
      const [host, port] = local.mysqlAddress.split(':');
      const connection = await connectMysql({ host, port, ...login, dateStrings: true });
      rows.push((await connection.query({ sql, rowsAsArray: true }))[0].join(' '));
      connection.destroy();
    }
    return [...new Set(rows)];
  };
  const restarted = async (name, end) => {
    const { local } = await demo.member(name);
    await end(local);
    const isBack = async () => {
      const { members, readyMembers } = await demo.status();
      const pid = members.find((it) => it.name === name)?.local?.mysqldPid;
      return pid && pid !== local.mysqldPid && readyMembers === '3/3';
    };
    await demo.eventually(`${name} is back`, isBack, WAIT_MS);
  };

  before(async () => {
    demo = new DemoCluster();
    const file = join(demo.folder, 'demo.yaml');
    const version = real.installation.version.slice(0, 3);
    const spec = `{mysql: {version: ${version}, config: {default_time_zone: Europe/Berlin, sync_binlog: 1}}}`;
    writeFileSync(
      file,
      `apiVersion: radondb.com/v1\nkind: MysqlCluster\nmetadata: {name: demo}\nspec: ${spec}\n`,
    );
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    const { user, password } = await demo.login();
    login = { user, password };
  });
  after(async () => await demo?.close());

  it('runs triggers and functions, and makes InnoDB tables of other engines', async () => {
    const warnings = await demo.sql(`
      CREATE TEMPORARY TABLE scratch (a INT) ENGINE=MEMORY; SHOW WARNINGS;
      CREATE TABLE quick (a INT PRIMARY KEY) ENGINE=MEMORY; SHOW WARNINGS;
      CREATE TABLE kept (a INT PRIMARY KEY, n INT) ENGINE=MyISAM; SHOW WARNINGS;
      ALTER TABLE kept ENGINE=MyISAM;
      CREATE FUNCTION unit() RETURNS INT RETURN 1;
      CREATE TRIGGER kept_n BEFORE INSERT ON kept FOR EACH ROW SET NEW.n = unit();
      SET time_zone = 'UTC'; INSERT INTO kept (a) VALUES (7)`);
    assert.equal(warnings.match(/Using storage engine InnoDB/g)?.length, 3, warnings);
    await demo.whole();
    const engines = `SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_NAME IN ('kept', 'quick')`;
    assert.deepEqual(await onEveryMember(engines), ['InnoDB InnoDB']);
    assert.equal(await demo.sql('SELECT n FROM kept'), '1');
  });

  it('knows named time zones on every member, and logs no errors', async () => {
    const zones = `SELECT CONVERT_TZ('2024-06-01 12:00', 'UTC', 'Europe/Berlin'), @@time_zone`;
    assert.deepEqual(await onEveryMember(zones), ['2024-06-01 14:00:00,Europe/Berlin']);
    for (const { local } of (await demo.status()).members) {
      const log = readFileSync(join(local.dataDir, 'logs', 'mysqld.log'), 'utf8');
      assert.deepEqual(log.match(/.*\[ERROR\].*(plugin|already exists).*/gi), null);
    }
  });

  it('refuses at admission what cannot work', async () => {
    const { stderr } = await patch({ sql_mode: 'NO_AUTO_CREATE_USER', max_allowed_packet: '1M' });
    assert.match(stderr, /removed in MySQL 8\.0/);
    assert.match(stderr, /at least 2M/);
  });

  it('never starts mysqld with a value that the running server rejected', async () => {
    // A bit mask passes admission. This one is NO_AUTO_CREATE_USER.
    await configure({ sql_mode: 2 ** 28, max_connections: 77 });
    assert.match(await condition('Stalled', 'SettingsRejected'), /sql_mode/);
    const [replica] = await demo.replicas();
    await restarted(replica, ({ mysqldPid }) => process.kill(mysqldPid, 'SIGKILL'));
    assert.deepEqual(await onEveryMember('SELECT @@max_connections'), ['151']);
    await configure({ sql_mode: null });
    await condition('ConfigApplied', 'AllCurrent');
    assert.deepEqual(await onEveryMember('SELECT @@max_connections'), ['77']);
  });

  it('starts a new pod with the last good settings when mysqld rejects the new ones', async () => {
    await configure({ replica_type_conversions: 'NO_SUCH' });
    assert.match(
      await condition('Stalled', 'SettingsRejected'),
      /NO_SUCH.*replica_type_conversions/,
    );
    await demo.whole();
    await restarted((await demo.status()).primary, async ({ dataDir }) => {
      const { primary } = await demo.status();
      // As on a volume from the first release.
      rmSync(join(dataDir, 'agent', 'last-good-settings.json'));
      await kubectl('delete', 'pod', primary, '--wait=false');
    });
    assert.deepEqual(await onEveryMember('SELECT @@max_connections'), ['77']);
  });

  it('reports the tables that a clone leaves empty when other engines are enabled', async () => {
    await configure({ replica_type_conversions: null, disabled_storage_engines: '' });
    await condition('ConfigApplied', 'AllCurrent');
    await demo.whole();
    await demo.sql(
      'CREATE TABLE old (a INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO old VALUES (1)',
    );
    const [replica] = await demo.replicas();
    await kubectl('annotate', 'myc', 'demo', `radondb.com/rebuild=one member=${replica}`);
    assert.match(
      await condition('TablesEmptied', 'NonInnodbTables'),
      new RegExp(`^${replica}: .*\\.old`),
    );
    await demo.whole();
    assert.deepEqual(await onEveryMember('SELECT @@time_zone'), ['Europe/Berlin']);
  });
});
