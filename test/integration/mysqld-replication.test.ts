import assert from 'node:assert/strict';
import { readdir, stat } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import type { Connection } from 'mysql2/promise';
import { cutTransaction } from '../support/faults/cut-transaction.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';
import { adminOf } from '../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('a replica', { skip }, () => {
  let sandbox: MysqldSandbox;
  let a: SandboxMember;
  let b: SandboxMember;
  let c: SandboxMember;
  let app: Connection;
  let round = 0;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
  });
  after(async () => await sandbox?.close());
  beforeEach(async () => {
    round += 1;
    [a, b, c] = (await sandbox.cluster([`a${round}`, `b${round}`, `c${round}`])) as [
      SandboxMember,
      SandboxMember,
      SandboxMember,
    ];
    app = await a.client(
      sandbox.credentials.application.user,
      sandbox.credentials.application.password,
    );
    await app.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    await app.query('INSERT INTO shop.t VALUES (1), (2), (3)');
    for (const replica of [b, c]) await caughtUp(a, replica);
    await a.server.sql.setWaitCount(1);
  });
  afterEach(
    async () => await Promise.all([a, b, c].map(async (member) => await member?.server.kill())),
  );

  it('keeps its relay log when it follows another source, while its applier is held up by a lock', async () => {
    // A reader's lock on b lets the applier wait: what b retrieves from now on lies in its relay log only.
    const letGo = await blockApplier(sandbox, b);
    await app.query('INSERT INTO shop.t VALUES (4)');
    await app.query('INSERT INTO shop.t VALUES (5)');
    await eventually('b has both', async () => countGtids(await unapplied(b)) === 2);
    const before = await b.server.sql.content();

    assert.equal(await b.server.sql.stopReceiver(2_000), true);
    await b.server.sql.follow(c.source, { acknowledge: false });
    const after = await b.server.sql.content();
    assert.equal(
      containsGtids(after.retrieved, before.retrieved),
      true,
      'Retrieved_Gtid_Set stays',
    );
    assert.equal(countGtids(await unapplied(b)), 2, 'nothing unapplied was dropped');
    const seen = await b.server.sql.observe();
    assert.deepEqual(seen.source, { host: c.source.host, port: c.source.port });
    assert.equal(seen.semiSync.replicaEnabled, false);
    assert.ok(seen.lagMs !== null && seen.lagMs > 0);

    await letGo();
    const all = (await a.server.sql.content()).executed;
    assert.equal(
      await b.server.sql.waitExecuted(all, { deadlineMs: DEADLINE_MS, signal: NEVER }),
      true,
    );
    assert.equal((await b.server.sql.observe()).lagMs, 0);
  });

  it('whose applier has stopped at an error says first what a new source makes it drop, and receives that anew', async () => {
    const admin = await adminOf(sandbox, b);
    const locally = async (sql: string): Promise<void> => {
      await admin.query('SET GLOBAL super_read_only=OFF');
      await admin.query(sql);
      await admin.query('SET GLOBAL super_read_only=ON');
    };
    await admin.query('SET sql_log_bin=0');
    await locally('INSERT INTO shop.t VALUES (4)');
    for (const id of [4, 5]) await app.query(`INSERT INTO shop.t VALUES (${id})`);
    const stopped = async () => (await b.server.sql.observe()).applierError !== null;
    await eventually('b has both and applies neither', async () => {
      return countGtids(await unapplied(b)) === 2 && (await stopped());
    });
    const all = (await a.server.sql.content()).executed;
    let told = EMPTY_GTIDS;
    assert.equal(await b.server.sql.stopReceiver(2_000), true);
    await b.server.sql.follow(c.source, {
      acknowledge: false,
      onDrop: async (dropped) => {
        told = unionGtids(told, dropped);
      },
    });
    const { executed, retrieved } = await b.server.sql.content();
    assert.ok(containsGtids(unionGtids(told, executed, retrieved), all), 'nothing goes in silence');
    // `follow` restarted the applier, which counts as running until its second failure has stopped it.
    await b.server.sql.stopApplier();
    await locally('DELETE FROM shop.t WHERE id = 4');
    admin.destroy();
    await b.server.sql.startApplier();
    const within = { deadlineMs: DEADLINE_MS, signal: NEVER };
    assert.equal(await b.server.sql.waitExecuted(all, within), true);
  });

  it('that was SIGKILLed with an unapplied relay log has its content on disk, and again after a start', async () => {
    await blockApplier(sandbox, b);
    await app.query('INSERT INTO shop.t VALUES (4)');
    await app.query('INSERT INTO shop.t VALUES (5)');
    await eventually('b has both', async () => countGtids(await unapplied(b)) === 2);
    const { executed, retrieved } = await b.server.sql.content();
    await b.server.kill();
    const onDisk = await b.server.scan();
    const whole = unionGtids(onDisk.binlog, onDisk.relayLog);
    assert.ok(
      containsGtids(whole, unionGtids(executed, retrieved)),
      `${whole} holds ${executed} and ${retrieved}`,
    );
    assert.equal(countGtids(subtractGtids(onDisk.relayLog, onDisk.binlog)), 2);

    await b.server.start(NEVER);
    const again = await b.server.sql.content();
    assert.ok(containsGtids(unionGtids(again.executed, again.retrieved), whole));
    // The source is another one now, and the applier was never started since: the relay log must still be applied.
    await b.server.sql.follow(c.source, { acknowledge: true });
    await a.server.kill();
    assert.equal(
      await b.server.sql.waitExecuted(whole, { deadlineMs: DEADLINE_MS, signal: NEVER }),
      true,
    );
  });

  it('applies what lies before a void transaction, stops there, and can drop the rest', async () => {
    const letGo = await blockApplier(sandbox, b);
    for (const id of [4, 5, 6]) await app.query(`INSERT INTO shop.t VALUES (${id})`);
    await eventually('b has all three', async () => countGtids(await unapplied(b)) === 3);
    await b.server.sql.stopReceiver(2_000);
    const waiting = await unapplied(b);
    // Workers finish what they were handed even when they are stopped. After a restart nothing is handed out (I9).
    await b.server.kill();
    await letGo();
    await b.server.start(NEVER);
    const [uuid = '', numbers = ''] = waiting.toString().split(':');
    const [first = 0, last = 0] = numbers.split('-').map(Number);
    const voids = parseGtidSet(`${uuid}:${first + 1}-${last}`);
    assert.equal(await b.server.sql.applyUpTo(voids, DEADLINE_MS), true);
    const { executed } = await b.server.sql.content();
    assert.ok(containsGtids(executed, parseGtidSet(`${uuid}:${first}`)));
    assert.equal(countGtids(subtractGtids(voids, executed)), 2, 'no void transaction was applied');
    await b.server.sql.resetReplica();
    assert.equal((await b.server.sql.content()).retrieved.toString(), '');
    assert.equal((await b.server.sql.observe()).source, null);
  });

  it('proves within its deadline that the receiver stopped, also when the source is frozen', async () => {
    const pid = a.server.pid;
    assert.ok(pid !== null);
    process.kill(pid, 'SIGSTOP');
    try {
      const began = performance.now();
      assert.equal(await b.server.sql.stopReceiver(500), true);
      assert.ok(performance.now() - began < 500);
      assert.equal((await b.server.sql.observe()).receiver, 'OFF');
      // A receiver in the handshake with a frozen source: no proof in time is a plain "false".
      await b.server.sql.follow(a.source, { acknowledge: true });
      const proven = await b.server.sql.stopReceiver(300);
      if (proven) assert.equal((await b.server.sql.observe()).receiver, 'OFF');
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
  });

  it('is ready to be promoted at once although its source died while it sent a large transaction', async () => {
    await app.query('CREATE TABLE shop.large (id INT PRIMARY KEY, v LONGTEXT)');
    await caughtUp(a, b);
    await app.query('BEGIN');
    for (let id = 0; id < 100; id += 1)
      await app.query(`INSERT INTO shop.large VALUES (${id}, REPEAT('x', 1000000))`);
    const before = await relayLogBytes(b);
    const lost = app.query('COMMIT').catch(() => undefined);
    await eventually(
      'a part of it is there',
      async () => (await relayLogBytes(b)) > before + 5_000_000,
    );
    await a.server.kill();
    await lost;
    await b.server.sql.stopReceiver(DEADLINE_MS);
    const held = await b.server.sql.content();
    assert.equal(
      await b.server.sql.waitExecuted(unionGtids(held.executed, held.retrieved), {
        deadlineMs: DEADLINE_MS,
        signal: NEVER,
      }),
      true,
    );
    // A plain STOP REPLICA waits a minute for the rest, longer than its own deadline.
    await b.server.sql.resetReplica();
    await b.server.sql.configureSource(0);
    await b.server.sql.allowWrites();
    const connection = await observer(sandbox, b);
    const [rows] = await connection.query('SELECT COUNT(*) AS n FROM shop.large');
    assert.deepEqual(JSON.parse(JSON.stringify(rows)), [{ n: 0 }]);
    await connection.query('DROP TABLE shop.large');
    await connection.end();
  });

  // 1: the GTID alone, 2: and BEGIN, 3: and the table's name. A plain STOP REPLICA waits a minute for the rest.
  for (const events of [1, 2, 3]) {
    it(`is ready to be promoted at once although its source died after ${events} events of a transaction`, async () => {
      await using way = await cutTransaction(a.source);
      await b.server.sql.follow(
        { ...a.source, host: way.host, port: way.port, caFile: null },
        { acknowledge: true },
      );
      await app.query('INSERT INTO shop.t VALUES (4)');
      await caughtUp(a, b);
      const cut = way.cutAfter(events);
      const lost = app.query('INSERT INTO shop.t VALUES (5)').catch(() => undefined);
      await cut;
      await a.server.kill();
      await lost;
      await b.server.sql.stopReceiver(DEADLINE_MS);
      await b.server.sql.resetReplica();
      await b.server.sql.configureSource(0);
      await b.server.sql.allowWrites();
      const connection = await observer(sandbox, b);
      const [rows] = await connection.query('SELECT MAX(id) AS last FROM shop.t');
      assert.deepEqual(JSON.parse(JSON.stringify(rows)), [{ last: 4 }]);
      await connection.end();
    });
  }

  it('acknowledges the first write of a new primary without that reading its old binlog', async () => {
    await app.query('CREATE TABLE shop.large (id INT PRIMARY KEY, v LONGTEXT)');
    for (let id = 0; id < 10; id += 1)
      await app.query(`INSERT INTO shop.large VALUES (${id}, REPEAT('x', 1000000))`);
    for (const replica of [b, c]) await caughtUp(a, replica);
    await a.server.kill();
    await b.server.sql.resetReplica();
    await b.server.sql.configureSource(1);
    await b.server.sql.rotateBinlog();
    await b.server.sql.allowWrites();
    const before = await binlogBytesRead(sandbox, b);
    await c.server.sql.follow(b.source, { acknowledge: true });
    await b.server.sql.barrier(1, DEADLINE_MS);
    const read = (await binlogBytesRead(sandbox, b)) - before;
    assert.ok(read < 1_000_000, `${read} bytes of a binlog of 10 MB`);
  });

  it('connects from the address that it listens on: whoever cuts it off by that address cuts its receiver off', async () => {
    const connection = await observer(sandbox, b);
    const [rows] = await connection.query(
      'SELECT NETWORK_INTERFACE AS bound FROM performance_schema.replication_connection_configuration',
    );
    await connection.end();
    assert.deepEqual(JSON.parse(JSON.stringify(rows)), [{ bound: b.config.listen.mysql.host }]);
  });

  it('restarts its receiver when acknowledging changes, and leaves it alone when nothing does', async () => {
    const threadOf = async () => {
      const connection = await observer(sandbox, b);
      const [rows] = await connection.query(
        "SELECT THREAD_ID AS id FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = ''",
      );
      await connection.end();
      return JSON.stringify(rows);
    };
    const first = await threadOf();
    await b.server.sql.follow(a.source, { acknowledge: true });
    assert.equal(await threadOf(), first);
    await b.server.sql.follow(a.source, { acknowledge: false });
    await eventually('it runs', async () => (await b.server.sql.observe()).receiver === 'ON');
    assert.notEqual(await threadOf(), first);
    assert.equal((await b.server.sql.observe()).semiSync.replicaActive, false);
    await b.server.sql.follow(a.source, { acknowledge: false, delaySeconds: 3600 });
    await app.query('INSERT INTO shop.t VALUES (9)');
    await eventually('it is retrieved', async () => countGtids(await unapplied(b)) === 1);
    await b.server.sql.follow(a.source, { acknowledge: true });
    await caughtUp(a, b);
  });

  // A new primary shuts its clients out while its replicas come. The server alone tries again at once, then after a second each time, and says no error number.
  for (const cutAt of [1, 2, 3, 5, 8]) {
    it(`does not wait for the server's own retry when its new source cuts it off at packet ${cutAt}, twice`, async () => {
      const threads: string[] = [];
      const connection = await observer(sandbox, b);
      const source = await cutting(c.source, { cutAt, times: 2 }, async () => {
        const [rows] = await connection.query(
          "SELECT THREAD_ID FROM performance_schema.threads WHERE NAME = 'thread/sql/replica_io'",
        );
        threads.push(JSON.stringify(rows));
      });
      try {
        await b.server.sql.follow({ ...c.source, ...source.address }, { acknowledge: false });
        await eventually('connected', async () => (await b.server.sql.observe()).receiver === 'ON');
        await eventually('a third time', async () => threads.length >= 3);
        assert.notEqual(threads.at(-1), threads[0], 'it was started again');
      } finally {
        await b.server.sql.stopReceiver(DEADLINE_MS);
        await source.close();
        await connection.end();
      }
    });
  }

  it('says what is wrong when it cannot apply, and stops waiting', async () => {
    const connection = await observer(sandbox, b);
    await connection.query('SET GLOBAL super_read_only=OFF');
    await connection.query('SET sql_log_bin=0');
    await connection.query('INSERT INTO shop.t VALUES (4)');
    await app.query('INSERT INTO shop.t VALUES (4)');
    const all = (await a.server.sql.content()).executed;
    assert.equal(
      await b.server.sql.waitExecuted(all, { deadlineMs: DEADLINE_MS, signal: NEVER }),
      false,
    );
    const seen = await b.server.sql.observe();
    assert.equal(seen.applierRunning, false);
    assert.match(seen.applierError ?? '', /1062/u);
  });
});

