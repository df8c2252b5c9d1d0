/** Follows docs/guides/change-a-large-table.md with the production settings, under writes. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { connectMysql } from '../../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../../support/cluster/radondb-command.ts';
import { SteadyWriter } from '../../../../support/workloads/steady-writer.ts';
import { endpointLogin } from '../../../cdc/cluster/change-data-capture/endpoint.ts';
import { blocks } from '../applications/guide.ts';

const BATCH = 10_000;
/** A multiple of `BATCH`. */
const ROWS = Number(process.env['LARGE_TABLE_ROWS'] ?? 1_000_000);
const COPY_MS = 1_800_000;
/** A crash within a minute of the last change of primary waits for `failover.delay`. */
const SETTLED_MS = 65_000;
export const REBUILD = 'MODIFY amount BIGINT NOT NULL';

export const guide = (heading: string, language: string): string =>
  blocks(heading, language, 'guides/change-a-large-table.md')[0];

/** The rows that transaction `n` changes, on both sides of the copy's position. Rows 1 and 2 stay. */
const changesOf = (n: number) => ({
  inserted: ROWS + n,
  updated: 3 + ((n * 7_919) % (ROWS - 2)),
  deleted: 3 + ((n * 104_729 + 1) % (ROWS - 2)),
});

async function write(connection, n: number): Promise<void> {
  const { inserted, updated, deleted } = changesOf(n);
  await connection.query(`BEGIN;
    INSERT INTO steady VALUES (${n});
    INSERT INTO orders (id, code, amount) VALUES (${inserted}, 'c${inserted}', 0);
    UPDATE orders SET amount = amount + ${n} WHERE id = ${updated};
    DELETE FROM orders WHERE id = ${deleted};
    COMMIT`);
}

function expectedAfter(committed: readonly number[]) {
  const amounts = new Map(Array.from({ length: ROWS }, (_, at) => [at + 1, 0]));
  for (const n of committed) {
    const { inserted, updated, deleted } = changesOf(n);
    amounts.set(inserted, 0);
    if (amounts.has(updated)) amounts.set(updated, amounts.get(updated) + n);
    amounts.delete(deleted);
  }
  let sum = 0;
  for (const [id, amount] of amounts) sum += crc32(`${id},c${id === 2 ? 1 : id},${amount}`);
  return { count: amounts.size, sum };
}

