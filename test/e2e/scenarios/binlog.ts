/** A consumer of the binlog endpoint that knows only the Service's name and the CA. */
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { BINLOG_PORT } from '@radondb/api/agent-protocol';
import { parseGtidSet, singleGtid, unionGtids } from '@radondb/api/gtid';
import { BEFORE_DUMP, dumpedEvents, dumpRequest, EVENT_TYPE } from '@radondb/mysql/binlog';
import { ByteConnection, type ServerLogin, SqlError } from '@radondb/mysql/client';
import { untilTrue } from '../../nodes/cluster.ts';
import { HOST_ADDRESS, POD_NETWORK } from '../../nodes/places.ts';
import { accountFrom, PASSWORD } from '../../support/mysql/login-from.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario, Stage } from '../scenario.ts';
import { declare } from './hosts.ts';

const SERVER_ID = 77;
const WITHIN_MS = 90_000;
const RETRY_MS = 100;

export const BINLOG_SCENARIOS: readonly Scenario[] = [
  {
    name: 'a binlog consumer follows a failover',
    act: async (stage) => {
      const { mysql, say } = stage;
      await mysql.patch({ binlog: { endpoint: true } });
      await declare(stage, 'cdc', ['%'], { binlogAccess: true });
      await declare(stage, 'cdc-pods', [POD_NETWORK], { binlogAccess: true });
      for (const type of ['BinlogEndpointReady', 'CertificatesReady'])
        await mysql.kubectl(
          ['wait', `myc/${mysql.name}`, `--for=condition=${type}`, '--timeout=90s'],
          100_000,
        );
      const containers = (pods) => pods.map(({ containerId }) => containerId);
      assert.deepEqual(containers(await mysql.pods()), containers(stage.pods));
      say('the endpoint is listening, and no pod has restarted');

      const service = `${mysql.name}-binlog`;
      const address = await mysql.kubectl([
        'get',
        'service',
        service,
        '-o',
        'jsonpath={.spec.clusterIP}',
      ]);
      // The clients of this test do not use the cluster's DNS.
      const host = `${service}.${mysql.namespace}.svc`;
      const { lookup } = dns;
      const resolver = mock.method(dns, 'lookup', (name, ...rest) =>
        lookup(name === host ? address : name, ...rest),
      );
      try {
        await assertHostsEnforced(stage.primary.ip);
        const tls = { mode: 'VerifyIdentity', ca: await mysql.caBundle() } as const;
        await followFailover(stage, { host, port: 3306, user: 'cdc', password: PASSWORD, tls });
      } finally {
        resolver.mock.restore();
        await mysql.kubectl(['delete', 'myu', 'cdc', 'cdc-pods'], 60_000);
        await mysql.patch({ binlog: null });
      }
      await mysql.kubectl(['wait', `service/${service}`, '--for=delete', '--timeout=60s'], 70_000);
      say('the Service is removed with the endpoint');
    },
  },
];

/** The endpoint connects to mysqld from within the pod, which must not open the pods' account. */
async function assertHostsEnforced(host: string): Promise<void> {
  const outside = { host, port: BINLOG_PORT, from: HOST_ADDRESS, tls: true };
  assert.equal(await accountFrom(outside, 'cdc'), 'cdc@%');
  assert.equal(await accountFrom(outside, 'cdc-pods'), '1045');
}

