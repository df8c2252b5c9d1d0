/** Bytes, catch-up time and CPU of the link between two regions, beside the last release. See README.md. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { constants, zstdCompressSync } from 'node:zlib';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { LAST_RELEASE, releasedRoot } from '../../test/compatibility/released.ts';
import { connect, firstMember } from '../../test/support/sites/site-user.ts';
import { TwoSites } from '../../test/support/sites/two-sites.ts';
import { eventually } from '../../test/support/wait.ts';

type Sample = Record<string, number>;

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '5' },
    megabytes: { type: 'string', default: '100' },
    seconds: { type: 'string', default: '8' },
  },
});
const SAMPLE_MS = Number(values.seconds) * 1_000;
const COMMITS_PER_SECOND = 300;
const CLIENTS = 16;
const NOTE = `JSON_OBJECT('customer', UUID(), 'total', RAND(), 'text', REPEAT('deliver to the door ', 20))`;
/** 2,000 rows, which are a megabyte. */
const ORDERS = `INSERT INTO app.orders (note) WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 100)
  SELECT ${NOTE} FROM n, n m WHERE m.i <= 20`;

const percentile = (all: readonly number[], share: number): number =>
  all.toSorted((a, b) => a - b)[Math.ceil(all.length * share) - 1] ?? Number.NaN;
const rowsOf = async (session: Connection, sql: string): Promise<RowDataPacket[]> =>
  (await session.query<RowDataPacket[]>(sql))[0];

