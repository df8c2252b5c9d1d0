/** Latency, catch-up speed and cost of the binlog endpoint. See README.md. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { binlogAccount } from '../../agent/src/features/change-data-capture/binlog-account.ts';
import { DumpSession } from '../../agent/src/features/change-data-capture/dump-session.ts';
import { EMPTY_GTIDS, parseGtidSet } from '../../lib/api/src/gtid.ts';
import {
  binlogUser,
  untilBinlogEndpointListens,
  upWithBinlogEndpoint,
} from '../../test/support/binlog/binlog-cluster.ts';
import { consume } from '../../test/support/binlog/binlog-consumer.ts';
import { agentPassword } from '../../test/support/cluster/agent-login.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import mysql from '../../test/support/mysql/mysql2.ts';
import { NEVER } from '../../test/support/mysql/mysqld-sandbox.ts';
import { prepare, run } from '../load/sysbench.ts';

const { values } = parseArgs({
  options: { pairs: { type: 'string', default: '5' }, seconds: { type: 'string', default: '10' } },
});
const [pairs, seconds] = [Number(values.pairs), Number(values.seconds)];
const WRITES_PER_SECOND = 300;
const WARM_UP_WRITES = 5 * WRITES_PER_SECOND;
const TABLE_SIZE = 50_000;

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const at = (numbers: number[], share: number) =>
  numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length * share)];
const spread = (numbers: number[], digits = 0) =>
  `${at(numbers, 0.5).toFixed(digits)} (${Math.min(...numbers).toFixed(digits)} to ${Math.max(...numbers).toFixed(digits)})`;

async function compare(
  title: string,
  baseline: () => Promise<number>,
  subject: () => Promise<number>,
) {
  const [before, after]: number[][] = [[], []];
  for (let pair = 0; pair < pairs; pair += 1) {
    const turns = [
      async () => before.push(await baseline()),
      async () => after.push(await subject()),
    ];
    for (const turn of pair % 2 === 0 ? turns : turns.toReversed()) await turn();
  }
  const ratios = after.map((value, i) => value / before[i]);
  print(`${title}: ${spread(after)} against ${spread(before)}, ratio ${spread(ratios, 2)}`);
}

/** A client that only counts bytes, in MB/s. No real consumer is as fast. */
async function discarding({ host, port, user, password }): Promise<number> {
  using session = await DumpSession.open(
    { mysqld: { host, port }, account: { user, password } },
    null,
    NEVER,
  );
  const settings = { checksum: 'CRC32', heartbeatNs: 0 };
  const beganMs = performance.now();
  let [bytes, tail] = [0, ''];
  for await (const chunk of session.dump(
    { has: EMPTY_GTIDS, stopsAtEnd: true, place: 99 },
    settings,
  )) {
    bytes += chunk.length;
    tail = (tail + chunk.toString('latin1', Math.max(0, chunk.length - 9))).slice(-9);
    if (tail.startsWith('\x05\0\0') && tail[4] === '\xfe') break;
  }
  return bytes / 1_000 / (performance.now() - beganMs);
}

/** A client that verifies the checksum of every event, in MB/s. */
async function parsing(login): Promise<number> {
  const beganMs = performance.now();
  const consumer = await consume(login, { serverId: 0, stopsAtEnd: true });
  const error = await consumer.ended;
  if (error !== null) throw new Error(error);
  return consumer.bytes() / 1_000 / (performance.now() - beganMs);
}

const demo = new DemoCluster({}, { durability: 'standard' });
try {
  await upWithBinlogEndpoint(demo, { replicas: 3 });
  const tls = { mode: 'Required' };
  const endpoint = { ...(await binlogUser(demo)), tls };
  await untilBinlogEndpointListens(demo);
  const { primary } = await demo.status();
  const { local } = await demo.member(primary);
  const [host, port] = local.mysqlAddress.split(':');
  const member = { host, port: Number(port) };
  const direct = { ...member, ...binlogAccount(agentPassword(demo, primary)), tls };
  const { user, password } = await binlogUser(demo, 'writer', {
    grants: [{ privileges: ['ALL'], schema: 'app' }],
  });
  const writer = { ...member, user, password, database: 'app' };
  const pool = mysql.createPool({ ...writer, connectionLimit: 16 });
  const executed = async () =>
    parseGtidSet((await pool.query('SELECT @@GLOBAL.gtid_executed AS g'))[0][0].g);

  // The order of commits is that of the binlog, so the nth of each belong together.
  await pool.query('CREATE TABLE ticks (id INT PRIMARY KEY AUTO_INCREMENT)');
  const [committedMs, receivedMs]: number[][] = [[], []];
  const onTransaction = () => void receivedMs.push(performance.now());
  const follower = await consume(endpoint, { has: await executed(), onTransaction });
  await sleep(1_000);
  const writes = [];
  for (
    const beganMs = performance.now();
    writes.length < WARM_UP_WRITES + 3 * seconds * WRITES_PER_SECOND;
  ) {
    const dueMs = beganMs + (writes.length * 1_000) / WRITES_PER_SECOND;
    const waitMs = dueMs - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    writes.push(
      pool.query('INSERT INTO ticks VALUES ()').then(() => committedMs.push(performance.now())),
    );
  }
  await Promise.all(writes);
  await follower.reaches(await executed());
  await follower.close();
  const latencies = committedMs.map((ms, i) => receivedMs[i] - ms).slice(WARM_UP_WRITES);
  print(
    `Commit to consumer, ms: p50 ${at(latencies, 0.5).toFixed(0)}, p99 ${at(latencies, 0.99).toFixed(0)}`,
  );

  await prepare(writer, TABLE_SIZE);
  const load = { workload: 'oltp_write_only', seconds, tableSize: TABLE_SIZE, rate: 0 };
  const throughput = async () => {
    await demo.whole();
    return (await run(writer, load)) / seconds;
  };
  await throughput();
  await compare('Transactions/s with a frozen consumer', throughput, async () => {
    // It requests the whole binlog, so that its buffers are full before the load begins.
    const frozen = await consume(endpoint, { onTransaction: () => new Promise(() => {}) });
    await sleep(1_000);
    return await throughput().finally(() => frozen.connection.close());
  });

  await demo.whole();
  // The local address is one more proxy, which a Service is not.
  const atMember = { ...endpoint, host, port: 6449 };
  await compare(
    'Catching up with a parsing client, MB/s',
    () => parsing(direct),
    () => parsing(atMember),
  );
  await compare(
    'Catching up with a discarding client, MB/s',
    () => discarding(direct),
    () => discarding(atMember),
  );
  const children = (
    await readFile(`/proc/${local.agentPid}/task/${local.agentPid}/children`, 'utf8')
  ).trim();
  for (const pid of children.split(' '))
    if ((await readFile(`/proc/${pid}/cmdline`, 'utf8')).includes('binlog-endpoint'))
      print(
        `The endpoint: ${(await readFile(`/proc/${pid}/status`, 'utf8'))
          .match(/(VmHWM|RssAnon).*/g)
          .join(', ')
          .replaceAll(/\s+/g, ' ')}`,
      );
  await pool.end();
} finally {
  await demo.close();
}
