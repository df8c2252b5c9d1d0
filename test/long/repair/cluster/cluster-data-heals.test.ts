/** Members whose data is not what the cluster has come back by themselves, with real agents: errant writes, half a clone, damaged pages. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const PAGE = 16_384;

describe('a member whose data differs comes back by itself', { skip }, () => {
  let demo: DemoCluster;
  let login: {
    readonly host: string;
    readonly port: number;
    readonly user: string;
    readonly password: string;
  };
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    const { host, port, user, password } = await demo.login();
    login = { host, port, user, password };
    await demo.sql(
      'create database shop; create table shop.t (id bigint auto_increment primary key, v varchar(20))',
    );
    await demo.sql(
      'create table shop.big (id int auto_increment primary key, n int not null, v varchar(4000))',
    );
    await demo.sql(
      "insert into shop.big (n, v) with recursive r (i) as (select 1 union all select i + 1 from r where i < 1000) select i, repeat('x', 4000) from r",
    );
    await demo.whole();
  });
  after(async () => await demo?.close());

  const agentLog = (dataDir: string): string =>
    readFileSync(join(dataDir, 'logs/agent.log'), 'utf8');
  const count = (text: string, what: string): number => text.split(what).length - 1;

  /** Every row of shop.t and shop.big, asked of each member's own mysqld. */
  async function mustBeEqual(): Promise<void> {
    await demo.whole();
    const digests: string[] = [];
    for (const { local } of (await demo.status()).members ?? []) {
      const [host = '', port = ''] = String(local?.mysqlAddress).split(':');
      const connection = await connectMysql({ ...login, host, port: Number(port) });
      const [rows] = await connection.query<RowDataPacket[]>(
        "SELECT (SELECT COUNT(*) FROM shop.t) AS rows_t, (SELECT SHA2(GROUP_CONCAT(id, ':', v ORDER BY id), 256) FROM shop.t) AS t, (SELECT SHA2(GROUP_CONCAT(id, ':', n, ':', SHA2(v, 256) ORDER BY id), 256) FROM shop.big) AS big",
      );
      digests.push(JSON.stringify(rows));
      await connection.end();
    }
    assert.equal(new Set(digests).size, 1, digests.join('\n'));
  }

  it('a replica that an administrator wrote to takes a clone, and what it wrote is kept as evidence', async () => {
    const [name = ''] = await demo.replicas();
    const { local } = await demo.member(name);
    const admin = await adminOf(demo, name, String(local.mysqlAddress));
    await admin.query('SET GLOBAL super_read_only=OFF');
    await admin.query("INSERT INTO shop.t (v) VALUES ('errant')");
    admin.destroy();
    const evidence = join(local.dataDir, 'evidence');
    await demo.eventually(
      'evidence of it',
      async () =>
        existsSync(evidence) &&
        readdirSync(evidence).some((folder) => existsSync(join(evidence, folder, 'manifest.json'))),
    );
    await demo.eventually(
      'it is cloned',
      async () => count(agentLog(local.dataDir), '"clone completed"') > 0,
      120_000,
    );
    await mustBeEqual();
    assert.equal(await demo.sql("select count(*) from shop.t where v = 'errant'"), '0');
  });

  it('a replica whose agent is killed in the middle of its clone begins again', async () => {
    const [name = ''] = await demo.replicas();
    const { local } = await demo.member(name);
    const folder = (part: string): string => join(local.dataDir, part);
    kill(local);
    rmSync(folder('mysql'), { recursive: true, force: true });
    await demo.eventually('half a clone', async () => existsSync(folder('mysql.new')), 120_000);
    kill((await demo.member(name)).local);
    await mustBeEqual();
    await demo.eventually(
      'nothing is left of it',
      async () => !existsSync(folder('mysql.new')) && !existsSync(folder('mysql.new-scratch')),
    );
  });

  it('both replicas without data are cloned again, though commits wait for them, and those for their clones', async () => {
    const names = await demo.replicas();
    const locals = await Promise.all(names.map(async (name) => (await demo.member(name)).local));
    let stop = false;
    const session: { client: Connection | null } = { client: null };
    const writing = (async () => {
      while (!stop) {
        const client = await connectMysql(login).catch(() => null);
        session.client = client;
        client?.on('error', () => {});
        try {
          while (!stop && client !== null)
            await client.query("INSERT INTO shop.t (v) VALUES ('on')");
        } catch {
          // The primary changes.
        }
        client?.destroy();
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    })();
    try {
      for (const { dataDir, ...pids } of locals) {
        kill({ ...pids });
        rmSync(join(dataDir, 'mysql'), { recursive: true, force: true });
      }
      await demo.eventually(
        'writes go on',
        async () => (await demo.run('mysql', 'demo', '--', '-e', 'do 1')).code === 0,
      );
      await demo.eventually(
        'both are cloned',
        async () => (await demo.status()).readyMembers === '3/3',
        240_000,
      );
      stop = true;
      await writing;
    } finally {
      // Its commit may hang: a failure is told without waiting for it.
      stop = true;
      session.client?.destroy();
    }
    await mustBeEqual();
  });

  it('a replica that needs binary logs which the others have purged takes a clone', async () => {
    const [name = ''] = await demo.replicas();
    const { local } = await demo.member(name);
    const cloned = count(agentLog(local.dataDir), '"clone completed"');
    // Nobody starts its mysqld meanwhile.
    process.kill(local.agentPid, 'SIGSTOP');
    try {
      assert.ok(local.mysqldPid !== undefined);
      process.kill(local.mysqldPid, 'SIGKILL');
      await demo.sql("insert into shop.t (v) values ('purged')");
      for (const other of (await demo.status()).members ?? [])
        if (other.name !== name) await purge(other.name);
    } finally {
      process.kill(local.agentPid, 'SIGCONT');
    }
    const isCloned = async () => count(agentLog(local.dataDir), '"clone completed"') > cloned;
    await demo.eventually('it is cloned', isCloned, 120_000);
    await mustBeEqual();
  });

  /** All of its binary logs but a new one. */
  async function purge(name: string): Promise<void> {
    const admin = await adminOf(demo, name, String((await demo.member(name)).local.mysqlAddress));
    await admin.query('FLUSH BINARY LOGS');
    await demo.eventually(`${name} has purged`, async () => {
      const [logs] = await admin.query<RowDataPacket[]>('SHOW BINARY LOGS');
      // One that is still being sent stays.
      await admin.query('PURGE BINARY LOGS TO ?', [logs.at(-1)?.['Log_name']]);
      return logs.length === 1;
    });
    admin.destroy();
  }

  type Local = Awaited<ReturnType<DemoCluster['member']>>['local'];

  async function damagePages({ dataDir }: Local): Promise<void> {
    const file = await open(join(dataDir, 'mysql/shop/big.ibd'), 'r+');
    const { size } = await file.stat();
    for (let at = 4 * PAGE; at + PAGE <= size; at += PAGE)
      await file.write(Buffer.alloc(PAGE - 100, 0xaa), 0, PAGE - 100, at + 50);
    await file.sync();
    await file.close();
  }

  /** Its mysqld dies, and cannot go on with the files that it had. */
  async function takesCloneAfter(name: string, damage: (local: Local) => Promise<void>) {
    const { local } = await demo.member(name);
    const cloned = count(agentLog(local.dataDir), '"clone completed"');
    assert.ok(local.mysqldPid !== undefined);
    process.kill(local.mysqldPid, 'SIGSTOP');
    await damage(local);
    process.kill(local.mysqldPid, 'SIGKILL');
    await demo.eventually('writes go on', async () => {
      await demo.sql('update shop.big set n = n + 1');
      return true;
    });
    const isCloned = async () => count(agentLog(local.dataDir), '"clone completed"') > cloned;
    await demo.eventually('it is cloned', isCloned, 180_000);
    await mustBeEqual();
  }

  it('a replica with damaged pages takes a clone', async () => {
    const [name = ''] = await demo.replicas();
    await takesCloneAfter(name, damagePages);
  });

  it('a primary whose recovery loses an XA transaction that the others have takes a clone (docs/design/mysql-facts.md)', async () => {
    // What was committed last is lost only when nothing has written InnoDB's log since.
    for (let round = 0; round < 5; round += 1) {
      const { primary = '', epoch } = await demo.statusWithPrimary();
      const { local } = await demo.member(primary);
      const client = await adminOf(demo, primary, String(local.mysqlAddress));
      for (const xid of [`'x${round}','',3`, `'longer${round}','',1`]) {
        await client.query(`XA START ${xid}`);
        await client.query('INSERT INTO shop.t (v) VALUES (?)', [`round ${round}`]);
        await client.query(`XA END ${xid}`);
        await client.query(`XA COMMIT ${xid} ONE PHASE`);
      }
      assert.ok(local.mysqldPid !== undefined);
      process.kill(local.mysqldPid, 'SIGKILL');
      await demo.eventually('a failover', async () => (await demo.status()).epoch > epoch);
      await mustBeEqual();
      assert.equal(await demo.sql(`select count(*) from shop.t where v = 'round ${round}'`), '2');
      if (agentLog(local.dataDir).includes('recovery may have rolled back')) return;
    }
    assert.fail('five kills, and each time the log had been written');
  });

  it('a primary whose binlog is damaged before its end is replaced and takes a clone: mysqld itself would cut off what is behind', async () => {
    await demo.sql('update shop.big set n = n + 1');
    const { primary = '' } = await demo.status();
    await takesCloneAfter(primary, async ({ dataDir }) => {
      const folder = join(dataDir, 'mysql');
      const binlogs = readdirSync(folder).filter((name) => /^binlog\.\d+$/u.test(name));
      const file = await open(join(folder, binlogs.sort().at(-1) ?? ''), 'r+');
      await file.write(Buffer.alloc(20, 0xaa), 0, 20, 300);
      await file.sync();
      await file.close();
    });
  });
});

function kill(local: { readonly agentPid: number; readonly mysqldPid?: number }): void {
  process.kill(local.agentPid, 'SIGKILL');
  try {
    if (local.mysqldPid !== undefined) process.kill(local.mysqldPid, 'SIGKILL');
  } catch {
    // It has died with its agent.
  }
}

/** As the member's own agent. */
async function adminOf(demo: DemoCluster, name: string, address: string): Promise<Connection> {
  const pod = join(demo.data, 'node/pods/default', name);
  const [uid = ''] = readdirSync(pod);
  const password = readFileSync(join(pod, uid, 'internal/agent'), 'utf8').trim();
  const [host = '', port = ''] = address.split(':');
  const connection = await connectMysql({
    host,
    port: Number(port),
    user: 'radondb_agent',
    password,
  });
  connection.on('error', () => {});
  return connection;
}
