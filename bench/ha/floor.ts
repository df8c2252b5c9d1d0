// The least that a change of primary can take here: three real servers are driven through the same SQL steps by one script, without raft,
// agents, proxies and leases, under the workload of the chaos runs. What those add is the difference to `npm run chaos`. See README.md.
import { writeFile } from 'node:fs/promises';
import { cpus, loadavg } from 'node:os';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { containsGtids, type GtidSet, unionGtids } from '../../lib/api/src/index.ts';
import { percentile } from '../../lib/mysql/src/checker/percentile.ts';
import { ONE_MEGABYTE } from '../../test/chaos/mysql-database.ts';
import { textTable } from '../../test/chaos/text-table.ts';
import {
  DEADLINE_MS,
  findRealMysqld,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../../test/support/mysql/mysqld-sandbox.ts';

const PROBE_MS = 10;
const CLIENTS = 4;
/** 300 writes a second together, as in the runs that the goals are for. */
const CLIENT_EVERY_MS = (1_000 * CLIENTS) / 300;
const MEGABYTES = 200;

const { values } = parseArgs({
  options: { times: { type: 'string', default: '20' }, json: { type: 'string' } },
});
const startedAt = new Date().toISOString();
const found = await findRealMysqld();
if ('reason' in found) throw new Error(found.reason);
const sandbox = await openMysqldSandbox(found.installation, {
  myCnf: [
    // As the members of a laptop's cluster have it.
    ...['innodb-buffer-pool-size=128M', 'innodb-redo-log-capacity=100M'],
    ...['replica_parallel_workers=16', 'sync_binlog=1'],
  ],
});
const { user, password } = sandbox.credentials.application;
const load = loadavg()[0] ?? 0;
const okAtMs: number[] = [];
let stopped = false;
let primary: SandboxMember;
let openedAtMs = 0;

/** One insert each `everyMs`, to whoever is primary. */
async function write(everyMs: number, isProbe: boolean): Promise<void> {
  let to: SandboxMember | null = null;
  let connection: Awaited<ReturnType<SandboxMember['client']>> | null = null;
  while (!stopped) {
    try {
      if (connection === null || to !== primary) {
        connection?.destroy();
        to = primary;
        connection = await to.client(user, password);
      }
      await connection.query('INSERT INTO shop.t (v) VALUES (1)');
      if (isProbe) okAtMs.push(performance.now());
      await sleep(everyMs);
    } catch {
      connection?.destroy();
      connection = null;
      await sleep(2);
    }
  }
  connection?.destroy();
}

/** Its receiver has stopped, and it has applied all it has. Side by side is what agents do side by side: a slower order would be no floor. */
async function promote(next: SandboxMember, third: SandboxMember, epoch: number): Promise<void> {
  const { sql } = next.server;
  const followed = third.server.sql.follow(next.source, { acknowledge: true });
  await Promise.all([sql.stopApplier(), sql.configureSource(1)]);
  await sql.allowWrites();
  await sql.barrier(epoch, DEADLINE_MS);
  await sql.open();
  openedAtMs = performance.now();
  primary = next;
  await followed;
}

async function kill(others: readonly SandboxMember[], epoch: number): Promise<void> {
  const old = primary;
  await old.server.kill();
  await Promise.all(others.map((it) => it.server.sql.stopReceiver(DEADLINE_MS)));
  const contents = await Promise.all(others.map((it) => it.server.sql.content()));
  const all = contents.map(({ executed, retrieved }) => unionGtids(executed, retrieved));
  const [one, two] = all as [GtidSet, GtidSet];
  const at = containsGtids(one, two) ? 0 : 1;
  const [next, third] = [others[at], others[1 - at]] as [SandboxMember, SandboxMember];
  await next.server.sql.waitExecuted(at === 0 ? one : two, {
    deadlineMs: DEADLINE_MS,
    signal: NEVER,
  });
  await Promise.all([next.server.sql.rotateBinlog(), promote(next, third, epoch)]);
  // It may hold what nobody acknowledged.
  await old.server.clone(next.source, { signal: NEVER, beforeSwap: async () => {} });
  await old.server.start(NEVER);
  await old.server.sql.follow(next.source, { acknowledge: true });
}

async function switchOver(others: readonly SandboxMember[], epoch: number): Promise<void> {
  const old = primary;
  const [next, third] = others as [SandboxMember, SandboxMember];
  await next.server.sql.rotateBinlog();
  await old.server.sql.shut(DEADLINE_MS);
  await old.server.sql.denyWrites(DEADLINE_MS);
  const { executed } = await old.server.sql.content();
  await next.server.sql.waitExecuted(executed, { deadlineMs: DEADLINE_MS, signal: NEVER });
  await Promise.all(others.map((it) => it.server.sql.stopReceiver(DEADLINE_MS)));
  await promote(next, third, epoch);
  await old.server.sql.follow(next.source, { acknowledge: true });
}

try {
  const members = (await sandbox.cluster(['a', 'b', 'c'])) as readonly SandboxMember[];
  [primary] = members as [SandboxMember];
  const setup = await primary.client(user, password);
  await setup.query('CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)');
  await setup.query(
    'CREATE TABLE shop.ballast (id INT AUTO_INCREMENT PRIMARY KEY, bytes VARBINARY(1000) NOT NULL)',
  );
  await setup.query('USE shop');
  for (let mb = 0; mb < MEGABYTES; mb += 1) await setup.query(ONE_MEGABYTE);
  await primary.server.sql.configureSource(1);
  const writers = [
    write(PROBE_MS, true),
    ...Array.from({ length: CLIENTS }, () => write(CLIENT_EVERY_MS, false)),
  ];
  const rows: string[][] = [['', 'n', 'p50', 'p95', 'max']];
  // By the chaos runs' names of the faults.
  const outagesMs: Record<string, readonly number[]> = {};
  let epoch = 1;
  for (const [name, change] of [
    ['kill-mysqld', kill],
    ['switchover', switchOver],
  ] as const) {
    const took: number[] = [];
    for (let n = 0; n < Number(values.times); n += 1) {
      await sleep(1_500);
      epoch += 1;
      await change(
        members.filter((it) => it !== primary),
        epoch,
      );
      await sleep(500);
      const next = okAtMs.findIndex((at) => at > openedAtMs);
      took.push((okAtMs[next] ?? Number.POSITIVE_INFINITY) - (okAtMs[next - 1] ?? 0));
      process.stdout.write(`${name}: ${Math.round(took.at(-1) ?? 0)} ms\n`);
    }
    const sorted = took.toSorted((a, b) => a - b);
    outagesMs[name] = sorted;
    const ms = (fraction: number) => `${Math.round(percentile(sorted, fraction) ?? 0)} ms`;
    rows.push([name, String(took.length), ms(0.5), ms(0.95), ms(1)]);
  }
  stopped = true;
  await Promise.all(writers);
  process.stdout.write(`\n${textTable(rows)}\n`);
  const after = loadavg()[0] ?? 0;
  process.stdout.write(`load ${load.toFixed(1)} → ${after.toFixed(1)}\n`);
  if (values.json !== undefined) {
    const run = { startedAt, cores: cpus().length, load: [load, after], outagesMs };
    await writeFile(values.json, `${JSON.stringify(run)}\n`);
  }
} finally {
  stopped = true;
  await sandbox.close();
}
process.exit(0);
