/** docs/design/mysql-facts.md: what a server does whose disk has no room for its binlog. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { Connection } from 'mysql2/promise';
import {
  type InterposedSandbox,
  openInterposedSandbox,
  noInterposedSandbox as skip,
} from '../../support/faults/interposed-sandbox.ts';
import { DEADLINE_MS, eventually, type SandboxMember } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent } from '../../support/mysql/statement.ts';

describe('a server whose disk is full', { skip }, () => {
  let world: InterposedSandbox;
  let primary: SandboxMember;
  let admin: Connection;

  before(async () => {
    world = await openInterposedSandbox(['a', 'b']);
    const [first] = world.members;
    assert.ok(first !== undefined);
    primary = first;
    admin = await adminOf(world.sandbox, primary);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  });
  after(async () => await world?.close());

  it('lets commits wait, and them alone: it answers, and cannot be made read-only', async () => {
    const { sql, pid } = primary.server;
    const client = await adminOf(world.sandbox, primary);
    assert.equal(await sql.areCommitsStalled(), false);
    await world.interposer.tell(pid ?? 0, { disk: 'full', clockMs: 0 });
    const sent = new Sent(client.query('INSERT INTO shop.t VALUES (1)'));
    await eventually('the commit stands', async () => await sql.areCommitsStalled());
    await sql.ping(DEADLINE_MS);
    assert.equal(await answerOf(admin, 'SELECT COUNT(*) FROM shop.t'), 0);
    assert.equal(await sql.denyWrites(1_000), false);
    assert.equal(sent.outcome, 'waits');
  });

  it('does not go on at once when there is room again: whoever cannot wait for a minute ends it', async () => {
    const { server } = primary;
    await world.interposer.tell(server.pid ?? 0, { disk: 'works', clockMs: 0 });
    assert.equal(await server.sql.denyWrites(2_000), false);
    assert.equal(await server.sql.areCommitsStalled(), true);
    await server.kill();
  });
});
