/** A server that is configured as a default RadonDB cluster is migrated by the steps of the guide. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { addressOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { MIGRATOR, query, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../../../support/workloads/steady-writer.ts';

const NAME = 'old-new';
const USER = { user: 'radondb_usr', password: 'RadonDB@123' };
const OPTIONS = [
  '--default-time-zone=+08:00',
  '--transaction-isolation=READ-COMMITTED',
  '--sql-mode=STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION',
  '--explicit-defaults-for-timestamp=0',
  '--default-authentication-plugin=mysql_native_password',
  '--event-scheduler=OFF',
  '--log-bin-trust-function-creators=1',
  '--max-allowed-packet=1G',
  '--wait-timeout=3600',
  '--interactive-timeout=3600',
  '--log-slave-updates',
  '--read-only',
];
/** RadonDB creates its accounts and its schema outside the binlog. */
const INSTALLATION = `SET sql_log_bin = 0; CREATE DATABASE radondb;
  CREATE USER root@'127.0.0.1', root@'%', radondb_repl, radondb_metrics, radondb_operator;
  GRANT SUPER, PROCESS, RELOAD, CREATE, SELECT ON *.* TO radondb_operator;
  CREATE USER radondb_usr IDENTIFIED BY '${USER.password}'; GRANT ALL ON radondb.* TO radondb_usr;
  SET GLOBAL read_only = 0`;
const APPLICATION = `CREATE TABLE orders (id INT PRIMARY KEY, customer VARCHAR(20), total DECIMAL(8,2),
    made DATETIME DEFAULT CURRENT_TIMESTAMP, changed TIMESTAMP, shipped DATE);
  INSERT INTO orders (id, customer, total, shipped)
    VALUES (1, 'Straße', 10, '0000-00-00'), (2, 'Strasse', 20.5, '2020-02-29'), (3, '李', 1, NULL);
  CREATE TABLE steady (n INT PRIMARY KEY);
  CREATE TRIGGER pace BEFORE INSERT ON steady FOR EACH ROW SET @slept = SLEEP(0.05);
  CREATE VIEW large AS SELECT id, changed FROM orders WHERE total > 5;
  CREATE FUNCTION gross(net DECIMAL(8,2)) RETURNS DECIMAL(8,2) DETERMINISTIC RETURN net * 1.13`;
/** Each depends on the rows, an account or a setting. */
const QUERIES = [
  'SELECT CURRENT_USER() AS account',
  'SELECT id, customer, total, made, changed, shipped FROM orders ORDER BY id',
  'SELECT id, changed, gross(id) AS gross FROM large ORDER BY id',
  'SELECT COUNT(*) AS n, SUM(n) AS sum FROM steady',
  'SELECT TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), NOW()) AS ahead, FROM_UNIXTIME(86400) AS day',
  "SELECT id FROM orders WHERE customer = 'strasse' ORDER BY id",
  // Refused with ONLY_FULL_GROUP_BY.
  'SELECT customer, COUNT(*) AS n FROM orders WHERE id = 3 GROUP BY total',
  'SELECT @@transaction_isolation AS isolation, @@collation_server AS collation',
  // The zero date needs its sql_mode, and NULL means now only without explicit_defaults_for_timestamp.
  `CREATE TEMPORARY TABLE t (at TIMESTAMP, day DATE); INSERT INTO t VALUES (NULL, '0000-00-00');
    SELECT at IS NULL AS is_null, day FROM t`,
];

async function answersOf(login: object) {
  const answers = [];
  for (const text of QUERIES) {
    const answer = await query({ ...login, dateStrings: true }, text);
    answers.push([text, text.startsWith('CREATE') ? answer.at(-1) : answer]);
  }
  return answers;
}

async function converted(demo: MigrationDemo, mysqlVersion: string) {
  const file = join(demo.folder, 'old.json');
  const old = { apiVersion: 'mysql.radondb.com/v1alpha1', kind: 'MysqlCluster' };
  const metadata = { name: 'old', namespace: 'default' };
  await writeFile(file, JSON.stringify({ ...old, metadata, spec: { mysqlVersion } }));
  const printed = await demo.ok('convert', '--migrate', '-f', file);
  return parseAllDocuments(printed).map((document) => document.toJS());
}

