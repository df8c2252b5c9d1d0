/** Lag, throughput and isolation of the link between sites. See README.md. */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import {
  eventually,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../test/support/mysql/mysqld-sandbox.ts';
import { linkedSites, serveTunnels, WRITER } from '../../test/support/sites/linked-sites.ts';
import { WideArea } from './wide-area.ts';

type ReplicationSource = SandboxMember['source'];

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '4' },
    pairs: { type: 'string', default: '5' },
    only: { type: 'string' },
  },
});
const SAMPLE_MS = Number(values.seconds) * 1_000;
const BACKLOG = 1_000;
const CLIENTS = 4;

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const percentile = (all: readonly number[], share: number): number =>
  all.toSorted((a, b) => a - b)[Math.ceil(all.length * share) - 1] ?? Number.NaN;
const summary = (ratios: readonly number[]): string =>
  `median ${percentile(ratios, 0.5).toFixed(2)} (${ratios.map((it) => it.toFixed(2)).join(' ')})`;
const isChosen = (part: string): boolean => (values.only ?? part) === part;

class Bench {
  readonly #primary: SandboxMember;
  readonly #standby: SandboxMember;
  readonly #clients: readonly Connection[];
  #id = 0;

  constructor(primary: SandboxMember, standby: SandboxMember, clients: readonly Connection[]) {
    this.#primary = primary;
    this.#standby = standby;
    this.#clients = clients;
  }