function cpuSeconds(pids: readonly number[]): number {
  const fields = pids.map((pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(' '));
  return fields.reduce((sum, it) => sum + Number(it[13]) + Number(it[14]), 0) / 100;
}

class Pair {
  readonly sites = new TwoSites(false);
  readonly samples: Sample[] = [];
  readonly #agents: number[] = [];
  readonly #servers: number[] = [];
  #clients: Connection[] = [];
  #primary!: Connection;
  #standby!: Connection;
  #id = 0;
  #linkBytesBefore = 0;

  async start(root?: string): Promise<void> {
    const { active: east, standby: west } = this.sites;
    if (root !== undefined) east.runtime.main = join(root, 'cli/src/main.ts');
    for (const { relay } of [east, west])
      Object.assign(relay, { roundTripMs: 80, bytesPerSecond: 12.5e6 });
    await this.sites.start({ east: 2, west: 1 });
    // A switchover also replaces the first tunnel, which does not pass through the relay.
    do {
      await eventually('the switchover', () =>
        east.runtime.ok('switchover', 'east').then(Boolean, () => false),
      );
    } while ((await east.status()).primary !== 'east-0');
    for (const { agentPid, mysqldPid } of [await firstMember(east), await firstMember(west)]) {
      this.#agents.push(Number(agentPid));
      this.#servers.push(Number(mysqldPid));
    }
    this.#clients = await Promise.all(Array.from({ length: CLIENTS }, () => connect(east)));
    [this.#primary, this.#standby] = [await connect(east, 'agent'), await connect(west, 'agent')];
    await this.#write('CREATE TABLE app.orders (id INT AUTO_INCREMENT PRIMARY KEY, note JSON)');
    await this.#write('CREATE TABLE app.small (id INT PRIMARY KEY, note CHAR(36))');
  }

  async close(): Promise<void> {
    for (const it of [...this.#clients, this.#primary, this.#standby]) it?.destroy();
    await this.sites.close();
  }

  async measure(): Promise<void> {
    const idle = this.#linkBytes();
    await sleep(3_000);
    this.samples.push({
      'idle: link, kB/s': (this.#linkBytes() - idle) / 3_000,
      ...(await this.#cost('backlog', () => this.#backlog())),
      ...(await this.#cost('small commits', () => this.#smallCommits())),
      ...(await this.#throughput()),
    });
  }

  async #write(sql: string): Promise<void> {
    await this.#clients[0]?.query(sql);
  }

  #linkBytes(): number {
    return this.sites.active.relay.bytes + this.sites.standby.relay.bytes;
  }

  /** Until `set`, an expression at the standby, contains what the primary has executed. */
  async #until(set: string): Promise<void> {
    const [{ executed } = {}] = await rowsOf(this.#primary, 'SELECT @@gtid_executed AS executed');
    const sql = `SELECT 1 FROM performance_schema.replication_connection_status
      WHERE GTID_SUBSET('${executed}', ${set})`;
    const look = async (): Promise<boolean> => (await rowsOf(this.#standby, sql)).length > 0;
    await eventually('the standby has caught up', look, { withinMs: 90_000, everyMs: 20 });
  }

  async #cost(name: string, work: () => Promise<Sample>): Promise<Sample> {
    await this.#until('@@gtid_executed');
    const files = (): Promise<RowDataPacket[]> => rowsOf(this.#primary, 'SHOW BINARY LOGS');
    const { Log_name: first, File_size: start } = (await files()).at(-1) ?? {};
    const before = [cpuSeconds(this.#agents), cpuSeconds(this.#servers)];
    this.#linkBytesBefore = this.#linkBytes();
    const own = await work();
    await this.#until('@@gtid_executed');
    const sent = this.#linkBytes() - this.#linkBytesBefore;
    const after = [cpuSeconds(this.#agents), cpuSeconds(this.#servers)];
    const [agents = 0, servers = 0] = after.map((it, at) => it - (before[at] ?? 0));
    const [{ base } = {}] = await rowsOf(this.#primary, 'SELECT @@log_bin_basename AS base');
    const names = (await files()).map((it) => it['Log_name']).filter((it) => it >= first);
    const binlog = Buffer.concat(names.map((it) => readFileSync(join(dirname(base), it))));
    const params = { [constants.ZSTD_c_compressionLevel]: 1 };
    const best = zstdCompressSync(binlog.subarray(Number(start)), { params });
    const sample = {
      'binlog, MB': (binlog.length - Number(start)) / 1e6,
      'link, MB': sent / 1e6,
      'link / zstd -1': sent / best.length,
      'CPU of both agents, s': agents,
      'CPU of both servers, s': servers,
      ...own,
    };
    return Object.fromEntries(Object.entries(sample).map(([key, it]) => [`${name}: ${key}`, it]));
  }

  /** The time begins with the first data, after the standby has connected again. */
  async #backlog(): Promise<Sample> {
    this.sites.cutLink();
    for (let done = 0; done < Number(values.megabytes); done += 1) await this.#write(ORDERS);
    // What the relay has dropped is not traffic of the catch-up.
    this.#linkBytesBefore = this.#linkBytes();
    this.sites.mendLink();
    while (this.#linkBytes() < this.#linkBytesBefore + 200_000) await sleep(2);
    const beginMs = performance.now();
    await this.#until(`CONCAT(@@gtid_executed, ',', RECEIVED_TRANSACTION_SET)`);
    const receivedMs = performance.now();
    await this.#until('@@gtid_executed');
    return {
      'received after, s': (receivedMs - beginMs) / 1_000,
      'applied after, s': (performance.now() - beginMs) / 1_000,
    };
  }

  /** Each client inserts rows for as long as `next` allows. @returns id → time of its commit */
  async #insert(next: (count: number) => boolean | Promise<boolean>): Promise<Map<number, number>> {
    const committed = new Map<number, number>();
    let count = 0;
    const work = async (client: Connection): Promise<void> => {
      while (await next(count++)) {
        const id = ++this.#id;
        await client.query(`INSERT INTO app.small VALUES (${id}, UUID())`);
        committed.set(id, performance.now());
      }
    };
    await Promise.all(this.#clients.map(work));
    return committed;
  }

  async #smallCommits(): Promise<Sample> {
    const seen = new Map<number, number>();
    const total = (COMMITS_PER_SECOND * SAMPLE_MS) / 1_000;
    const beginMs = performance.now();
    let from = this.#id + 1;
    const writing = this.#insert(async (count) => {
      await sleep(Math.max(0, beginMs + (count * 1_000) / COMMITS_PER_SECOND - performance.now()));
      return count < total;
    });
    for (; seen.size < total; await sleep(10)) {
      for (const { id } of await rowsOf(
        this.#standby,
        `SELECT id FROM app.small WHERE id >= ${from}`,
      ))
        if (!seen.has(id)) seen.set(id, performance.now());
      while (seen.has(from)) from += 1;
    }
    const lagsMs = [...(await writing)].map(([id, atMs]) => (seen.get(id) ?? 0) - atMs);
    return { 'lag p50, ms': percentile(lagsMs, 0.5), 'lag p99, ms': percentile(lagsMs, 0.99) };
  }

  async #throughput(): Promise<Sample> {
    const endMs = performance.now() + SAMPLE_MS;
    const { size } = await this.#insert(() => performance.now() < endMs);
    await this.#until('@@gtid_executed');
    const { host } = await firstMember(this.sites.active);
    const metrics = await (await fetch(`http://${host}:9104/metrics`)).text();
    return {
      'saturated: commits/s': (size * 1_000) / SAMPLE_MS,
      'lapses of the lease so far': Number(
        /^radondb_primary_pauses_total\S* (\d+)/m.exec(metrics)?.[1],
      ),
    };
  }

  summary(key: string): string {
    const all = this.samples.map((it) => it[key] ?? Number.NaN);
    const shown = [percentile(all, 0.5), Math.min(...all), Math.max(...all)];
    const [median, least, most] = shown.map((it) => Number(it.toPrecision(3)));
    return `${median} (${least} to ${most})`;
  }
}

const [released, current] = [new Pair(), new Pair()];
try {
  await released.start(await releasedRoot(LAST_RELEASE));
  await current.start();
  for (let pair = 1; pair <= Number(values.pairs); pair += 1) {
    for (const it of pair % 2 === 0 ? [current, released] : [released, current]) await it.measure();
    process.stderr.write(`Pair ${pair} of ${values.pairs} is complete.\n`);
  }
  const keys = Object.keys(current.samples[0] ?? {});
  const rows = keys.map((key) => `| ${key} | ${released.summary(key)} | ${current.summary(key)} |`);
  const head = [`| | ${LAST_RELEASE.slice(0, 8)} | This checkout |`, '| --- | --- | --- |'];
  process.stdout.write(`${[...head, ...rows].join('\n')}\n`);
} finally {
  await Promise.all([released.close(), current.close()]);
}
