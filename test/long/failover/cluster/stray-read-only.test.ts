/** A SET that the agent has abandoned can take effect after the statement that was to undo it. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

test('a primary that is read-only for no reason accepts writes again', { skip }, async (t) => {
  const demo = new DemoCluster();
  t.after(() => demo.close());
  await demo.ok(
    'up',
    '--detach',
    '-f',
    join(import.meta.dirname, '../../../support/cluster/one-voter.yaml'),
  );
  await demo.sql(`CREATE TABLE app.t (id SERIAL PRIMARY KEY);
    CREATE EVENT app.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO app.t VALUES ()`);
  const { local } = await demo.member('demo-0');
  const admin = await adminOf(demo, 'demo-0', local.mysqlAddress);
  t.after(() => admin.destroy());
  const read = async (what: string) => (await admin.query(`SELECT (${what}) AS it`))[0][0].it;
  const count = () => read('SELECT COUNT(*) FROM app.t');

  for (const variable of ['super_read_only', 'read_only']) {
    // The event scheduler stops if an event is due while super_read_only is on.
    process.kill(local.agentPid, 'SIGSTOP');
    try {
      await admin.query(`SET GLOBAL ${variable}=ON`);
      await admin.query('DO SLEEP(1.5)');
    } finally {
      process.kill(local.agentPid, 'SIGCONT');
    }
    await demo.eventually(`${variable} is off`, async () => !(await read('@@read_only')), 10_000);
    await demo.sql('INSERT INTO app.t VALUES ()');
    const rows = await count();
    await demo.eventually('events run', async () => (await count()) > rows, 10_000);
  }
  assert.equal((await demo.member('demo-0')).local.mysqldPid, local.mysqldPid);
});
