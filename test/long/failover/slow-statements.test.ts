import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { timeoutSignal } from '@radondb/runtime';
import type { Connection } from 'mysql2/promise';
import { PatientSessions } from '../../../agent/src/ha/mysqld/sql/patient-sessions.ts';
import { Replication } from '../../../agent/src/ha/mysqld/sql/replication.ts';
import {
  type InterposedSandbox,
  noInterposedSandbox,
  openInterposedSandbox,
} from '../../support/faults/interposed-sandbox.ts';
import {
  DEADLINE_MS,
  eventually,
  freeze,
  NEVER,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';

/** The deadline of a promise. */
const RECEIVER_MS = 2_500;

describe('slow statements on a replica', { skip: noInterposedSandbox }, () => {
  let runtime: InterposedSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let client: Connection;
  const setDisk = (disk) => runtime.interposer.tell(replica.server.pid, { disk, clockMs: 0 });
  const follow = () => replica.server.sql.follow(primary.source, { acknowledge: true });
  const stalledFor = async (ms, work) => {
    await setDisk('stalls');
    const result = work();
    assert.equal(await Promise.race([result, delay(ms, 'waiting')]), 'waiting');
    await setDisk('works');
    return await result;
  };
  const catchUp = async () => {
    const { executed } = await primary.server.sql.content();
    const limit = { deadlineMs: 3 * DEADLINE_MS, signal: NEVER };
    assert.ok(await replica.server.sql.waitExecuted(executed, limit));
  };
  before(async () => {
    runtime = await openInterposedSandbox(['primary', 'replica']);
    [primary, replica] = runtime.members;
    await replica.server.sql.execute('test', 'SET GLOBAL rpl_stop_replica_timeout=2');
    client = await primary.client('app', runtime.sandbox.credentials.application.password);
    await client.query('CREATE TABLE shop.t (id SERIAL PRIMARY KEY, s CHAR(100))');
  });
  afterEach(async () => {
    await setDisk('works');
    await follow();
    await catchUp();
  });
  after(async () => await runtime?.close());

  it('stops the receiver late when one sync takes 7 s', async () => {
    assert.equal(await stalledFor(7_000, () => replica.server.sql.stopReceiver(RECEIVER_MS)), true);
  });

  it('stops a receiver that is syncing for longer than rpl_stop_replica_timeout', async () => {
    const isStopped = await stalledFor(7_000, async () => {
      await primary.server.sql.rotateBinlog();
      await delay(500);
      return await replica.server.sql.stopReceiver(RECEIVER_MS);
    });
    assert.equal(isStopped, true);
  });

  it('starts the receiver late when one sync takes 12 s', async () => {
    await stalledFor(12_000, () =>
      replica.server.sql.follow(primary.source, { acknowledge: false }),
    );
    await eventually('it runs', async () => (await replica.server.sql.observe()).receiver === 'ON');
  });

  it('gives up on a frozen server', async () => {
    await freeze(replica.server.pid);
    try {
      assert.equal(await replica.server.sql.stopReceiver(RECEIVER_MS), false);
    } finally {
      process.kill(replica.server.pid, 'SIGCONT');
    }
  });

  it('does not report a stopped receiver while a START REPLICA may still take effect (I3)', async (t) => {
    const target = { ...replica.config.listen.admin, ...runtime.sandbox.credentials.agent };
    const sessions = new PatientSessions(target, async () => false);
    t.after(() => sessions.close());
    const replication = new Replication(sessions, { ownUsers: [], gate: () => null });
    assert.ok(await replication.stopReceiver(RECEIVER_MS));
    // This statement stands in for it, because it takes no lock that STOP REPLICA would wait for.
    const late = 'SELECT BENCHMARK(1e12, 1 + 1)';
    let id = 0;
    const use = { what: 'test', deadlineMs: RECEIVER_MS, signal: timeoutSignal(1_000) };
    const abandoned = sessions.ordered(use, (session) => {
      id = session.id;
      return session.execute(late);
    });
    await assert.rejects(abandoned, /did not answer/);
    const isStopped = replication.stopReceiver(RECEIVER_MS);
    const early = await Promise.race([isStopped, delay(2_000, 'waiting')]);
    await replica.server.sql.execute('test', `KILL ${id}`);
    assert.deepEqual([early, await isStopped], ['waiting', true]);
  });

  it('tells an applier in a long ALTER TABLE from an idle one', async () => {
    await client.query(
      `INSERT INTO shop.t (s) VALUES ${Array(500).fill("(REPEAT('x', 100))").join()}`,
    );
    await catchUp();
    assert.equal(await replica.server.sql.isApplying(), false);
    await client.query('ALTER TABLE shop.t ADD h TEXT AS (SHA2(REPEAT(s, 10000), 512)) STORED');
    await eventually('it is applying', () => replica.server.sql.isApplying());
  });
});
