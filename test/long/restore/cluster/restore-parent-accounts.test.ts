/** A copy that is restored through the parent timeline has the accounts of its source. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { SECRETS } from '@radondb/kube/resources';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();

describe('a copy of a cluster that was restored in place', {
  skip: 'reason' in found && found.reason,
}, () => {
  let [demo, own, copy] = Array.of();
  const asAdmin = async (sql: string): Promise<void> => {
    const admin = await adminOf(demo, 'demo-0', (await demo.member('demo-0')).local.mysqlAddress);
    await admin.query(sql).finally(() => admin.destroy());
  };
  const loginOf = async (cluster: string): Promise<string[]> => {
    const { data } = (await own.find(SECRETS, `${cluster}-credentials`)) ?? {};
    return [atob(data?.username ?? ''), atob(data?.password ?? '')];
  };
  const works = () =>
    demo.eventually('a login', async () => (await own.login(...(await loginOf('demo')))) === 'ok');

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, { replicas: 1 });
    [own, copy] = [declaredObjects(demo), declaredObjects(demo, { cluster: 'copy' })];
    await own.patch(SECRETS, 'demo-credentials', { data: { username: btoa('shop') } });
    await works();
    await asAdmin("CREATE USER leaked IDENTIFIED BY 'old', fixed IDENTIFIED BY 'old'");
    await asAdmin('CREATE TABLE app.mistake (id INT PRIMARY KEY)');
    await asAdmin("ALTER USER leaked IDENTIFIED BY 'new', fixed IDENTIFIED BY 'new'");
    const { gtid } = await findArchived(demo, 'mistake');
    await demo.ok('restore', 'demo', '--in-place', '--yes', '--before-gtid', gtid);
    await asAdmin("ALTER USER fixed IDENTIFIED BY 'new' ACCOUNT UNLOCK");
    await asAdmin('CREATE TABLE app.latest (id INT PRIMARY KEY)');
    await findArchived(demo, 'latest');
    await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1');
  });
  after(() => demo?.close());

  it('keeps the locks of that restore, except those that were lifted since', async () => {
    assert.deepEqual(
      [await copy.login('leaked', 'old'), await copy.login('fixed', 'new')],
      ['3118', 'ok'],
    );
  });

  it('keeps a renamed application account', async () => {
    const [user, password] = await loginOf('copy');
    assert.deepEqual([user, await copy.login(user, password)], ['shop', 'ok']);
  });

  it('has a source that reports the former account, and survives the loss of its Secret', async () => {
    const { conditions } = await demo.status();
    assert.match(
      conditions.find((it) => it.type === 'ApplicationAccountLocked')?.message ?? '',
      /'app'/,
    );
    await own.delete(SECRETS, 'demo-credentials');
    await works();
    assert.equal((await loginOf('demo'))[0], 'shop');
  });
});
