/** An account also expires where no MysqlUser and no primary can lock it. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { DISCONNECTED } from '../../../support/mysql/disconnected.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { firstMember, query } from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();
const PASSWORD = 'Test-pw-12345';
const [LOCKED, INIT_CONNECT] = [3118, 1184];
const inSeconds = (seconds) => new Date(Date.now() + seconds * 1_000).toISOString();

describe('an expired account', { skip: 'reason' in found ? found.reason : false }, () => {
  it('is refused by a standby that is cut off, which stays consistent', async (t) => {
    const sites = new TwoSites(false);
    t.after(() => sites.close());
    await sites.start({ east: 1, west: 1 });
    const { runtime } = sites.active;
    const [host, port] = (await firstMember(sites.standby)).mysqlAddress.split(':');
    const connect = async () => {
      const ssl = { rejectUnauthorized: false };
      const session = await mysql.createConnection({
        host,
        port,
        user: 'temp',
        password: PASSWORD,
        ssl,
      });
      t.after(() => session.destroy());
      await session.on('error', () => {}).query('DO 1');
      return session;
    };
    const expiresAt = inSeconds(40);
    const objects = declaredObjects(runtime, { cluster: 'east' });
    const ready = await objects.user('temp', PASSWORD, { expiresAt, audit: 'WithoutValues' });
    assert.equal(ready.reason, 'InForce');
    const session = await runtime.eventually('the account at the standby', () =>
      connect().catch(() => null),
    );
    sites.cutLink();
    await assert.rejects(session.query('DO SLEEP(120)'), DISCONNECTED);
    assert.ok(Date.now() >= Date.parse(expiresAt));
    await assert.rejects(connect(), { errno: INIT_CONNECT });
    sites.mendLink();
    await runtime.eventually('the lock', () =>
      connect().then(assert.fail, ({ errno }) => errno === LOCKED),
    );
    await sites.converged();
    await runtime.eventually('init_connect to be empty', async () => {
      const [{ text }] = await query(sites.standby, 'SELECT @@init_connect AS text');
      return text === '';
    });
  });

  it('is locked in a copy that was restored to a time when it was open', async (t) => {
    const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    t.after(() => demo.close());
    await startWithBackup(demo, { replicas: 1 });
    const origin = declaredObjects(demo);
    await origin.user('temp', PASSWORD, { expiresAt: inSeconds(20) });
    await demo.sql('CREATE TABLE last (id INT PRIMARY KEY)');
    assert.equal(await origin.login('temp', PASSWORD), 'ok');
    const { gtid } = await findArchived(demo, 'TABLE last');
    await demo.eventually(
      'the expiry',
      async () => (await origin.login('temp', PASSWORD)) !== 'ok',
    );
    await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1', '--before-gtid', gtid);
    await demo.eventually('the lock', async () => {
      const result = await declaredObjects(demo, { cluster: 'copy' }).login('temp', PASSWORD);
      assert.notEqual(result, 'ok');
      return result === String(LOCKED);
    });
  });
});
