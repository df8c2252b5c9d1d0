/** An account statement blocks all logins until it is acknowledged, including those of replicas. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { steadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

/** Whether a server is there to reject a login without a user. */
const answers = (address: string): Promise<boolean> =>
  mysql.createConnection(`mysql://${address}`).then(
    () => assert.fail('the login was accepted'),
    (error) => error.errno > 0,
  );

describe('an account statement that runs while no replica is connected', { skip }, () => {
  let demo: DemoCluster;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
  });
  after(async () => await demo?.close());

  for (const statement of ['ALTER USER USER() IDENTIFIED BY ?', "SET DEFAULT ROLE NONE TO 'app'"])
    it(`stops writes for at most 15 s after the replicas return: ${statement}`, async (t) => {
      await demo.whole();
      await demo.sql('DROP TABLE IF EXISTS app.steady');
      const login = await demo.login();
      const session = await mysql.createConnection(login);
      session.on('error', () => {});
      t.after(() => session.destroy());
      const writer = await steadyWriter(login);
      // Its last write never returns if the test fails.
      t.after(() => void writer.close());
      await writer.writes(10);
      const replicas = await Promise.all((await demo.replicas()).map((it) => demo.member(it)));

      for (const { local } of replicas) process.kill(local.mysqldPid, 'SIGKILL');
      const outcome = session.query(statement, [login.password]).catch((error) => error);
      await demo.eventually('a replica has returned', async () =>
        (await Promise.all(replicas.map(({ local }) => answers(local.mysqlAddress)))).includes(
          true,
        ),
      );
      const returnedAtMs = performance.now();
      writer.measure();
      await demo.eventually('writes resume', async () => writer.measure().written > 0, 15_000);
      t.diagnostic(`writes resumed after ${Math.round(performance.now() - returnedAtMs)} ms`);

      assert.ok((await outcome).fatal, 'the statement was not acknowledged');
      await writer.stop();
      await demo.whole();
      writer.assertStored(await demo.sql('SELECT n FROM app.steady'));
    });
});
