import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { findRealMysqld, NEVER, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

test("spec.readOnly closes only the statements that began with root's privileges", {
  skip: found.reason ?? false,
}, async (t) => {
  const sandbox = await openMysqldSandbox(found.installation);
  t.after(() => sandbox.close());
  const { agent, application } = sandbox.credentials;
  const { server, client } = await sandbox.running('primary');
  await server.sql.open();
  await server.sql.ensureApplicationAccount(application);
  const admin = await client(agent.user, agent.password);
  await admin.query("CREATE DEFINER = 'root'@'localhost' PROCEDURE shop.p() SELECT 1");
  const outcomes = [];
  const obstacles = [];
  for (let round = 0; round < 2; round += 1) {
    const reader = await client(application.user, application.password);
    outcomes.push(
      reader.query('SELECT SLEEP(3)').then(
        () => 'answered',
        () => 'closed',
      ),
    );
    await sleep(1_000);
    obstacles.push(await server.sql.enforceReadOnly(NEVER, () => {}));
  }
  assert.deepEqual(await Promise.all(outcomes), ['closed', 'answered']);
  assert.equal(obstacles[1], null);
});
