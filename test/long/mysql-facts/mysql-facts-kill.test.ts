/** docs/design/mysql-facts.md, 1: a KILL that races with a commit never makes it succeed unacknowledged. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import {
  DEADLINE_MS,
  eventually,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const servers = { '8.4': await serverOfSeries('8.4'), '9.7': await serverOfSeries('9.7') };
const COUNT = 'SELECT COUNT(*) FROM shop.t';
const EXECUTED = 'SELECT @@GLOBAL.gtid_executed';
const COLUMNS = "SELECT COUNT(*) FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'shop'";
const COMMITTING = "STATE REGEXP 'handler commit|semi-sync ACK'";
const RACES = 25;

for (const [series, { installation, skip }] of Object.entries(servers)) {
  describe(`KILL during a commit on ${series}`, { skip }, () => {
    let sandbox: MysqldSandbox;
    let a: SandboxMember;
    let b: SandboxMember;
    let admin: Connection;
    let replica: Connection;
    const client = (): Promise<Connection> =>
      a.client('app', sandbox.credentials.application.password);
    const sessions = (where: string): Promise<unknown> =>
      answerOf(
        admin,
        `SELECT COUNT(*) FROM performance_schema.processlist WHERE USER = 'app' AND ${where}`,
      );
    const waits = async (): Promise<boolean> =>
      (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1';

    async function acknowledge(): Promise<void> {
      await b.server.sql.follow(a.source, { acknowledge: true });
      await eventually(
        'the statements have ended',
        async () => (await sessions("COMMAND <> 'Sleep'")) === 0,
      );
      await eventually(
        'the replica has caught up',
        async () => (await answerOf(admin, EXECUTED)) === (await answerOf(replica, EXECUTED)),
      );
      for (const query of [COUNT, COLUMNS])
        assert.equal(await answerOf(replica, query), await answerOf(admin, query));
      assert.equal(await statusOf(admin, 'Rpl_semi_sync_source_no_tx'), '0');
    }

    before(async () => {
      sandbox = await openMysqldSandbox(installation);
      [a, b] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
      [admin, replica] = [await adminOf(sandbox, a), await adminOf(sandbox, b)];
      await admin.query('CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY)');
    });
    after(async () => await sandbox?.close());

    for (const scope of ['QUERY', 'CONNECTION']) {
      it(`KILL ${scope} releases neither a group's leader, nor its followers, nor the next group`, async () => {
        const rows = Number(await answerOf(admin, COUNT));
        const clients = await Promise.all([1, 2, 3, 4, 5, 6].map(client));
        const dirty = await client();
        await dirty.query("SET transaction_isolation = 'READ-UNCOMMITTED'");
        assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
        await admin.query(
          'SET GLOBAL binlog_group_commit_sync_delay = 1000000, GLOBAL binlog_group_commit_sync_no_delay_count = 3',
        );
        const insert = (one: Connection): Sent => new Sent(one.query('INSERT shop.t VALUES ()'));
        const sent = clients.slice(0, 3).map(insert);
        await eventually('the first group waits', waits);
        sent.push(...clients.slice(3).map(insert));
        await eventually('all are committing', async () => (await sessions(COMMITTING)) === 6);
        await admin.query('SET GLOBAL binlog_group_commit_sync_delay = 0');
        for (const { threadId } of clients) await admin.query(`KILL ${scope} ${threadId}`);
        await sleep(1_500);
        const outcomes = (): string[] => [...new Set(sent.map(({ outcome }) => outcome))];
        assert.deepEqual(outcomes(), [scope === 'QUERY' ? 'waits' : 'failed']);
        assert.equal(await sessions(COMMITTING), 6);
        assert.equal(await answerOf(admin, COUNT), rows);
        assert.equal(await answerOf(dirty, COUNT), rows + 6);
        await assert.rejects(admin.query('SELECT id FROM shop.t FOR SHARE NOWAIT'), {
          errno: 3572,
        });
        await acknowledge();
        for (const one of sent) await one.end();
        assert.deepEqual(outcomes(), [scope === 'QUERY' ? 'ok' : 'failed']);
        assert.equal(await answerOf(admin, COUNT), rows + 6);
      });
    }

    for (const [name, statement] of Object.entries({
      'INSERT ... SELECT': () => 'INSERT shop.t (id) SELECT NULL FROM shop.t a, shop.t b LIMIT 100',
      'ALTER TABLE': (n: number) =>
        `ALTER TABLE shop.t ADD c${n} INT, ALGORITHM=${n % 2 ? 'COPY' : 'INPLACE'}`,
    })) {
      it(`${name} rolls back or waits, wherever KILL CONNECTION meets it`, async (t) => {
        let delayMs = 8;
        let committed = 0;
        for (let n = 0; n < RACES; n += 1) {
          const state = async (): Promise<unknown[]> => [
            await answerOf(admin, EXECUTED),
            await answerOf(admin, name === 'ALTER TABLE' ? COLUMNS : COUNT),
          ];
          const [earlier, victim] = [await state(), await client()];
          assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
          const sent = new Sent(victim.query(statement(n)));
          if (delayMs >= 1) await sleep(delayMs);
          await admin.query(`KILL CONNECTION ${victim.threadId}`);
          await sent.end();
          await eventually(
            'it waits or is gone',
            async () => (await waits()) || (await sessions(`ID = ${victim.threadId}`)) === 0,
          );
          assert.deepEqual([sent.outcome, await state()], ['failed', earlier]);
          // The delay converges on the moment at which the commit begins.
          const isLate = await waits();
          committed += Number(isLate);
          delayMs *= isLate ? 0.7 : 1.4;
          await acknowledge();
        }
        t.diagnostic(`${committed} of ${RACES} had begun to commit`);
      });
    }
  });
}
