/** Follows docs/guides/migrate-from-bitnami.md, whose values and SQL it reads from the page. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS } from '@radondb/kube/resources';
import { parse } from 'yaml';
import { connectMysql } from '../../../support/cluster/profile.ts';
import {
  CLUSTER_CHART,
  objectsOf,
  runHelm,
  whyNoHelm,
} from '../../../support/install/cluster-chart.ts';
import { MigrationDemo } from '../../../support/migration/migration-demo.ts';
import {
  MIGRATOR,
  query,
  SHOP_USER,
  SourceServer,
} from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const { installation, skip } = await serverOfSeries('8.0');
const guide = await readFile(
  new URL('../../../../docs/guides/migrate-from-bitnami.md', import.meta.url),
  'utf8',
);
const [VALUES, CREATE_MIGRATOR, ENABLE_GTIDS, STOP_WRITES, RESUME_WRITES] = [
  ...guide.matchAll(/```(?:yaml|sql)\n(.*?)```/gs),
].map(([, text]) => text);

/** The defaults of Bitnami's chart for 8.0.28, without its paths. */
const SETTINGS = [
  '--default-authentication-plugin=mysql_native_password',
  '--skip-name-resolve',
  '--explicit-defaults-for-timestamp',
  '--max-allowed-packet=16M',
  '--character-set-server=UTF8',
  '--collation-server=utf8_general_ci',
  '--gtid-mode=OFF',
  '--enforce-gtid-consistency=OFF',
  '--server-id=1',
];
const USER = { ...SHOP_USER, database: 'my_database' };
const ROOT = { user: 'root', password: 'root-password' };
const ROWS = 'SELECT * FROM labels; SELECT * FROM steady ORDER BY n';
const RESOURCES = [MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS];

