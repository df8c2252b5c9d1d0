/** "Who changed this row?" from docs/guides/row-history.md, with the production settings and a failover. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { startWithBackup } from '../../../support/backup/restore-demo.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const [ROWS, STATEMENTS, POOL] = [10_000, 100, 4];
const ROW = ['demo', '--table', 'app.orders', '--key', '1234'];
const groups = [{ name: 'system:masters', schemas: ['app'], privileges: ['SELECT', 'UPDATE'] }];

describe('the history of a row', { skip: 'reason' in found && found.reason }, () => {
  let [demo, since] = Array.of();
  const pool = [];
  const history = async (...more) =>
    JSON.parse(await demo.read('backup', 'find', ...ROW, '-o', 'json', ...more)).changes;
  /** Each statement changes all rows but the one in question. */
  const work = (statements) =>
    Promise.all(
      pool.map(async (session) => {
        for (let done = 0; done < statements; done += POOL)
          await session.query('UPDATE orders SET visits = visits + 1 WHERE id <> 1234');
      }),
    );

  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    await startWithBackup(demo, {
      backup: { automatic: false },
      accounts: { personal: { groups } },
    });
    const login = await demo.login();
    while (pool.length < POOL) pool.push((await connectMysql(login)).on('error', () => {}));
    await pool[0].query(
      'CREATE TABLE orders (id INT PRIMARY KEY, total DECIMAL(9,2), visits INT, note VARCHAR(20))',
    );
    await pool[0].query(
      `INSERT INTO orders VALUES ${Array.from({ length: ROWS + 1 }, (_, id) => `(${id}, 19.90, 0, 'new')`)}`,
    );
  });
  after(async () => {
    for (const session of pool) session.destroy();
    await demo?.close();
  });

  it('names a pooled application', async () => {
    const [change] = await demo.eventually('the account', async () => {
      const changes = await history();
      return changes[0].account && changes;
    });
    assert.deepEqual([change.kind, change.account, change.person], ['INSERT', 'app', undefined]);
    assert.match(change.client, /^127\./);
  });

  it('names the person who changed one row among a million changes, after a failover', async (t) => {
    since = new Date().toISOString();
    await work(STATEMENTS / 2);
    const statement = 'UPDATE app.orders SET total = 1 WHERE id = 1234';
    await Promise.all([
      demo.ok('mysql', 'demo', '--personal', '--', '-e', statement),
      work(STATEMENTS / 2),
    ]);
    await demo.whole(300_000);
    const { primary, epoch } = await demo.statusWithPrimary();
    const { agentPid, mysqldPid } = (await demo.member(primary)).local;
    for (const pid of [agentPid, mysqldPid]) process.kill(pid, 'SIGKILL');
    await demo.eventually('a failover', async () => (await demo.status()).epoch > epoch);
    await demo.whole(300_000);
    assert.notEqual((await demo.status()).primary, primary);

    const shown = await demo.ok('backup', 'find', ...ROW, '--kind', 'update');
    t.diagnostic(shown);
    const [inserted, updated, ...others] = await history();
    assert.deepEqual([inserted.account, others], ['app', []]);
    assert.deepEqual(updated.columns, [{ name: 'total', before: '19.90', after: '1.00' }]);
    assert.match(updated.account, /~/);
    assert.ok(updated.person);
    const line = `${updated.time} ${updated.gtid} ${updated.person} (${updated.account}) ${updated.client} UPDATE 1234 total 19.90 1.00`;
    assert.deepEqual(shown.replaceAll(/ +/g, ' ').trim().split('\n').slice(1), [line]);
  });

  it('reverts that row and no other', async () => {
    const others = 'SELECT SUM(visits), SUM(total) FROM orders WHERE id <> 1234';
    const expected = await demo.sql(others);
    assert.match(await demo.ok('undo', ...ROW, '--since', since, '--yes'), /Reverted 1 row change/);
    assert.match(await demo.sql('SELECT total FROM orders WHERE id = 1234'), /19\.90/);
    assert.equal(await demo.sql(others), expected);
    assert.equal((await history()).at(-1).columns[0].after, '19.90');
  });

  it('explains a wrong key', async () => {
    const { code, err } = await demo.inProcess('backup', 'find', ...ROW, '--key', 'x');
    assert.equal(code, 1);
    assert.match(err, /'x' is not a value of `id`, which is int/);
  });
});
