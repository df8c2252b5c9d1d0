/** Clients of the primary endpoint write through planned changes of primary, with real agents: not one error, nothing lost, nothing twice. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Connection, ConnectionOptions, RowDataPacket } from 'mysql2/promise';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const SWITCHOVERS = Number(process.env['SWITCHOVERS'] ?? 5);
const WRITERS = 8;

/** Some of the machine is left to the cluster. Milliseconds. */
const PACE_MS = 10;

/** Writes again and again, every third time in a transaction of several statements. */
function startWriter(connection: Connection, first: number) {
  const servers = new Set<number>();
  const write = async (_: Connection, n: number) => {
    if (n % 3 === 0) await connection.query('START TRANSACTION');
    await connection.query(`INSERT INTO w (n) VALUES (${n})`);
    const [rows] = await connection.query<RowDataPacket[]>('SELECT @@server_id AS id');
    if (n % 3 === 0) await connection.query('COMMIT');
    servers.add(Number(rows[0]?.['id']));
  };
  const connect = async () => connection;
  const writer = new SteadyWriter({ connect, write, first, pauseMs: PACE_MS, retryMs: null });
  connection.on('error', (error) => writer.errors.add(`idle: ${String(error)}`));
  return Object.assign(writer, { servers });
}

describe('a switchover under clients of the primary endpoint', { skip }, () => {
  let demo: DemoCluster;
  let login: ConnectionOptions;
  let writers: readonly ReturnType<typeof startWriter>[] = [];
  let first = 0;
  const stop = async (): Promise<void> => {
    await Promise.all(writers.map((writer) => writer.stop()));
  };
  before(async () => {
    // Only an unencrypted session can survive a switchover.
    demo = new DemoCluster({}, { allowsPlaintext: true });
    await demo.ok('up', '--detach', '--timeout', '180s');
    await demo.sql('create table app.w (id bigint auto_increment primary key, n int)');
    await demo.whole();
    login = await demo.login();
  });
  after(async () => {
    await stop();
    await demo?.close();
  });

  /** How many changes of primary there were that nobody ordered: on a machine that stands still for a moment there may be one. */
  async function switchOverAndOver(): Promise<number> {
    await demo.whole();
    const connections = await Promise.all(
      Array.from({ length: WRITERS }, () => mysql.createConnection(login)),
    );
    writers = connections.map((connection) => {
      first += 1_000_000;
      return startWriter(connection, first);
    });
    const { epoch = 0 } = await demo.status();
    for (let turn = 0; turn < SWITCHOVERS; turn += 1) {
      const before = writers.map((writer) => writer.acknowledged.length);
      const said = await demo.ok('switchover', 'demo');
      await demo.eventually('everybody writes on', async () =>
        writers.every(
          ({ acknowledged, errors }, i) =>
            errors.size > 0 || acknowledged.length > (before[i] ?? 0) + 5,
        ),
      );
      const longestMs = Math.max(...writers.map((writer) => writer.measure().longestStallMs));
      process.stdout.write(`${said.trim()}; the longest wait of a client ${longestMs} ms\n`);
    }
    await stop();
    return ((await demo.status()).epoch ?? 0) - epoch - SWITCHOVERS;
  }

  it(`${WRITERS} writers notice nothing of ${SWITCHOVERS} switchovers but the time`, async () => {
    let unplanned = 1;
    for (let attempt = 0; attempt < 3 && unplanned > 0; attempt += 1)
      unplanned = await switchOverAndOver().catch((error: unknown) => {
        process.stdout.write(`once more: ${String(error)}\n`);
        return 1;
      });
    assert.equal(unplanned, 0, 'changes of primary that nobody ordered, three times');
    assert.deepEqual(
      writers.flatMap(({ errors }) => [...errors]),
      [],
    );
    assert.ok(writers.every(({ servers }) => servers.size > 1));
    const reader = await mysql.createConnection(login);
    const [rows] = await reader.query<RowDataPacket[]>(
      `SELECT n, COUNT(*) AS times FROM w WHERE n >= ${first - (WRITERS - 1) * 1_000_000} GROUP BY n`,
    );
    await reader.end();
    const times = new Map(rows.map((row) => [row['n'], Number(row['times'])]));
    const acknowledged = writers.flatMap((writer) => writer.acknowledged);
    const wrong = acknowledged.filter((n) => times.get(n) !== 1);
    assert.deepEqual(wrong, [], 'acknowledged, and not there exactly once');
    assert.equal(times.size, acknowledged.length, 'there, and never acknowledged');
  });
});