describe("moving from Bitnami's chart", { skip: skip || (await whyNoHelm()) }, () => {
  const demo = new MigrationDemo();
  const source = new SourceServer(installation, demo.folder);
  const old = (account: object) => ({ host: source.host, port: source.port, ...account });
  const saved = async (name: string, text: string): Promise<string> => {
    await writeFile(join(demo.folder, name), text);
    return join(demo.folder, name);
  };
  const render = async (clusterName: string, migrates: boolean, ...args: string[]) => {
    const values = { ...parse(VALUES), clusterName };
    const { bootstrap, ...cluster } = values.cluster;
    Object.assign(bootstrap.migrate, old({}));
    values.cluster = { ...cluster, replicas: 1, ...(migrates && { bootstrap }) };
    const file = await saved('values.json', JSON.stringify(values));
    return await runHelm(demo.folder, [
      'template',
      CLUSTER_CHART,
      '--skip-tests',
      '-f',
      file,
      ...args,
    ]);
  };
  const install = async (name: string, migrates: boolean): Promise<void> => {
    for (const object of objectsOf(await render(name, migrates)))
      await demo.apply(
        RESOURCES.find(({ kind }) => kind === object.kind),
        object,
      );
    await demo.ready(name);
  };
  const declared = async (name: string): Promise<void> => {
    for (const [resource, key] of [
      [MYSQL_USERS, 'shop'],
      [MYSQL_USERS, 'migrator'],
      [MYSQL_DATABASES, 'my-database'],
    ]) {
      const explain = async () => (await demo.get(resource, `${name}-${key}`)).status?.conditions;
      const isReady = async () =>
        (await explain())?.some((it) => it.type === 'Ready' && it.status === 'True');
      await demo.eventually(`${key} is ready`, isReady, { explain });
    }
  };
  const assertMoved = async (name: string): Promise<object> => {
    const login = { ...(await demo.login(name)), ...USER };
    assert.deepEqual(await query(login, ROWS), await query(old(USER), ROWS));
    await query(
      login,
      `CREATE TABLE stock (code VARCHAR(20) PRIMARY KEY, FOREIGN KEY (code) REFERENCES items (code));
      INSERT INTO items VALUES ('new', 'name'); INSERT INTO stock VALUES ('new')`,
    );
    return login;
  };

  before(async () => {
    source.loadsPersisted = true;
    await source.create(...SETTINGS);
    await source.sql(`DROP DATABASE shop; DROP USER migrator; REVOKE ALL ON shop.* FROM shop;
      CREATE USER root IDENTIFIED BY '${ROOT.password}'; GRANT ALL ON *.* TO root WITH GRANT OPTION;
      CREATE DATABASE my_database; GRANT ALL ON my_database.* TO shop`);
    // The chart runs initdbScripts as root@'%', which thereby becomes a definer.
    await query(
      old(ROOT),
      `USE my_database; CREATE TABLE steady (n INT PRIMARY KEY);
      CREATE TABLE items (code VARCHAR(20) PRIMARY KEY, name TEXT);
      CREATE TRIGGER tidy BEFORE INSERT ON items FOR EACH ROW SET NEW.name = TRIM(NEW.name);
      CREATE VIEW labels AS SELECT CONCAT(code, name) AS label FROM items;
      INSERT INTO items VALUES ('größe', '数据库')`,
    );
    await demo.begin(...objectsOf(await render('dumped', false)));
    await demo.secret('shop-password', { 'mysql-password': USER.password });
  });
  after(async () => {
    await source.kill();
    await demo.close();
  });

  it('imports a dump', async () => {
    await demo.ready('dumped');
    await declared('dumped');
    const { file, args } = installation.mysqldump;
    const options = /^mysqldump .*? -p (.*?shop\.sql)/ms.exec(guide)[1].split(/[\s\\]+/);
    const login = ['--no-defaults', `-h${source.host}`, `-P${source.port}`, '-uroot'];
    execFileSync(file, [...args, ...login, ...options], {
      cwd: demo.folder,
      env: { MYSQL_PWD: ROOT.password },
    });
    await demo.ok('import', 'dumped', join(demo.folder, 'shop.sql'));
    await assertMoved('dumped');
  });

  it('migrates under writes and through a restart of the old server', async (t) => {
    const writer = new SteadyWriter({ connect: () => connectMysql(old(USER)), pauseMs: 20 });
    t.after(() => writer.close());
    await query(old(ROOT), CREATE_MIGRATOR.replace("'...'", mysql.escape(MIGRATOR.password)));
    const manifest = await render('shop-db', true, '--show-only', 'templates/cluster.yaml');
    const check = [
      ...['migrate', 'check', '--host', source.host, '--port', `${source.port}`],
      ...['--user', 'migrator', '--password-file', await saved('password.txt', MIGRATOR.password)],
      ...['--file', await saved('cluster.yaml', manifest)],
    ];
    assert.match((await demo.run(...check)).out, /error GtidsOff/);
    for (const statement of ENABLE_GTIDS.match(/^S.*?;/gm)) {
      await query(old(ROOT), statement);
      // The only writer has then ended its anonymous transaction.
      await writer.writes(2);
    }
    assert.deepEqual([...writer.errors], []);
    const findings = await demo.ok(...check);
    assert.doesNotMatch(findings, /SettingsDiffer/);

    await demo.secret('shop-migration', { username: 'migrator', password: MIGRATOR.password });
    await install('shop-db', true);
    await source.kill();
    // Bitnami's image forces an upgrade when it starts on existing data.
    await source.start(...SETTINGS, '--upgrade=FORCE');
    await writer.writes(10);
    assert.match(
      await demo.ok('migrate', 'status', 'shop-db', '--wait', '--timeout', '2m'),
      /all are equal/,
    );
    await query(old(ROOT), STOP_WRITES);
    t.diagnostic(await demo.ok('migrate', 'cutover', 'shop-db'));
    await declared('shop-db');
    await writer.close();
    const login = await assertMoved('shop-db');
    await assert.rejects(query({ ...login, ...MIGRATOR }, ROWS), /denied/);

    await demo.patch({ bootstrap: null, migration: null }, 'shop-db');
    await install('shop-db', false);
    assert.equal((await demo.get(MYSQL_CLUSTERS, 'shop-db')).spec.bootstrap, undefined);
    writer.assertStored(await query(login, 'SELECT n FROM steady'));
    t.diagnostic(`${writer.acknowledged.length} acknowledged writes`);
    await source.kill();
    await source.start(...SETTINGS, '--upgrade=FORCE');
    await assert.rejects(query(old(ROOT), 'DELETE FROM my_database.steady'), /super-read-only/);
    await query(old(ROOT), RESUME_WRITES);
    await query(old(USER), 'DELETE FROM steady');
  });
});
