/** docs/design/mysql-facts.md, 1: the wait for acknowledgements ends by the wall clock, which may be set by years while a commit waits. */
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

const DAY_MS = 86_400_000;

describe('a wall clock that is set while a commit waits for its acknowledgement', { skip }, () => {
  let world: InterposedSandbox;
  let primary: SandboxMember;
  let admin: Connection;
  let client: Connection;

  before(async () => {
    world = await openInterposedSandbox(['a']);
    [primary] = world.members as [SandboxMember];
    admin = await adminOf(world.sandbox, primary);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    const { user, password } = world.sandbox.credentials.application;
    client = await primary.client(user, password);
    await primary.server.sql.configureSource(1);
  });
  after(async () => await world?.close());

  const sets = async (clockMs: number): Promise<void> =>
    await world.interposer.tell(primary.server.pid ?? 0, { disk: 'works', clockMs });
  const waits = async (): Promise<boolean> =>
    (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1';

  it('ends a wait of 49 days, which the manual calls the longest, with an OK for what nobody acknowledged', async () => {
    await admin.query('SET GLOBAL rpl_semi_sync_source_timeout=4294967295');
    const sent = new Sent(client.query('INSERT INTO shop.t VALUES (1)'));
    await eventually('it waits', waits);
    await sets(60 * DAY_MS);
    await sent.end();
    assert.equal(sent.outcome, 'ok');
    assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_status'), 'OFF');
  });

  it('does not end the one that the agent sets up, though it be 60 years', async () => {
    await admin.query('SET GLOBAL rpl_semi_sync_source_enabled=OFF');
    await sets(0);
    await primary.server.sql.configureSource(1);
    const sent = new Sent(client.query('INSERT INTO shop.t VALUES (2)'));
    await eventually('it waits', waits);
    await sets(60 * 365 * DAY_MS);
    // Whoever waits looks at the clock twenty times a second.
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    assert.deepEqual([sent.outcome, await waits()], ['waits', true]);
    assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_status'), 'ON');
  });
});