/** Starts a cluster with `shop.orders`, in which rows 1 and 2 have the same `code`. */
export async function largeTable(t: TestContext, endpoint: 'binlog' | 'write', env = {}) {
  const demo = new DemoCluster({}, { settings: 'production' });
  const stops: (() => unknown)[] = [() => demo.close()];
  t.after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });
  const save = (name: string, text: string) => writeFile(join(demo.folder, name), text);
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  const cluster = JSON.stringify({ ...head, spec: { replicas: 3, binlog: { endpoint: true } } });
  await save('cluster.yaml', `${cluster}\n---\n${guide('Online tools', 'yaml')}`);
  await demo.ok('up', '--detach', '-f', join(demo.folder, 'cluster.yaml'), '--timeout', '200s');
  const binlog = await endpointLogin(demo, 'migrator');
  await save('ca.crt', binlog.ca);
  await save('client.cnf', guide('Online tools', 'ini').replace('PASSWORD', binlog.password));
  const login = { ...(await demo.login()), database: 'shop', multipleStatements: true };
  const ports = (await demo.status()).members.map(({ local }) => local.mysqlPort);
  const { host, port } = endpoint === 'binlog' ? binlog : login;
  const variables = {
    HOST: host,
    PORT: port,
    MEMBERS: ports.map((it) => `127.0.0.1:${it}`).join(),
  };

  async function sql(text: string, where = {}) {
    const connection = await connectMysql({ ...login, ...where });
    return (await connection.query(text).finally(() => connection.destroy()))[0];
  }

  await sql('CREATE DATABASE shop', { database: undefined });
  await sql(`CREATE TABLE steady (n INT PRIMARY KEY);
    CREATE TABLE orders (id INT PRIMARY KEY, code VARCHAR(20) NOT NULL, amount INT NOT NULL,
      address CHAR(100) NOT NULL DEFAULT '${'x'.repeat(100)}')`);
  for (let done = 0; done < ROWS; done += BATCH)
    await sql(`SET cte_max_recursion_depth = ${BATCH};
      INSERT INTO orders (id, code, amount) WITH RECURSIVE ids (id) AS
        (SELECT ${done + 1} UNION ALL SELECT id + 1 FROM ids WHERE id < ${done + BATCH})
      SELECT id, CONCAT('c', IF(id = 2, 1, id)), 0 FROM ids`);
  await demo.whole();
  const writer = new SteadyWriter({ connect: () => connectMysql(login), write, pauseMs: 20 });
  stops.push(() => writer.close());

  function start(command: string, alter: string) {
    const child = spawn('bash', ['-c', `exec ${command}`], {
      cwd: demo.folder,
      env: { ...process.env, ...env, ...variables, ALTER: alter },
      timeout: COPY_MS,
      killSignal: 'SIGKILL',
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        output += text;
        process.stdout.write(text);
      });
    const ended = once(child, 'close').then(([code]) => ({ code, output }));
    const kill = () => child.kill('SIGKILL');
    stops.push(kill);
    /** Waits until `table` has this share of the rows. The writer adds single rows anywhere. */
    async function copied(table: string, share: number): Promise<void> {
      const from = Math.round(ROWS * share);
      const count = `SELECT COUNT(*) AS n FROM ${table} WHERE id BETWEEN ${from} AND ${from + 99}`;
      const connection = (await connectMysql(login)).on('error', () => {});
      stops.push(() => connection.destroy());
      for (; ; await sleep(200)) {
        assert.equal(child.exitCode ?? child.signalCode, null, 'The tool has exited');
        const result = await connection
          .query(count)
          .catch((error) => assert.equal(error.errno, 1146, error));
        if (result?.[0][0].n > 50) return;
      }
    }
    return { ended, kill, copied, output: () => output };
  }

  async function sinceFailoverMs(): Promise<number> {
    const { failovers } = await demo.status();
    return (
      Date.now() -
      Math.max(...failovers.map((it) => Date.parse(it.noticedAt) + (it.unavailableMs ?? 0)))
    );
  }

  return {
    demo,
    sql,
    save,
    start,
    settled: () =>
      demo.eventually(
        'a minute without a failover',
        async () => (await sinceFailoverMs()) > SETTLED_MS,
        300_000,
      ),

    /** Blocks the applier of one replica until the tool reports that it waits for that member. */
    async assertWaitsForReplica(tool, message: (member: string) => string): Promise<void> {
      const { mysqlPort } = (await demo.member((await demo.replicas())[0])).local;
      const holder = await connectMysql({ ...login, port: mysqlPort });
      stops.push(() => holder.destroy());
      await holder.query('LOCK TABLES steady READ');
      const from = tool.output().length;
      const waits = () => tool.output().includes(message(`127.0.0.1:${mysqlPort}`), from);
      await demo.eventually('the tool waits for the replica', waits);
      await holder.end();
    },

    async killPrimary(copy: string): Promise<void> {
      assert.ok((await sinceFailoverMs()) > SETTLED_MS, 'The copy has caused a failover');
      const { local } = await demo.primary();
      const [last] = await sql(
        `SELECT COUNT(*) AS n FROM ${copy} WHERE id BETWEEN ${ROWS - 99} AND ${ROWS}`,
      );
      assert.ok(last.n < 50, 'The copy is already complete');
      writer.measure();
      process.kill(local.mysqldPid, 'SIGKILL');
      await writer.writes(20);
      t.diagnostic(
        `Outage: writes resumed after ${writer.measure().longestStallMs} ms (${ROWS} rows)`,
      );
      // The new primary accepts writes before it has started its binlog endpoint.
      const { ca, ...account } = binlog;
      await demo.eventually('the binlog endpoint accepts a login', () =>
        sql('SELECT 1', { ...account, ssl: { ca } }).then(Boolean, () => false),
      );
    },

    async assertRebuiltExactly(): Promise<void> {
      await writer.writes(20);
      await writer.close();
      await demo.whole(COPY_MS);
      const committed = await sql('SELECT n FROM steady ORDER BY n');
      writer.assertStored(committed);
      const expected = expectedAfter(committed.map(({ n }) => n));
      for (const port of ports) {
        const [[found], [column], tables] = await sql(
          `SELECT COUNT(*) AS count, CAST(SUM(CRC32(CONCAT_WS(',', id, code, amount))) AS SIGNED) AS sum
            FROM orders WHERE address = REPEAT('x', 100);
          SHOW COLUMNS FROM orders LIKE 'amount'; SHOW TABLES`,
          { port },
        );
        assert.deepEqual(found, expected);
        assert.equal(column.Type, 'bigint');
        assert.deepEqual(tables.flatMap(Object.values), ['orders', 'steady']);
      }
      t.diagnostic(`${committed.length} transactions. Errors: ${[...writer.errors].join('; ')}`);
    },
  };
}
