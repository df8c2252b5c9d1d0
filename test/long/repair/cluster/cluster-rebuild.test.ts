/** A person has a replica rebuilt under a writer, with real agents: its data is cloned anew, what only it had is kept, and no acknowledged write is lost. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import {
  type Login,
  type SteadyWriter,
  steadyWriter,
} from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('radondb rebuild', { skip }, () => {
  let demo: DemoCluster;
  let login: Login;
  let writer: SteadyWriter | undefined;
  before(async () => {
    demo = new DemoCluster();
    await demo.ok('up', '--detach', '--timeout', '180s');
    login = await demo.login();
    await demo.sql('create table app.t (id int primary key, v varchar(20))');
    await demo.sql("insert into app.t values (1, 'one'), (2, 'two')");
    await demo.whole();
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  it('clones a replica anew under a writer: its hidden difference goes, its errant write is kept as evidence, it votes again, nothing is lost', async () => {
    const [name = '', other = ''] = await demo.replicas();
    const { local } = await demo.member(name);
    const uuidBefore = uuidOf(local.dataDir);
    const admin = await adminOf(demo, name, String(local.mysqlAddress));
    await admin.query('SET GLOBAL super_read_only=OFF');
    // No comparison of GTIDs shows this one; that is what the command is for.
    await admin.query('SET sql_log_bin=0');
    await admin.query("UPDATE app.t SET v = 'hidden' WHERE id = 1");
    await admin.query('SET sql_log_bin=1');
    await admin.query("INSERT INTO app.t VALUES (3, 'errant')");
    admin.destroy();
    writer = await steadyWriter(login);
    const out = await demo.ok('rebuild', 'demo', name);
    assert.match(
      out,
      new RegExp(`^demo: ${name} has a new copy of the data, follows demo-\\d and is a full voter`),
    );
    const { written } = writer.measure();
    assert.ok(written > 0, 'writes went on');

    const after = await demo.member(name);
    assert.notEqual(uuidOf(after.local.dataDir), uuidBefore, 'another server, by its uuid (I11)');
    assert.notEqual(after.local.mysqldPid, local.mysqldPid);
    const manifests = readdirSync(join(local.dataDir, 'evidence')).map((folder) =>
      readFileSync(join(local.dataDir, 'evidence', folder, 'manifest.json'), 'utf8'),
    );
    assert.ok(
      manifests.some((text) => text.includes(uuidBefore)),
      manifests.join(),
    );

    // A full voter: with the other replica gone, commits wait for this one alone.
    const gone = await demo.member(other);
    process.kill(gone.local.agentPid, 'SIGSTOP');
    process.kill(gone.local.mysqldPid ?? 0, 'SIGSTOP');
    try {
      writer.measure();
      await demo.eventually('it acknowledges', async () => (writer?.measure().written ?? 0) > 0);
    } finally {
      process.kill(gone.local.mysqldPid ?? 0, 'SIGCONT');
      process.kill(gone.local.agentPid, 'SIGCONT');
    }
    const { acknowledged } = await writer.stop();
    await demo.whole();
    assert.ok(acknowledged.length > 0);
    for (const { name: member, local: at } of (await demo.status()).members ?? []) {
      const connection = await clientOf(login, String(at?.mysqlAddress));
      const [steady] = await connection.query<RowDataPacket[]>('SELECT n FROM steady');
      const [rows] = await connection.query<RowDataPacket[]>('SELECT id, v FROM t ORDER BY id');
      await connection.end();
      const there = new Set(steady.map(({ n }) => n));
      assert.deepEqual(
        acknowledged.filter((n) => !there.has(n)),
        [],
        `acknowledged and not on ${member}`,
      );
      assert.deepEqual(
        rows.map(({ id, v }) => [id, v]),
        [
          [1, 'one'],
          [2, 'two'],
        ],
        member,
      );
    }
    assert.match(await demo.ok('explain', 'demo'), new RegExp(`rebuild ${name} {2}Done {2}after`));
  });

  it('refuses the primary, and a replica that acknowledged writes would depend on', async () => {
    await demo.whole();
    const { primary = '' } = await demo.status();
    const [name = '', other = ''] = await demo.replicas();
    const onPrimary = await demo.run('rebuild', 'demo', primary);
    assert.equal(onPrimary.code, 1);
    assert.match(
      onPrimary.err,
      /refused, nothing was changed\. demo-\d is the primary, .*switch over first/,
    );
    const unknown = await demo.run('rebuild', 'demo', 'demo-9');
    assert.equal(unknown.code, 1);
    assert.match(unknown.err, /demo-9 is not a member of this cluster: it must be one of demo-0/);
    const gone = await demo.member(other);
    process.kill(gone.local.agentPid, 'SIGSTOP');
    try {
      const { code, err } = await demo.run('rebuild', 'demo', name);
      assert.equal(code, 1);
      assert.match(err, new RegExp(`would depend on ${name}.*${other} does not answer`));
    } finally {
      process.kill(gone.local.agentPid, 'SIGCONT');
    }
    const { local } = await demo.member(name);
    assert.ok(!existsSync(join(local.dataDir, 'mysql.new')));
    await demo.whole();
  });
});

function uuidOf(dataDir: string): string {
  return /server-uuid=(\S+)/.exec(readFileSync(join(dataDir, 'mysql/auto.cnf'), 'utf8'))?.[1] ?? '';
}

async function clientOf(login: Login, address: string): Promise<Connection> {
  const [host = '', port = ''] = address.split(':');
  const { user, password, database } = login;
  return await connectMysql({ host, port: Number(port), user, password, database });
}

/** As the member's own agent. */
async function adminOf(demo: DemoCluster, name: string, address: string): Promise<Connection> {
  const pod = join(demo.data, 'node/pods/default', name);
  const [uid = ''] = readdirSync(pod);
  const password = readFileSync(join(pod, uid, 'internal/agent'), 'utf8').trim();
  const [host = '', port = ''] = address.split(':');
  const admin = { host, port: Number(port), user: 'radondb_agent', password };
  const connection = await connectMysql(admin);
  connection.on('error', () => {});
  return connection;
}