for (const [series, replicas] of [
  ['5.7', 1],
  ['8.0', 3],
] as const) {
  const { installation, skip } = await serverOfSeries(series);
  await it(`${series}: the application gets the same answers afterwards`, { skip }, async (t) => {
    const demo = new MigrationDemo();
    const source = new SourceServer(installation, demo.folder);
    let writer: SteadyWriter | undefined;
    // The readiness probe of RadonDB 3.0, unless the file PreUpdating exists.
    let isProbing = false;
    let probed: Promise<unknown> | undefined;
    const probe = setInterval(() => {
      if (isProbing) probed = source.sql('SET GLOBAL read_only = 0').catch(() => {});
    }, 1_000);
    t.after(async () => {
      clearInterval(probe);
      await writer?.close();
      await source.kill();
      await demo.close();
    });
    await source.create(...OPTIONS);
    await source.sql(INSTALLATION);
    isProbing = true;
    const { host, port } = source;
    const old = { host, port, ...USER, database: 'radondb' };
    await query(old, APPLICATION);
    writer = await steadyWriter(old);

    const [cluster, ...others] = await converted(demo, series);
    const { migrate } = cluster.spec.bootstrap;
    Object.assign(migrate, { host, port, tls: 'Disabled' });
    cluster.spec.replicas = replicas;
    await demo.begin(cluster, ...others);
    const { user: username, password } = MIGRATOR;
    await demo.secret(migrate.credentialsSecret, { username, password });
    const first = await demo.ready(NAME);
    assert.deepEqual(first.migration.accountsWithoutLogin, ["'root'@'%' (reserved name)"]);

    const kill = async (member: string, what: string) => {
      const members = await demo.members(NAME);
      const pid = members.find(({ name }) => name === member).local[what];
      process.kill(pid, 'SIGKILL');
      return pid;
    };
    await source.kill();
    await demo.until('the outage', ({ migration }) => migration.reason !== undefined, NAME);
    await source.start(...OPTIONS);
    const killed = await kill(first.migration.lead, 'agentPid');
    // A single member that restarts within five seconds continues as the lead of the same epoch.
    await demo.eventually('the restart of the agent', async () =>
      (await demo.members(NAME)).every(({ local }) => local.agentPid && local.agentPid !== killed),
    );
    writer.measure();
    await demo.ready(NAME);
    await demo.eventually('writes after both restarts', async () => writer.measure().written > 0);
    await source.sql("CREATE USER late IDENTIFIED BY 'late-password'");

    isProbing = false;
    await probed;
    const cuttingOver = demo.run('migrate', 'cutover', NAME, '--timeout', '90s');
    const waits = ({ migration }) => /still accepts writes/.test(migration.message);
    await demo.until('the request', waits, NAME);
    await source.sql('SET GLOBAL super_read_only = ON');
    const beganMs = performance.now();
    const { code, err } = await cuttingOver;
    assert.equal(code, 0, err);
    const pauseMs = Math.round(performance.now() - beganMs);
    const { acknowledged } = await writer.stop();
    t.diagnostic(`pause: ${pauseMs} ms; ${acknowledged.length} acknowledged writes`);

    const endpoint = await demo.login(NAME);
    const now = { ...endpoint, ...USER, database: migrate.schemas.renameRadondbTo };
    assert.deepEqual(await answersOf(now), await answersOf(old));
    await query({ ...endpoint, user: 'late', password: 'late-password' }, 'SELECT 1');
    const { primary, epoch } = await demo.ready(NAME);
    for (const { name, local } of await demo.members(NAME)) {
      const rows = await query({ ...now, ...addressOf(local) }, 'SELECT n FROM steady');
      const found = new Set(rows.map(({ n }) => n));
      const lost = acknowledged.filter((n) => !found.has(n));
      assert.deepEqual(lost, [], `acknowledged rows are missing on ${name}`);
    }
    const [, [{ minutes }]] = await query(
      now,
      `INSERT INTO orders (id) VALUES (4);
      SELECT TIMESTAMPDIFF(MINUTE, MIN(made), MAX(made)) AS minutes FROM orders`,
    );
    assert.ok(minutes < 60, `a new row is ${minutes} minutes after the old ones`);

    // The leader's container restarts and loses the file.
    await demo.sourceGauges('writable 0, written 0', NAME);
    isProbing = true;
    await demo.sourceInUse('SourceWritable', NAME);
    await kill(primary, 'agentPid');
    await query(old, 'INSERT INTO orders (id) VALUES (5)');
    await demo.until('a new primary', (it) => it.epoch > epoch && it.primary, NAME);
    await demo.sourceInUse('SourceWritten', NAME);
    await demo.sourceGauges('writable 1, written 1', NAME);
  });
}