  /** Each client inserts rows for as long as `next` allows. @returns id → time of its commit */
  async write(bytes: number, next: (count: number) => boolean | Promise<boolean>) {
    const committed = new Map<number, number>();
    let count = 0;
    const work = async (client: Connection): Promise<void> => {
      while (await next(count++)) {
        const id = ++this.#id;
        await client.query(`INSERT INTO shop.t VALUES (${id}, REPEAT('x', ${bytes}))`);
        committed.set(id, performance.now());
      }
    };
    await Promise.all(this.#clients.map(work));
    return committed;
  }

  async stop(): Promise<void> {
    await this.#standby.server.sql.stopReceiver(10_000);
  }

  /** @returns the milliseconds until the standby has applied everything */
  async catchUp(source: ReplicationSource): Promise<number> {
    const { executed } = await this.#primary.server.sql.observe();
    const { sql } = this.#standby.server;
    const beginMs = performance.now();
    await sql.follow(source, { acknowledge: false });
    if (!(await sql.waitExecuted(executed, { deadlineMs: 120_000, signal: NEVER })))
      throw new Error('the standby has not caught up');
    return performance.now() - beginMs;
  }

  async lags(reader: Connection): Promise<{ lagsMs: number[]; perSecond: number }> {
    const seen = new Map<number, number>();
    const first = this.#id + 1;
    const total = (300 * 3 * SAMPLE_MS) / 1_000;
    const beginMs = performance.now();
    const writing = this.write(200, async (count) => {
      await sleep(Math.max(0, beginMs + (count * 1_000) / 300 - performance.now()));
      return count < total;
    });
    for (let from = first; seen.size < total; await sleep(10)) {
      const [rows] = await reader.query<RowDataPacket[]>(
        `SELECT id FROM shop.t WHERE id >= ${from}`,
      );
      for (const { id } of rows) if (!seen.has(id)) seen.set(id, performance.now());
      while (seen.has(from)) from += 1;
    }
    const committed = await writing;
    return {
      lagsMs: [...committed].map(([id, atMs]) => (seen.get(id) ?? 0) - atMs),
      perSecond: (total * 1_000) / (Math.max(...committed.values()) - beginMs),
    };
  }

  async throughputRatios(tunnel: ReplicationSource): Promise<number[]> {
    const ratios: number[] = [];
    for (let pair = 0; pair < Number(values.pairs); pair += 1) {
      const timesMs = new Map<ReplicationSource, number>();
      const order = [tunnel, this.#primary.source];
      for (const source of pair % 2 === 0 ? order : order.toReversed()) {
        await this.stop();
        await this.#primary.server.sql.rotateBinlog();
        await this.write(1_000, (count) => count < BACKLOG);
        timesMs.set(source, await this.catchUp(source));
      }
      ratios.push((timesMs.get(this.#primary.source) ?? 0) / (timesMs.get(tunnel) ?? 1));
    }
    return ratios;
  }

  async commitRate(): Promise<number> {
    const endMs = performance.now() + SAMPLE_MS / 2;
    const { size } = await this.write(20_000, () => performance.now() < endMs);
    return Math.round((size * 2_000) / SAMPLE_MS);
  }
}

const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const sandbox = await openMysqldSandbox(found.installation);
const network = new WideArea();
let closeLinks = async (): Promise<unknown> => null;
try {
  const { credentials } = sandbox;
  const [[primary], standby] = await Promise.all([
    sandbox.cluster(['primary', 'voter']),
    sandbox.running('standby'),
  ]);
  if (primary === undefined) throw new Error('no primary');
  const { east, west, close } = await linkedSites(sandbox.directory, {
    east: { config: primary.config, credentials },
    west: { config: standby.config, credentials },
  });
  closeLinks = close;
  const { source: tunnel } = await serveTunnels(east, west, primary, credentials);
  const { application: app, agent } = credentials;
  const clients = await Promise.all(
    Array.from({ length: CLIENTS }, () => primary.client(app.user, app.password)),
  );
  await clients[0]?.query('CREATE TABLE shop.t (id INT PRIMARY KEY, pad LONGBLOB)');
  const bench = new Bench(primary, standby, clients);
  await bench.catchUp(tunnel);

  let isMet = true;
  if (isChosen('throughput')) {
    const ratios = await bench.throughputRatios(tunnel);
    print(`link / direct: ${summary(ratios)}`);
    isMet &&= percentile(ratios, 0.5) >= 0.8;
  }

  await bench.stop();
  west.config.sites.peer.address = `127.0.0.1:${await network.open(east.port)}`;
  network.delayMs = 25;
  const isStreaming = async (): Promise<boolean> => {
    await bench.write(1, (count) => count < 1);
    return (await bench.catchUp(tunnel)) < 500;
  };
  await eventually('the standby streams', isStreaming);
  if (isChosen('lag')) {
    const reader = await standby.client(agent.user, agent.password);
    const { lagsMs, perSecond } = await bench.lags(reader);
    const [p50, p99 = 0] = [0.5, 0.99].map((share) => Math.round(percentile(lagsMs, share)));
    print(`lag at ${Math.round(perSecond)} writes/s: p50 ${p50} ms, p99 ${p99} ms`);
    isMet &&= p99 <= 1_000;
  }

  const withoutStandby = async (): Promise<number> => {
    west.link.closeTunnel();
    network.cut();
    return await bench.commitRate();
  };
  const withBadLink = async (): Promise<{ slow: number; frozen: number }> => {
    west.link.closeTunnel();
    network.cut();
    network.pauseMs = 64;
    await bench.stop();
    await standby.server.sql.follow(await west.link.openTunnel(WRITER), { acknowledge: false });
    const receives = async () => (await standby.server.sql.observe()).receiver === 'ON';
    await eventually('the standby has connected', receives);
    const slow = await bench.commitRate();
    network.pauseMs = 3_600_000;
    return { slow, frozen: await bench.commitRate() };
  };
  const rounds: { none: number; slow: number; frozen: number }[] = [];
  while (isChosen('isolation') && rounds.length < Number(values.pairs)) {
    const first = rounds.length % 2 === 0 ? await withoutStandby() : null;
    const bad = await withBadLink();
    const buffers = (process.memoryUsage().arrayBuffers / 2 ** 20).toFixed(1);
    const round = { ...bad, none: first ?? (await withoutStandby()) };
    print(`commits/s: ${JSON.stringify(round)}, ${buffers} MiB of buffers while frozen`);
    rounds.push(round);
  }
  for (const state of rounds.length > 0 ? (['slow', 'frozen'] as const) : [])
    print(`${state} link / no standby: ${summary(rounds.map((it) => it[state] / it.none))}`);
  process.exitCode = isMet ? 0 : 1;
} finally {
  network.close();
  await closeLinks();
  await sandbox.close();
}
