/** Follows docs/guides/change-data-capture.md with the real clients, on a cluster that requires TLS. */
import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRuntime, dataFolderLayout } from '@radondb/local-runtime';
import { saveLogs } from '../../../../chaos/save-logs.ts';
import { DemoCluster } from '../../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../../support/kube/find.ts';
import { serverOfSeries } from '../../../../support/mysql/mysql-series.ts';
import mysql from '../../../../support/mysql/mysql2.ts';
import { blocks, succeeded } from '../../../applications/cluster/applications/guide.ts';
import { startDebezium, startPython, startReplica, workplace } from './clients.ts';
import { endpointLogin, writeManifests } from './endpoint.ts';
import { replay } from './history.ts';
import { fetchGhOst, whyNoClients } from './programs.ts';

const SEMI_SYNC = ['--plugin-load-add=semisync_replica.so', '--rpl-semi-sync-replica-enabled=ON'];

export async function describeClients(series: '8.4' | '9.7') {
  const { installation, skip: noServer } = await serverOfSeries(series);
  const skip = noServer || (await whyNoClients()) || (await whyNoControlPlane());

  describe(`the binlog clients of the guide on MySQL ${series}`, { skip }, () => {
    let [demo, application, place, debezium, python, replica] = Array.of();
    /** What Debezium delivered before its restart. */
    const earlier = [];
    let lastId = 0;

    /** Runs the statements in one session, and returns the rows of the last one. */
    async function sql(...statements: string[]) {
      const connection = await mysql.createConnection(application);
      try {
        let rows: unknown;
        for (const statement of statements) [rows] = await connection.query(statement);
        return rows;
      } finally {
        connection.destroy();
      }
    }
    const executed = async () =>
      (await sql('SELECT @@gtid_executed gtids'))[0].gtids.replaceAll('\n', '');
    const insert = (text: string) =>
      `INSERT INTO shop.items (id, name) VALUES (${++lastId}, ${text})`;
    const has = (id: number) => (change) => change.table === 'items' && change.after?.id === id;

    async function catchUp() {
      await sql(insert("'marker'"));
      for (const client of [debezium, python]) await client.until(`item ${lastId}`, has(lastId));
      await replica.until(await executed());
    }

    async function assertEqualRows() {
      await catchUp();
      const select = 'SELECT * FROM shop.items ORDER BY id';
      const rows = await sql(select);
      for (const changes of [[...earlier, ...debezium.changes], python.changes])
        assert.deepEqual(
          replay(changes.filter((it) => it.table === 'items')).rowsOf('items'),
          rows,
        );
      assert.deepEqual(await replica.sql(select), rows.map(Object.values));
    }

    before(async () => {
      demo = new DemoCluster();
      const file = await writeManifests(demo.folder, (spec) => {
        spec.mysql.version = series;
        spec.tls = { mode: 'required' };
      });
      await demo.ok('up', '--detach', '-f', file);
      // Polling with the command would take most of a small machine.
      const runtime = await connectRuntime(dataFolderLayout(demo.data));
      demo.status = async () => (await runtime.clusters())[0].status;
      const login = await endpointLogin(demo, 'cdc');
      const { host, port, user, password } = await demo.login();
      application = { host, port, user, password, ssl: { ca: login.ca } };
      place = await workplace(join(demo.folder, 'cdc'), login, installation);
    });
    afterEach(async (t) => {
      const logs = join(tmpdir(), `${basename(demo.folder)}-logs`);
      if (!t.passed)
        t.diagnostic(`Saved ${(await saveLogs(demo.folder, logs)).length} logs in ${logs}`);
    });
    after(async () => {
      await Promise.all([debezium, python, replica].map((client) => client?.stop()));
      await demo?.close();
    });

    it('deliver inserts, updates and deletes, also to a semi-synchronous replica', async () => {
      assert.ok((await sql('SELECT @@version version'))[0].version.startsWith(`${series}.`));
      await sql(
        'CREATE DATABASE shop CHARACTER SET utf8mb4',
        'CREATE TABLE shop.items (id INT PRIMARY KEY, name TEXT)',
      );
      python = await startPython(place, await executed());
      await sql(insert("'Grüße 🐬'"), insert("'second'"));
      debezium = await startDebezium(place);
      replica = await startReplica(place, SEMI_SYNC);
      await debezium.until('its snapshot', has(2));
      await sql(
        "UPDATE shop.items SET name = 'new' WHERE id = 1",
        'DELETE FROM shop.items WHERE id = 2',
      );
      await assertEqualRows();
    });

    it('resume on a primary that was cloned while they were away', async () => {
      await debezium.stop();
      earlier.push(...debezium.changes);
      await replica.sql('STOP REPLICA');
      await sql(insert("'before the clone'"));
      const missed = await executed();
      const [member] = await demo.replicas();
      await demo.ok('rebuild', 'demo', member);
      await demo.whole();
      await demo.ok('switchover', 'demo', '--to', member);
      const [{ isPurged }] = await sql(`SELECT GTID_SUBSET('${missed}', @@gtid_purged) isPurged`);
      assert.equal(isPurged, 1);

      debezium = await startDebezium(place);
      await replica.sql('START REPLICA');
      await assertEqualRows();
      assert.ok(!debezium.changes.some(({ op }) => op === 'r'), 'Debezium took another snapshot');
    });

    it('follow DDL, and deliver a row of 20 MB', async () => {
      await sql(
        'CREATE TABLE shop.files (id INT PRIMARY KEY)',
        'ALTER TABLE shop.files ADD body LONGTEXT',
        "INSERT INTO shop.files VALUES (1, REPEAT('0123456789', 2000000))",
      );
      await assertEqualRows();
      const body = '0123456789'.repeat(2_000_000);
      for (const { changes } of [debezium, python])
        assert.ok(changes.find(({ table }) => table === 'files').after.body === body);
      assert.ok((await replica.sql('SELECT body FROM shop.files'))[0][0] === body);
    });

    it('deliver a statement whose rows fill events of 1 MiB', async () => {
      assert.deepEqual(await sql('SELECT @@binlog_row_event_max_size size'), [{ size: 2 ** 20 }]);
      await sql(
        'CREATE TABLE shop.bulk (id INT PRIMARY KEY, v VARCHAR(500))',
        `INSERT INTO shop.bulk WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 49)
          SELECT a.i * 50 + b.i, REPEAT('x', 500) FROM n a, n b`,
        'DELETE FROM shop.bulk WHERE id > 0',
      );
      await assertEqualRows();
      for (const { changes } of [debezium, python]) {
        const { first, rowsOf } = replay(changes.filter(({ table }) => table === 'bulk'));
        assert.equal(first.length, 2 * 50 ** 2 - 1);
        assert.deepEqual(rowsOf('bulk'), [{ id: 0, v: 'x'.repeat(500) }]);
      }
      assert.deepEqual(await replica.sql('SELECT id FROM shop.bulk'), [[0]]);
    });

    it('deliver XA transactions when they are prepared, and only a replica rolls them back', async () => {
      await sql('CREATE TABLE shop.xa (id INT PRIMARY KEY)');
      for (const [id, end] of ['COMMIT', 'ROLLBACK'].entries()) {
        const steps = ['END', 'PREPARE', end].map((step) => `XA ${step} 'x'`);
        await sql("XA START 'x'", `INSERT INTO shop.xa VALUES (${id})`, ...steps);
      }
      await assertEqualRows();
      for (const { changes } of [debezium, python]) {
        const { rowsOf } = replay(changes.filter(({ table }) => table === 'xa'));
        assert.deepEqual(rowsOf('xa'), [{ id: 0 }, { id: 1 }]);
      }
      assert.deepEqual(await replica.sql('SELECT id FROM shop.xa'), [[0]]);
    });

    it('mysqlbinlog prints the transactions after a GTID set, and ends', async () => {
      await sql(insert("'too early'"));
      const GTIDS = await executed();
      await sql(insert("'for mysqlbinlog'"));
      const output = succeeded(await place.run(place.block('mysqlbinlog', 'sh'), { GTIDS }));
      assert.deepEqual(output.match(/(?<=^### {3}@2=').*(?=')/gm), ['for mysqlbinlog']);
    });

    it('gh-ost alters a table under writes', async () => {
      await sql(
        'CREATE TABLE shop.orders (id INT PRIMARY KEY, n INT NOT NULL)',
        `INSERT INTO shop.orders WITH RECURSIVE ids (id) AS
          (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 500) SELECT id, 0 FROM ids`,
      );
      const login = await endpointLogin(demo, 'migrator');
      const own = await workplace(join(demo.folder, 'gh-ost'), login, installation);
      const [command] = blocks('gh-ost', 'sh', 'guides/change-a-large-table.md');
      const env = {
        PATH: `${await fetchGhOst()}:${process.env['PATH']}`,
        HOST: login.host,
        PORT: login.port,
        MEMBERS: (await demo.status()).members
          .map((it) => `127.0.0.1:${it.local.mysqlPort}`)
          .join(),
        ALTER: 'ADD COLUMN note VARCHAR(100)',
      };
      let ended: unknown;
      void own.run(command, env).then((result) => (ended = result));
      let updates = 0;
      for (; ended === undefined; await sleep(20))
        await sql(`UPDATE shop.orders SET n = n + 1 WHERE id = ${1 + (updates++ % 500)}`);
      succeeded(ended);
      const select = 'SELECT COUNT(*), CAST(SUM(n) AS SIGNED), COUNT(note) FROM shop.orders';
      assert.deepEqual((await sql(select)).map(Object.values), [[500, updates, 0]]);
      await assertEqualRows();
      assert.deepEqual(await replica.sql(select), [[500, updates, 0]]);
    });

    it('continue after a failover', async () => {
      const { primary } = await demo.statusWithPrimary();
      const { agentPid, mysqldPid } = (await demo.member(primary)).local;
      for (const pid of [mysqldPid, agentPid]) process.kill(pid, 'SIGKILL');
      const hasMoved = async () => ![primary, undefined].includes((await demo.status()).primary);
      await demo.eventually('another primary', hasMoved);
      await demo.whole();
      await assertEqualRows();
    });
  });
}
