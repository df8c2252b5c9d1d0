/** Provokes each error of the guide's table with the production settings, and runs its remedy. */
import assert from 'node:assert/strict';
import { createReadStream, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, MYSQL_USERS } from '@radondb/kube/resources';
import { parse } from 'yaml';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { clusterOf } from '../../../support/migration/migration-demo.ts';
import { query } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import mysql from '../../../support/mysql/mysql2.ts';

const { skip } = await serverOfSeries('9.7');
const GUIDE = new URL('../../../../docs/guides/applications.md', import.meta.url);
const ROWS = [...readFileSync(GUIDE, 'utf8').matchAll(/^\| (\d[\d, ]+) \|.*\| (.*) \|$/gm)];
const PASSWORD = 'A-password-1';
const ADMIN = { user: 'admin' };
const grant = (schema: string, ...privileges: string[]) => ({ schema, privileges });

describe("the guide's table of errors", { skip }, () => {
  let demo: DemoCluster;
  let objects: ReturnType<typeof declaredObjects>;
  let login: object;
  const provoked = new Set<number>();
  const run = (sql: string, as = {}) => query({ ...login, ...as }, sql);
  const soon = (sql: string, as = {}) =>
    demo.eventually(sql, () => run(sql, as), { retry: true, withinMs: 120_000 });
  async function fails(errno: number, sql: string, as = {}) {
    await assert.rejects(run(sql, as), { errno }, sql);
    provoked.add(errno);
  }
  const change = (spec: object) => objects.patch(MYSQL_CLUSTERS, 'demo', { spec });
  /** Applies the setting that the guide prints for an error. */
  function configure(errno: number) {
    const [, , remedy] = ROWS.find(([, numbers]) => numbers.includes(String(errno)));
    return change({ mysql: { config: parse(remedy.replaceAll('`', '')) } });
  }
  function load(sql: string, ...options: string[]) {
    const file = join(demo.folder, 'schema.sql');
    writeFileSync(file, sql);
    return demo.run('import', 'demo', file, '--database', 'portal', ...options);
  }

  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    const file = join(demo.folder, 'cluster.yaml');
    const spec = { replicas: 1, mysql: { classicHashing: false } };
    writeFileSync(file, JSON.stringify(clusterOf('demo', spec)));
    await demo.ok('up', '--detach', '-f', file, '--timeout', '200s');
    objects = declaredObjects(demo);
    await objects.database('portal');
    await objects.user('portal', PASSWORD, { grants: [grant('portal', 'ALL')] });
    await objects.user('admin', PASSWORD, { administrator: true });
    login = { ...(await demo.login()), user: 'portal', password: PASSWORD, database: 'portal' };
    await run('CREATE TABLE t (a INT, b INT, KEY (a))');
  });
  after(() => demo?.close());

  it('leads to MD5()', async () => {
    const view = "CREATE VIEW hashed AS SELECT MD5('a');";
    await fails(1305, view, ADMIN);
    await fails(1046, "DO MD5('a')", { database: undefined });
    assert.match((await load(view)).err, /or set spec.mysql.classicHashing: true/);
    await change({ mysql: { classicHashing: true } });
    await demo.ok('restart', 'demo');
    await soon(view);
    await fails(1123, 'SELECT MD5(a) FROM t');
    await run('SELECT MD5(CAST(a AS CHAR)) FROM t');
    assert.match((await load('CREATE VIEW n AS SELECT MD5(1);')).err, /Write CAST/);
    const own = "CREATE FUNCTION md5(c TEXT) RETURNS TEXT DETERMINISTIC RETURN 'own';";
    assert.match(Object.values(await load(own)).join(), /same name as a loadable/);
    await fails(1044, 'DROP FUNCTION md5');
    await run('DROP FUNCTION portal.md5');
    for (const [errno, part] of [
      [3758, 'INDEX ((MD5(c)))'],
      [3763, 'h CHAR(64) AS (MD5(c))'],
      [3770, 'h CHAR(64) DEFAULT (MD5(c))'],
      [3814, "CHECK (MD5(c) > '')"],
    ] as const) {
      const create = `CREATE TABLE h${errno} (c CHAR(9), ${part});`;
      await fails(errno, create);
      assert.match((await load(`CREATE TABLE first (i INT); ${create}`)).err, /Nothing was loaded/);
      await run(create.replace('MD5(c)', 'SHA2(c, 256)'));
    }
  });

  it('leads to objects and accounts', async () => {
    await fails(1044, 'CREATE DATABASE more');
    await fails(1045, 'DO 1', { user: 'root' });
    await fails(3159, 'DO 1', { ssl: false });
    await run('DO 1', { ssl: { ca: readFileSync(join(demo.data, 'clusters/demo/ca.crt')) } });
    const other = (await mysql.createConnection({ ...login, ...ADMIN })).on('error', () => {});
    const [[{ id }]] = await other.query('SELECT CONNECTION_ID() AS id');
    await fails(1095, `KILL ${id}`);
    await objects.database('more');
    const grants = [grant('portal', 'ALL'), grant('more', 'ALL'), grant('*', 'KILL_SESSION')];
    await objects.patch(MYSQL_USERS, 'portal', { spec: { grants } });
    await soon('CREATE DATABASE IF NOT EXISTS more; CREATE TABLE more.t (i INT)');
    await soon(`CALL radondb.kill_session(${id})`);
    other.destroy();
    const create = `CREATE USER made@localhost IDENTIFIED WITH caching_sha2_password BY '${PASSWORD}'`;
    await fails(1524, create.replace('caching_sha2', 'mysql_native'), ADMIN);
    for (const [errno, sql] of [
      [1142, 'SELECT User FROM mysql.user'],
      [1227, create],
      [1227, 'FLUSH PRIVILEGES'],
    ] as const) {
      await fails(errno, sql);
      await run(sql, ADMIN);
    }
    await fails(1045, 'DO 1', { user: 'made', database: undefined });
    await run("RENAME USER made@localhost TO made@'%'", ADMIN);
    await run('DO 1', { user: 'made', database: undefined });
  });

  it('leads to import', async () => {
    for (const [errno, sql, report, ...options] of [
      [1227, 'SET SESSION innodb_strict_mode = 1;', /no account may set.*innodb_strict_mode/],
      [1227, 'CREATE DEFINER = root@localhost VIEW v AS SELECT 1;', /1 view/],
      [3185, "CREATE TABLE e (i INT) ENCRYPTION = 'Y';", /1 table/, '--allow-unencrypted'],
    ] as const) {
      await fails(errno, sql);
      const { code, out, err } = await load(sql, ...options);
      assert.equal(code, 0, err);
      assert.match(out, report);
    }
  });

  it('leads to the SQL mode of the session', async () => {
    for (const engine of ['MEMORY', 'MyISAM']) {
      const create = `CREATE TABLE in_${engine} (i INT) ENGINE = ${engine}`;
      await fails(3161, `SET sql_mode = NO_ENGINE_SUBSTITUTION; ${create}`);
      await run(create);
    }
  });

  it('leads to settings', async () => {
    const file = join(demo.folder, 'rows.txt');
    writeFileSync(file, '1\t2\n');
    const local = { infileStreamFactory: () => createReadStream(file) };
    await fails(1045, "LOAD DATA INFILE 'rows.txt' INTO TABLE t");
    await fails(1227, "SELECT 1 INTO OUTFILE 'rows.txt'");
    const cases = [
      [3948, "LOAD DATA LOCAL INFILE 'rows.txt' INTO TABLE t"],
      [6125, 'CREATE TABLE child (a INT, FOREIGN KEY (a) REFERENCES t (a))'],
      [1055, 'SELECT b FROM t GROUP BY a'],
      [1067, "CREATE TABLE zero (d DATE DEFAULT '0000-00-00')"],
      [1292, "CREATE TABLE IF NOT EXISTS days (d DATE); INSERT days VALUES ('0000-00-00')"],
    ] as const;
    for (const [errno, sql] of cases) await fails(errno, sql, local);
    for (const [errno, sql] of cases) {
      await configure(errno);
      await soon(sql, local);
    }
    await fails(1227, 'SET GLOBAL wait_timeout = 777', ADMIN);
    await change({ mysql: { config: { wait_timeout: 777 } } });
    const isSet = async () => (await run('SELECT @@GLOBAL.wait_timeout AS n'))[0].n === 777;
    await demo.eventually('the setting', isSet);
  });

  it('has no other error', () => {
    const listed = ROWS.flatMap(([, numbers]) => numbers.split(', ').map(Number));
    assert.deepEqual(provoked, new Set(listed));
  });
});