/** A way to a server that cuts the first connections off when the client sends its so-manieth packet. */
async function cutting(
  target: { readonly host: string; readonly port: number },
  cut: { readonly cutAt: number; readonly times: number },
  onConnection: () => Promise<void>,
): Promise<{ readonly address: { host: string; port: number }; close(): Promise<void> }> {
  let left = cut.times;
  const open = new Set<Socket>();
  const accept = async (client: Socket): Promise<void> => {
    open.add(client);
    client.on('error', () => {});
    await onConnection();
    const isCut = left > 0;
    left -= 1;
    const upstream = connect(target);
    open.add(upstream);
    upstream.on('error', () => client.destroy());
    upstream.pipe(client);
    upstream.on('close', () => client.destroy());
    client.on('close', () => upstream.destroy());
    let packets = 0;
    client.on('data', (data) => {
      packets += 1;
      if (isCut && packets >= cut.cutAt) upstream.destroy();
      else upstream.write(data);
    });
  };
  const server = createServer((client) => void accept(client));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    address: { host: '127.0.0.1', port },
    close: async () => {
      for (const socket of open) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function relayLogBytes(member: SandboxMember): Promise<number> {
  const folder = path.join(member.directory, 'mysql');
  const names = (await readdir(folder)).filter((name) => /^relay-log\.\d+$/u.test(name));
  const sizes = await Promise.all(
    names.map(async (name) => (await stat(path.join(folder, name))).size),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}

async function binlogBytesRead(sandbox: MysqldSandbox, member: SandboxMember): Promise<number> {
  const connection = await observer(sandbox, member);
  const [rows] = await connection.query(
    "SELECT SUM_NUMBER_OF_BYTES_READ AS bytes FROM performance_schema.file_summary_by_event_name WHERE EVENT_NAME = 'wait/io/file/sql/binlog'",
  );
  await connection.end();
  const [{ bytes }] = JSON.parse(JSON.stringify(rows)) as [{ bytes: number }];
  return bytes;
}

/** A second way in as the agent, over the admin port. */
async function observer(sandbox: MysqldSandbox, member: SandboxMember): Promise<Connection> {
  const { default: mysql } = await import('../support/mysql/mysql2.ts');
  const { user, password } = sandbox.credentials.agent;
  return await mysql.createConnection({ ...member.config.listen.admin, user, password });
}

/** Holds a lock that the applier needs; resolves to its release. */
async function blockApplier(
  sandbox: MysqldSandbox,
  member: SandboxMember,
): Promise<() => Promise<void>> {
  const connection = await observer(sandbox, member);
  connection.on('error', () => {});
  await connection.query('LOCK TABLES shop.t READ');
  return async () => {
    // It may be gone with its server.
    await connection.query('UNLOCK TABLES').catch(() => {});
    connection.destroy();
  };
}

async function unapplied(member: SandboxMember) {
  const { executed, retrieved } = await member.server.sql.content();
  return subtractGtids(retrieved, executed);
}

async function caughtUp(primary: SandboxMember, replica: SandboxMember): Promise<void> {
  const { executed } = await primary.server.sql.content();
  assert.equal(
    await replica.server.sql.waitExecuted(executed, { deadlineMs: DEADLINE_MS, signal: NEVER }),
    true,
  );
}
