/** A new AUTO_INCREMENT column gets other numbers on the replicas, which are then rebuilt. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found && found.reason;

it("the replicas get the primary's numbers, and a backup follows", { skip }, async (t) => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'on' });
  t.after(() => demo.close());
  await demo.ok('up', '--detach', '--timeout', '180s');
  const kubectl = await kubectlOf(demo);
  const backups = async (reason: string) => {
    const label = `radondb.com/automatic-backup=${reason}`;
    const { items } = JSON.parse(await kubectl('get', 'backups', '-l', label, '-o', 'json'));
    return items.filter(({ status }) => status?.id !== undefined);
  };
  const hasBackup = (reason: string) =>
    demo.eventually(reason, async () => (await backups(reason))[0], 180_000);
  await hasBackup('NoBackup');

  const login = await demo.login();
  const [a, b] = [await connectMysql(login), await connectMysql(login)];
  // The primary stores these rows in the order of their inserts, a replica in that of their commits.
  await a.query('CREATE TABLE tag (v VARCHAR(9))');
  await a.query('BEGIN');
  await a.query("INSERT INTO tag VALUES ('first')");
  await b.query("INSERT INTO tag VALUES ('second')");
  await a.query("INSERT INTO tag VALUES ('third')");
  await a.query('COMMIT');
  await a.query('ALTER TABLE tag ADD id INT AUTO_INCREMENT PRIMARY KEY');
  const select = 'SELECT id, v FROM app.tag ORDER BY id';
  const [seen] = await a.query(select);
  await Promise.all([a.end(), b.end()]);
  const { epoch } = await demo.status();

  const rebuilds = async () =>
    ((await demo.status()).operations ?? []).filter(({ operation }) => operation === 'rebuild');
  const areDone = async () => (await rebuilds()).filter((it) => it.state === 'Done').length === 2;
  await demo.eventually('both replicas are rebuilt', areDone, 300_000);
  const [second, first] = await rebuilds();
  assert.ok(second.startedAt >= first.finishedAt, 'one at a time');
  const backup = await hasBackup('RowsNumbered');
  assert.ok(backup.status.startedAt >= second.finishedAt);

  const status = await demo.status();
  assert.deepEqual([status.epoch, status.verify.differences], [epoch, []]);
  for (const { name, local } of status.members) {
    const admin = await adminOf(demo, name, local.mysqlAddress);
    assert.deepEqual((await admin.query(select))[0], seen, name);
    admin.destroy();
  }
});
