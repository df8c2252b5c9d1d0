/** docs/design/mysql-facts.md: no setting gives a server its own range of connection IDs. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf } from '../../support/mysql/statement.ts';

const CHOSEN = 100_000_000;

for (const series of ['8.4', '9.7']) {
  const { installation, skip } = await serverOfSeries(series);
  it(`connection IDs on ${series} come from a counter that cannot be set`, { skip }, async (t) => {
    const sandbox = await openMysqldSandbox(installation);
    t.after(() => sandbox.close());
    const member = await sandbox.running('a');
    const [admin, other] = [await adminOf(sandbox, member), await adminOf(sandbox, member)];
    assert.ok(admin.threadId < other.threadId && other.threadId < 1_000);
    const candidates = `SELECT GROUP_CONCAT(VARIABLE_NAME) FROM performance_schema.variables_info
      WHERE VARIABLE_NAME REGEXP '(thread|connection|session)_id(_|$)'`;
    assert.equal(await answerOf(admin, candidates), 'pseudo_thread_id');
    await assert.rejects(admin.query(`SET GLOBAL pseudo_thread_id = ${CHOSEN}`), { errno: 1228 });

    await other.query(`SET SESSION pseudo_thread_id = ${CHOSEN}`);
    assert.equal(await answerOf(other, 'SELECT CONNECTION_ID()'), CHOSEN);
    await assert.rejects(admin.query(`KILL QUERY ${CHOSEN}`), { errno: 1094 });
    await admin.query(`KILL QUERY ${other.threadId}`);
    for (const connection of [admin, other]) connection.destroy();
  });
}
