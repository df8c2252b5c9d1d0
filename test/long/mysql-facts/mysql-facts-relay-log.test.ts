/** docs/design/mysql-facts.md: what a replica has on its disk when it acknowledges (I8). */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Connection } from 'mysql2/promise';
import {
  type InterposedSandbox,
  openInterposedSandbox,
  noInterposedSandbox as skip,
} from '../../support/faults/interposed-sandbox.ts';
import { eventually, type SandboxMember } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, Sent, statusOf } from '../../support/mysql/statement.ts';

describe('a replica whose disk makes nothing durable for a while', { skip }, () => {
  let world: InterposedSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  let client: Connection;
  let onPrimary: Connection;
  let onReplica: Connection;

  before(async () => {
    world = await openInterposedSandbox(['a', 'b']);
    [primary, replica] = world.members as [SandboxMember, SandboxMember];
    [onPrimary, onReplica] = [
      await adminOf(world.sandbox, primary),
      await adminOf(world.sandbox, replica),
    ];
    await onPrimary.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    const { user, password } = world.sandbox.credentials.application;
    client = await primary.client(user, password);
  });
  after(async () => await world?.close());

  const disk = async (does: 'works' | 'stalls'): Promise<void> =>
    await world.interposer.tell(replica.server.pid ?? 0, { disk: does, clockMs: 0 });

  it('acknowledges all the same with sync_relay_log above 1: a power loss would take what it acknowledged', async () => {
    await onReplica.query('SET GLOBAL sync_relay_log=10000');
    assert.equal((await replica.server.sql.observe()).syncsRelayLog, false);
    await disk('stalls');
    try {
      const sent = new Sent(client.query('INSERT INTO shop.t VALUES (1)'));
      await eventually('acknowledged', async () => sent.outcome === 'ok');
    } finally {
      await disk('works');
    }
  });

  it('acknowledges nothing with sync_relay_log=1 until it is on the disk (durability: strict)', async () => {
    await onReplica.query('SET GLOBAL sync_relay_log=1');
    assert.equal((await replica.server.sql.observe()).syncsRelayLog, true);
    await disk('stalls');
    const sent = new Sent(client.query('INSERT INTO shop.t VALUES (2)'));
    try {
      const waits = async (): Promise<boolean> =>
        (await statusOf(onPrimary, 'Rpl_semi_sync_source_wait_sessions')) === '1';
      await eventually('it waits', waits);
      // The other one was acknowledged within milliseconds.
      await new Promise((resolve) => setTimeout(resolve, 1_000));
      assert.deepEqual([sent.outcome, await waits()], ['waits', true]);
    } finally {
      await disk('works');
    }
    await eventually('acknowledged', async () => sent.outcome === 'ok');
  });
});
