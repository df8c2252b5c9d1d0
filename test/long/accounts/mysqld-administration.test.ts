import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import {
  accountsOnServers,
  aGrant,
  anAccount,
  OWNER,
  skip,
} from '../../support/mysql/accounts-on-servers.ts';
import { DISCONNECTED } from '../../support/mysql/disconnected.ts';
import { DEADLINE_MS, eventually, NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const PASSWORD = anAccount().password;
const RELEASE = { kind: 'releaseAccount', owner: OWNER, timeoutMs: 20_000, policy: 'drop' };

describe('administration without SUPER', { skip }, () => {
  const { servers, settle, apply, query, usersNamed } = accountsOnServers();
  const application = async (member = servers().primary) => {
    const { user, password } = servers().sandbox.credentials.application;
    return await member.client(user, password);
  };
  const administrator = async (privileges = ['PROCESS', 'KILL_SESSION']) => {
    await settle(
      anAccount({ user: 'dba', grants: [aGrant('*', ['ALL']), aGrant('*', privileges)] }),
    );
    return await servers().primary.client('dba', PASSWORD);
  };
  const sessionIsIn = async (id, state) =>
    await eventually(`session ${id} is in the state ${state}`, async () =>
      (await query('SHOW PROCESSLIST')).some((row) => row.Id === id && state.test(row.State)),
    );

  it('KILL_SESSION ends the query or the session of another account', async () => {
    const dba = await administrator();
    const app = await application();
    const sleeping = assert.rejects(app.query('SELECT SLEEP(600) FROM a_b.t'), { errno: 1317 });
    await sessionIsIn(app.threadId, /User sleep/u);
    const [sessions] = await dba.query('SHOW PROCESSLIST');
    assert.equal(sessions.find((row) => row.Id === app.threadId).User, 'app');
    await dba.query('CALL radondb.kill_query(?)', [app.threadId]);
    await sleeping;
    await app.query('SELECT 1');
    await dba.query('CALL radondb.kill_session(?)', [app.threadId]);
    await assert.rejects(app.query('SELECT 1'), DISCONNECTED);
    await assert.rejects(dba.query('CALL radondb.kill_session(99999999)'), { errno: 1094 });
    await assert.rejects(dba.query('CALL radondb.kill_session(NULL)'), { errno: 1094 });
  });

  it('KILL_SESSION ends a running event', async () => {
    const dba = await administrator();
    const app = await application();
    await app.query('CREATE EVENT shop.slow ON SCHEDULE AT NOW() DO DO SLEEP(600)');
    const running = async () =>
      (await query('SHOW PROCESSLIST')).find((row) => row.Info === 'DO SLEEP(600)');
    await eventually('the event runs', async () => (await running()) !== undefined);
    await dba.query('CALL radondb.kill_session(?)', [(await running()).Id]);
    await eventually('the event has ended', async () => (await running()) === undefined);
  });

  it('refuses the sessions of the operator, of replication and of the server, on every member', async () => {
    const { primary, replica } = servers();
    const onPrimary = await administrator();
    const { executed } = await primary.server.sql.content();
    await replica.server.sql.waitExecuted(executed, { deadlineMs: DEADLINE_MS, signal: NEVER });
    await replica.server.sql.allowReadOnlyClients();
    const onReplica = await replica.client('dba', PASSWORD);
    const refused = new Set();
    for (const dba of [onPrimary, onReplica]) {
      const [sessions] = await dba.query('SHOW PROCESSLIST');
      for (const { Id, User } of sessions.filter((row) => !['app', 'dba'].includes(row.User))) {
        await assert.rejects(dba.query('CALL radondb.kill_session(?)', [Id]), { errno: 1095 });
        await assert.rejects(dba.query('CALL radondb.kill_query(?)', [Id]), { errno: 1095 });
        refused.add(User);
      }
    }
    const expected = ['event_scheduler', 'radondb_agent', 'radondb_replication', 'system user'];
    assert.deepEqual([...refused].sort(), expected);
    const reader = await application(replica);
    await onReplica.query('CALL radondb.kill_session(?)', [reader.threadId]);
    await assert.rejects(reader.query('SELECT 1'), DISCONNECTED);
  });

  it('an account without KILL_SESSION can neither call nor replace the procedures', async () => {
    await administrator();
    const dba = await administrator(['PROCESS']);
    for (const client of [dba, await application()]) {
      await assert.rejects(client.query('CALL radondb.kill_query(1)'), { errno: 1370 });
      await assert.rejects(client.query('DROP PROCEDURE radondb.kill_query'), { errno: 1370 });
    }
  });

  it('a killed commit never succeeds before a replica has acknowledged it', async () => {
    const { primary, replica } = servers();
    const dba = await administrator();
    await query('CREATE TABLE shop.commits (id INT PRIMARY KEY)');
    // The first session waits for the acknowledgement, and the others queue behind it.
    for (const [round, procedure] of ['kill_query', 'kill_session'].entries()) {
      const clients = [await application(), await application(), await application()];
      assert.ok(await replica.server.sql.stopReceiver(DEADLINE_MS));
      let succeeded = 0;
      const commits = [];
      for (const [index, client] of clients.entries()) {
        const commit = client.query('INSERT INTO shop.commits VALUES (?)', [round * 10 + index]);
        commits.push(commit.then(() => ++succeeded).catch(() => {}));
        await sessionIsIn(client.threadId, index === 0 ? /semi-sync ACK/u : /handler commit/u);
      }
      for (const { threadId } of clients)
        await dba.query(`CALL radondb.${procedure}(?)`, [threadId]);
      await delay(2_000);
      assert.equal(succeeded, 0);
      assert.deepEqual(await query(`SELECT id FROM shop.commits WHERE id >= ${round * 10}`), []);
      await replica.server.sql.follow(primary.source, { acknowledge: true });
      await Promise.all(commits);
      if (procedure === 'kill_session') assert.equal(succeeded, 0);
      await primary.server.sql.barrier(1, DEADLINE_MS);
      assert.deepEqual(await primary.server.sql.waits(), {
        sourceActive: true,
        unacknowledgedCommits: 0,
      });
    }
  });

  it('KILL_SESSION does not bypass the fence', async () => {
    const { primary } = servers();
    const dba = await administrator();
    await dba.query('CALL radondb.kill_query(?)', [(await application()).threadId]);
    assert.deepEqual(await primary.server.sql.accountsThatBypassFence(), []);
    await query('SET GLOBAL offline_mode=ON');
    try {
      await assert.rejects(dba.query('SELECT 1'), DISCONNECTED);
      await assert.rejects(primary.client('dba', PASSWORD), { errno: 3032 });
    } finally {
      await query('SET GLOBAL offline_mode=OFF');
    }
  });

  const MAKER = anAccount({ user: 'maker', grants: [aGrant('axb', ['ALL'])] });
  for (const [type, definition, use] of [
    ['view', 'AS SELECT id FROM axb.t', 'SELECT * FROM axb.o'],
    ['procedure', '() SELECT id FROM axb.t', 'CALL axb.o()'],
    ['function', '() RETURNS INT DETERMINISTIC RETURN 1', 'SELECT axb.o()'],
    [
      'trigger',
      'BEFORE INSERT ON axb.t FOR EACH ROW SET NEW.id = 7',
      'INSERT INTO axb.t VALUES (1)',
    ],
    ['event', 'ON SCHEDULE EVERY 1 DAY DO DO 1', 'SHOW CREATE EVENT axb.o'],
  ]) {
    it(`an account that is the definer of one ${type} is locked instead of dropped`, async () => {
      const { primary } = servers();
      await query('SET GLOBAL log_bin_trust_function_creators=ON');
      await settle(MAKER);
      const maker = await primary.client('maker', PASSWORD);
      await maker.query(`CREATE ${type} axb.o ${definition}`);
      const { warnings } = await settle(RELEASE);
      assert.deepEqual(warnings, [
        `'maker'@'%' was locked instead of dropped, because it is the definer of ${type} axb.o`,
      ]);
      await assert.rejects(primary.client('maker', PASSWORD), { errno: 3118 });
      await (await application()).query(use);

      // An object of the same name takes the account back.
      await settle(MAKER);
      await (await primary.client('maker', PASSWORD)).query(`DROP ${type} axb.o`);
      assert.equal((await apply(RELEASE)).warnings, undefined);
      assert.deepEqual(await usersNamed('maker'), []);
    });
  }

  it('a host that is removed from an account stays, locked, while it is a definer', async () => {
    await settle(MAKER);
    const maker = await servers().primary.client('maker', PASSWORD);
    await maker.query('CREATE VIEW axb.v AS SELECT id FROM axb.t');
    const moved = { ...MAKER, hosts: ['10.%'] };
    assert.equal((await settle(moved)).warnings.length, 1);
    await (await application()).query('SELECT * FROM axb.v');
    await query('DROP VIEW axb.v');
    await settle(moved);
    assert.deepEqual(await usersNamed('maker'), ['10.%']);
  });
});
