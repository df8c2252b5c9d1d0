/**
 * The data and the writes. Each InnoDB page holds two wide rows and a narrow one, so that an update
 * of narrow rows dirties many pages with little CPU time and a small binlog.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import mysql, { type Connection } from '../../test/support/mysql/mysql2.ts';
import { SteadyWriter } from '../../test/support/workloads/steady-writer.ts';
import { type Cluster, MEMBERS } from './cluster.ts';
import { megabytes, say } from './output.ts';

export const PAGE_BYTES = 16_384;
const LOAD_PAGES = 500;
const PURGE_EVERY_PAGES = 20_000;
const UPDATERS = 4;
/** Each writer has its own range of numbers in the table `steady`. The first measures outages. */
export const WRITER_RANGE = 100_000_000;

const touch = (from: number, pages: number): string =>
  `UPDATE app.pages SET n = n + 1 WHERE slot = 0 AND page >= ${from} AND page < ${from + pages}`;

/** Continues an earlier load. Returns the number of pages. */
export async function load(cluster: Cluster, wanted: number): Promise<number> {
  const client = (await mysql.createConnection(cluster.login)).on('error', () => {});
  try {
    await client.query('CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
    await client.query(`CREATE TABLE IF NOT EXISTS pages (page INT, slot TINYINT, n INT NOT NULL,
      pad VARBINARY(7400) NOT NULL, PRIMARY KEY (page, slot))`);
    let [[{ pages }]] = await client.query('SELECT IFNULL(MAX(page) + 1, 0) AS pages FROM pages');
    while (pages < wanted) {
      const rows = Array.from({ length: LOAD_PAGES }, (_, i) => pages + i).map(
        (page) => `(${page}, 0, 0, ''), (${page}, 1, 0, @pad), (${page}, 2, 0, @pad)`,
      );
      await client.query('SET @pad = REPEAT(RANDOM_BYTES(925), 8)');
      await client.query(`INSERT INTO pages VALUES ${rows}`);
      pages += LOAD_PAGES;
      if (pages % PURGE_EVERY_PAGES !== 0 && pages < wanted) continue;
      await reclaimSpace(cluster);
      say(`Loaded ${megabytes(pages * PAGE_BYTES)} MB`);
    }
    return pages;
  } finally {
    client.destroy();
  }
}

export async function awaitReplicas(cluster: Cluster): Promise<void> {
  const { primary } = await cluster.status();
  const [{ gtids }] = await cluster.query(primary, 'SELECT @@gtid_executed AS gtids');
  for (const name of MEMBERS)
    await cluster.query(name, `DO WAIT_FOR_EXECUTED_GTID_SET('${gtids}')`);
}

export async function reclaimSpace(cluster: Cluster): Promise<void> {
  await awaitReplicas(cluster);
  for (const name of MEMBERS) {
    const [{ File }] = await cluster.query(name, 'SHOW BINARY LOG STATUS');
    await cluster.query(name, `PURGE BINARY LOGS TO '${File}'`);
    await cluster.disks[name].trim();
  }
}

export class Workload {
  readonly #cluster: Cluster;
  readonly #poolPages: number;
  /** The pages that are updated: three quarters of the pool. */
  readonly #hotPages: number;
  readonly #sessions = new Set<Connection>();
  #writers: SteadyWriter[] = [];

  constructor(cluster: Cluster, poolMiB: number) {
    this.#cluster = cluster;
    this.#poolPages = (poolMiB * 2 ** 20) / PAGE_BYTES;
    this.#hotPages = 0.75 * this.#poolPages;
  }

  get prober(): SteadyWriter {
    return this.#writers[0];
  }

  async fillPools(): Promise<void> {
    const client = await this.connect();
    await client.query('TRUNCATE steady').finally(() => client.destroy());
    const scan = `SELECT SUM(n) FROM app.pages WHERE page < ${this.#poolPages}`;
    await Promise.all(MEMBERS.map((name) => this.#cluster.query(name, scan)));
  }

  /** Suspends background flushing, which must be resumed with `setFlushing`. */
  async dirtyPools(): Promise<void> {
    await this.setFlushing('0');
    const client = await this.connect();
    const step = Math.ceil(this.#hotPages / 8);
    for (let from = 0; from < this.#hotPages; from += step) await client.query(touch(from, step));
    client.destroy();
    await awaitReplicas(this.#cluster);
  }

  async setFlushing(value: '0' | 'DEFAULT'): Promise<void> {
    const sql = `SET GLOBAL innodb_max_dirty_pages_pct_lwm = ${value},
      GLOBAL innodb_idle_flush_pct = ${value}, GLOBAL innodb_adaptive_flushing = ${value}`;
    await Promise.all(MEMBERS.map((name) => this.#cluster.query(name, sql)));
  }

  /** The updates cycle through the hot pages in the order in which InnoDB flushes them. */
  start(pagesPerSecond: number): void {
    const connect = () => this.connect();
    const step = Math.ceil(pagesPerSecond / UPDATERS);
    let turn = 0;
    const write = async (client: Connection, n: number): Promise<void> => {
      const second = sleep(1_000);
      const from = (step * turn++) % this.#hotPages;
      await client.query(`BEGIN; ${touch(from, step)}; INSERT INTO steady VALUES (${n}); COMMIT`);
      await second;
    };
    this.#writers = [new SteadyWriter({ connect, pauseMs: 50, retryMs: 100 })];
    for (let i = 1; i <= UPDATERS; i += 1)
      this.#writers.push(
        new SteadyWriter({ connect, write, first: i * WRITER_RANGE, retryMs: 500 }),
      );
  }

  /** Does not wait for a commit that a failed cluster never answers. */
  async stop(): Promise<void> {
    const closed = Promise.all(this.#writers.map((it) => it.close()));
    await Promise.race([closed, sleep(10_000, null, { ref: false })]);
    for (const session of this.#sessions) session.destroy();
  }

  /** Fails if a member lacks an acknowledged write or has other rows. Returns the number of writes. */
  async verify(): Promise<number> {
    await awaitReplicas(this.#cluster);
    const digest = `SELECT COUNT(*) AS count, SUM(CRC32(CONCAT_WS(' ', page, slot, n))) AS pages,
      (SELECT SUM(CRC32(n)) FROM app.steady) AS steady FROM app.pages WHERE page < ${this.#poolPages}`;
    const digests = await Promise.all(MEMBERS.map((name) => this.#cluster.query(name, digest)));
    for (const [index, name] of MEMBERS.entries()) {
      const rows = await this.#cluster.query(name, 'SELECT n FROM app.steady');
      for (const writer of this.#writers) writer.assertStored(rows, name);
      assert.deepEqual(digests[index], digests[0], `The rows of ${name} and ${MEMBERS[0]} differ`);
    }
    return this.#writers.reduce((sum, it) => sum + it.acknowledged.length, 0);
  }

  async connect(): Promise<Connection> {
    const client = await mysql.createConnection({
      ...this.#cluster.login,
      multipleStatements: true,
    });
    this.#sessions.add(client);
    return client.on('error', () => {});
  }
}