async function followFailover(stage: Stage, login: ServerLogin): Promise<void> {
  const { mysql, primary, signal, say } = stage;
  const { any: host } = await mysql.services();
  const application = {
    host,
    port: 3306,
    ...(await mysql.credentials()),
    tls: { mode: 'Required' },
  };
  const query = async (sql: string) => {
    const session = await ByteConnection.open(application, signal);
    return await session.rows(sql).finally(() => session.close());
  };
  await query('DROP TABLE IF EXISTS app.captured');
  await query('CREATE TABLE app.captured (id INT PRIMARY KEY, mark VARCHAR(32))');
  const [[start]] = await query('SELECT @@GLOBAL.gtid_executed');
  const [reading, writing] = [new AbortController(), new AbortController()];
  const [received, acknowledged]: number[][] = [[], []];
  let enough = Number.POSITIVE_INFINITY;
  // The writer stops between two statements, so that no commit is in doubt at the end.
  const onAcknowledged = (id: number) => {
    if (acknowledged.push(id) >= enough) writing.abort();
  };
  const running = Promise.all([
    consume(login, start, received, reading.signal),
    write(application, onAcknowledged, writing.signal),
  ]);
  const until = (what: string, look: () => boolean | Promise<boolean>) =>
    Promise.race([running, untilTrue(what, signal, async () => await look(), WITHIN_MS)]);
  try {
    await until('rows arrive', () => received.length >= 200);
    process.kill(processesOf(primary.containerId).agent, 'SIGKILL');
    stage.mustGo(primary.containerId);
    const before = acknowledged.length;
    say(`SIGKILL to the agent of ${primary.name} after ${before} rows`);
    enough = before + 200;
    await until('writes go on', () => writing.signal.aborted);
    await stage.whole();
    const stored = async () => (await query('SELECT id FROM app.captured ORDER BY id')).map(Number);
    await until('the last row arrives', async () => received.at(-1) === (await stored()).at(-1));
    assert.deepEqual(received, await stored());
    assert.deepEqual(
      acknowledged.filter((id) => !received.includes(id)),
      [],
    );
    say(`all ${acknowledged.length} acknowledged rows have arrived once and in order`);

    let status = {};
    await until('the status lists the consumer', async () => {
      ({ status } = JSON.parse(await mysql.kubectl(['get', 'myc', mysql.name, '-o', 'json'])));
      const isListed = status.binlogConsumers?.some(
        (it) => it.serverId === SERVER_ID && it.connected,
      );
      return isListed === true && status.primary !== undefined && status.primary !== primary.name;
    });
    await assertHostsEnforced((await mysql.pods()).find(({ name }) => name === status.primary).ip);
  } finally {
    writing.abort();
    reading.abort();
    await running;
  }
}

/** Resumes after the last whole transaction, as a real consumer does. */
async function consume(login: ServerLogin, start: string, ids: number[], signal: AbortSignal) {
  let position = parseGtidSet(start);
  await reconnecting(login, signal, async (session) => {
    await session.run(BEFORE_DUMP);
    const request = dumpRequest(position);
    // It waits for new transactions, and has a server ID.
    request.writeUInt16LE(0, 1);
    request.writeUInt32LE(SERVER_ID, 3);
    let [gtid, pending] = [undefined, []];
    for await (const event of dumpedEvents(session.replies(request))) {
      if (event.gtid !== undefined) [gtid, pending] = [event.gtid, []];
      if (event.type === EVENT_TYPE.WRITE_ROWS)
        for (const [, id] of event.body.toString('latin1').matchAll(/captured-(\d+);/g))
          pending.push(Number(id));
      if (event.type !== EVENT_TYPE.XID) continue;
      ids.push(...pending);
      position = unionGtids(position, singleGtid(gtid));
    }
  });
}

async function write(
  login: ServerLogin,
  onAcknowledged: (id: number) => void,
  signal: AbortSignal,
) {
  let id = 0;
  await reconnecting(login, signal, async (session) => {
    for (; ; await sleep(10)) {
      id += 1;
      await session.run(`INSERT INTO app.captured VALUES (${id}, 'captured-${id};')`);
      onAcknowledged(id);
    }
  });
}

/** Error 1236 ends a real consumer for good, so a failover must never cause it. */
async function reconnecting(
  login: ServerLogin,
  signal: AbortSignal,
  work: (session: ByteConnection) => Promise<void>,
) {
  for (; !signal.aborted; await sleep(RETRY_MS)) {
    let session: ByteConnection | undefined;
    try {
      session = await ByteConnection.open(login, signal);
      await work(session);
    } catch (error) {
      if (!(error instanceof SqlError) || /error 1236|certificate/.test(error.message)) throw error;
    } finally {
      session?.close();
    }
  }
}
