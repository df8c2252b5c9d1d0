/** What a change of the voters rests on, shown on real servers. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { containsGtids } from '@radondb/api';
import type { ReplicaAccount } from '../../agent/src/ha/ports.ts';
import { slowLogin } from '../support/faults/slow-login.ts';
import { DISCONNECTED } from '../support/mysql/disconnected.ts';
import mysql from '../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('voters that join and leave', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let replica: SandboxMember;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [primary, replica] = (await sandbox.cluster(['primary', 'replica'])) as [
      SandboxMember,
      SandboxMember,
    ];
  });
  after(async () => await sandbox?.close());

  const isWaiting = async (): Promise<boolean> =>
    (await primary.server.sql.observe()).semiSync.waitSessions > 0;

  it('a leaver is silent after its receiver has connected anew; what it has received meanwhile counts with the next write', async () => {
    const source = primary.source;
    await replica.server.sql.follow(source, { acknowledge: false });
    await eventually('silent', async () => {
      const { semiSync, receiver } = await replica.server.sql.observe();
      return receiver === 'ON' && !semiSync.replicaActive;
    });
    const before = (await replica.server.sql.content()).executed.toString();
    const barrier = primary.server.sql.barrier(7, 3 * DEADLINE_MS);
    await eventually('the barrier waits', isWaiting);
    await eventually('the replica has it', async () => {
      const { executed } = await replica.server.sql.content();
      return executed.toString() !== before;
    });
    assert.equal(await isWaiting(), true);
    await replica.server.sql.follow(source, { acknowledge: true });
    await eventually('acknowledges', async () => {
      const { semiSync } = await replica.server.sql.observe();
      return semiSync.replicaActive;
    });
    assert.equal(await isWaiting(), true, 'nothing is acknowledged twice');
    await primary.server.sql.nudge(7, DEADLINE_MS);
    await barrier;
  });

  it('a nudge whose own acknowledgement is lost does not hold up the next one', async () => {
    await replica.server.sql.follow(primary.source, { acknowledge: false });
    const before = (await primary.server.sql.content()).executed;
    const first = primary.server.sql.nudge(7, 3 * DEADLINE_MS);
    await eventually('the replica has it', async () => {
      const { executed } = await replica.server.sql.content();
      return !containsGtids(before, executed);
    });
    await replica.server.sql.follow(primary.source, { acknowledge: true });
    await eventually('acknowledges', async () => {
      const { semiSync } = await replica.server.sql.observe();
      return semiSync.replicaActive;
    });
    assert.equal(await isWaiting(), true);
    await Promise.all([first, primary.server.sql.nudge(7, DEADLINE_MS)]);
  });

  /** The account of the member with that raft id, for the disk that joined by that change. */
  const account = (id: number, joined = ''): ReplicaAccount => {
    const { user, password } = sandbox.credentials.replication;
    return { user: `${user}_${id}`, password: `${password}${joined}`, joined };
  };
  const receives = async (): Promise<boolean> =>
    (await replica.server.sql.observe()).receiver === 'ON';

  it('whoever is locked out is cut off and comes in again when it is let in', async () => {
    await replica.server.sql.follow({ ...primary.source, ...account(2) }, { acknowledge: true });
    await eventually('connected', receives);
    await primary.server.sql.admitReplicas([account(1)]);
    await assert.rejects(primary.server.sql.nudge(7, 500), { code: 'MYSQL_UNREACHABLE' });
    await eventually('cut off', async () => !(await receives()));
    await primary.server.sql.admitReplicas([account(1), account(2)]);
    await eventually('connected again', receives);
  });

  it('a disk that was replaced is cut off, and its successor alone gets in (X14)', async () => {
    await primary.server.sql.admitReplicas([account(1), account(2)]);
    await replica.server.sql.follow({ ...primary.source, ...account(2) }, { acknowledge: true });
    await eventually('connected', receives);
    await primary.server.sql.admitReplicas([account(1), account(2, 'c/57')]);
    // It dials on, and nobody has to tell it anything.
    await assert.rejects(primary.server.sql.nudge(7, 2_500), { code: 'MYSQL_UNREACHABLE' });
    assert.equal(await receives(), false);
    const successor = { ...primary.source, ...account(2, 'c/57') };
    await replica.server.sql.follow(successor, { acknowledge: true });
    await eventually('its successor is in', receives);
    await primary.server.sql.nudge(7, DEADLINE_MS);
    await primary.server.sql.admitReplicas([account(1), account(2, 'c/57')]);
    assert.equal(await receives(), true, 'nothing differs: nobody is cut off');
  });

  it('a login that is under way when an account is locked is not waited for: it could pass', async () => {
    await primary.server.sql.admitReplicas([account(1), account(2)]);
    using way = await slowLogin(primary.source);
    const { user, password } = account(2);
    const login = mysql.createConnection({ user, password, host: way.host, port: way.port });
    const ended = assert.rejects(login, DISCONNECTED);
    await way.greeted;
    await primary.server.sql.admitReplicas([account(1)]);
    await ended;
  });
});
