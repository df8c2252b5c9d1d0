/** An administrator and the accounts that it creates. The tests share a cluster and run in order. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { findOnPath } from '@radondb/binaries';
import type { RowDataPacket } from 'mysql2/promise';
import { findArchived, startWithBackup } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const [ansible] = await findOnPath('ansible-playbook', process.env);
const password = 'A-password-1';

describe('an administrator of a cluster', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  let lastId = 1;
  async function run(user: string, sql: string, cluster = 'demo'): Promise<RowDataPacket[]> {
    const login = { ...(await demo.login(cluster)), user, password, multipleStatements: true };
    const session = await mysql.createConnection(login);
    return (await session.query<RowDataPacket[]>(sql).finally(() => session.destroy()))[0];
  }
  async function worksAsGranted(cluster = 'demo'): Promise<void> {
    // A statement that changes no row would succeed without any replica.
    const insert = () => `INSERT INTO t VALUES (${++lastId})`;
    const write = async () => Boolean(await run('worker', insert(), cluster));
    await demo.eventually('a write', write, { retry: true });
    await assert.rejects(run('worker', 'DELETE FROM mysql.func', cluster), { errno: 1142 });
  }
  async function shadowsGo(): Promise<void> {
    const shadows = "SELECT 1 FROM mysql.user WHERE Host LIKE '%127.\\%'";
    await demo.eventually('no shadows', async () => (await run('dba', shadows)).length === 0, {
      retry: true,
    });
  }
  async function failOver(sql = 'DO 1', user = 'dba'): Promise<void> {
    const { epoch, primary } = await demo.statusWithPrimary();
    const { local } = await demo.member(primary!);
    await run(user, sql);
    process.kill(local.mysqldPid, 'SIGKILL');
    await demo.eventually('a new epoch', async () => (await demo.status()).epoch > epoch);
    await worksAsGranted();
    await demo.whole();
  }

  /** The session drops its own account, and then grants a privilege. */
  const CREATE_STALE = `CREATE USER stale IDENTIFIED BY '${password}';
    GRANT INSERT, DELETE, UPDATE, CREATE USER ON *.* TO stale WITH GRANT OPTION`;
  const grantAsStale = (privileges: string): string =>
    `DROP USER stale; GRANT ${privileges} ON *.* TO worker`;

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await startWithBackup(demo, {});
    const ready = await declaredObjects(demo).user('dba', password, { administrator: true });
    assert.equal(ready.status, 'True', ready.message);
    await run('dba', `CREATE USER worker IDENTIFIED BY '${password}'; ${CREATE_STALE}`);
    // The replicas and the replay of the last test must get past this.
    await run('stale', grantAsStale('INSERT, DELETE'));
    await run('dba', 'FLUSH PRIVILEGES; CREATE TABLE mark (id INT PRIMARY KEY)');
  });
  after(() => demo?.close());

  it('keeps replicating after a GRANT from a dropped account, and fails over across one', async () => {
    for (const name of await demo.replicas()) {
      const [host, port] = (await demo.member(name)).local.mysqlAddress.split(':');
      const session = await mysql.createConnection({
        ...(await demo.login()),
        host,
        port: Number(port),
      });
      await demo
        .eventually(
          'the next transaction',
          async () => Boolean(await session.query('TABLE mark')),
          { retry: true },
        )
        .finally(() => session.destroy());
    }
    await run('dba', CREATE_STALE);
    await failOver(grantAsStale('UPDATE'), 'stale');
    await run('worker', 'UPDATE mark SET id = 1');
    await assert.rejects(run('worker', 'UPDATE mysql.func SET ret = 1'), { errno: 1142 });
  });

  it('serves Ansible, which changes nothing after a failover', {
    skip: !ansible && 'install the packages ansible and python3-pymysql',
  }, async () => {
    const { host, port } = await demo.login();
    const login = {
      login_host: host,
      login_port: port,
      login_user: 'dba',
      login_password: password,
      config_file: '',
      check_hostname: false,
    };
    const account = { name: 'blog', host: '%', priv: 'blog.*:ALL', update_password: 'on_create' };
    const tasks = [
      { 'community.mysql.mysql_db': { ...login, name: 'blog' } },
      {
        'community.mysql.mysql_user': {
          ...login,
          ...account,
          plugin: 'caching_sha2_password',
          plugin_auth_string: password,
        },
      },
    ];
    const file = join(demo.folder, 'play.json');
    await writeFile(file, JSON.stringify([{ hosts: 'localhost', gather_facts: false, tasks }]));
    const env = {
      ...process.env,
      HOME: demo.folder,
      ANSIBLE_REMOTE_TMP: demo.folder,
      LC_ALL: 'C.UTF-8',
    };
    const play = async () => (await promisify(execFile)(ansible!, [file], { env })).stdout;
    assert.match(await play(), /ok=2 +changed=2/);
    await run(
      'dba',
      'CREATE ROLE reader; GRANT SELECT, PROCESS ON *.* TO reader; GRANT reader TO blog; SET DEFAULT ROLE ALL TO blog',
    );
    await failOver();
    assert.match(await play(), /ok=2 +changed=0/);
    assert.equal(await declaredObjects(demo).login('blog', password), 'ok');
  });

  it('loses an account that would lock out a backup', async () => {
    await run('dba', "CREATE USER radondb_backup@'127.%'");
    await shadowsGo();
    await demo.eventually('the condition', async () =>
      (await demo.status()).conditions?.some(({ reason }) => reason === 'ReservedName'),
    );
    await demo.ok('backup', 'create', 'demo', '--no-verify');
  });

  const LOCK_OUT = `CREATE USER ${[1, 2, 3].map((id) => `radondb_replication_${id}@'127.%'`)}`;

  it('cannot lock the replicas out of a new primary', async () => {
    await failOver(LOCK_OUT);
    await shadowsGo();
  });

  it('cannot lock out replicas that restart', async () => {
    const replicas = await Promise.all((await demo.replicas()).map((it) => demo.member(it)));
    await run('dba', LOCK_OUT);
    for (const { local } of replicas) process.kill(local.mysqldPid, 'SIGKILL');
    await worksAsGranted();
    await shadowsGo();
    await demo.whole();
  });

  it('keeps its accounts on a rebuilt member', async () => {
    const [member = ''] = await demo.replicas();
    await demo.ok('rebuild', 'demo', member);
    await demo.whole();
    await demo.ok('switchover', 'demo', '--to', member);
    await worksAsGranted();
    await assert.rejects(run('dba', 'DROP USER radondb_backup'), { errno: 1227 });
  });

  it('leaves its accounts behind when it is deleted, also in a restored copy', async () => {
    await declaredObjects(demo).deleteUser('dba');
    const { gtid } = await findArchived(demo, 'TABLE mark');
    await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1', '--before-gtid', gtid);
    for (const cluster of ['demo', 'copy']) await worksAsGranted(cluster);
  });
});
