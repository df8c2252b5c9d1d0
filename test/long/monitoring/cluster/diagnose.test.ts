/** Finding and closing sessions with the production settings. The tests share a cluster and run in order. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { DISCONNECTED } from '../../../support/mysql/disconnected.ts';
import { blocks, spans } from '../../applications/cluster/applications/guide.ts';

describe('diagnosis', () => {
  const demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' }, { settings: 'production' });
  let [login, reader] = Array.of();
  const clients = [];
  const connect = async (more = {}) => {
    clients.push((await connectMysql({ ...login, ...more })).on('error', () => {}));
    return clients.at(-1);
  };
  const on = async (member: string, ...statements: string[]) => {
    const client = await connect({ port: (await demo.member(member)).local.mysqlPort });
    for (const statement of statements) await client.query(statement);
    return client;
  };
  const top = (...more: string[]) => demo.read('top', 'demo', '--interval', '500ms', ...more);
  const conditionOf = async (type: string) =>
    (await demo.status()).conditions.find((it) => it.type === type);
  const named = (type: string, { threadId }) =>
    demo.eventually(`${type} names ${threadId}`, async () =>
      (await conditionOf(type))?.message.includes(`session ${threadId} (app@`),
    );

  before(async () => {
    const file = join(demo.folder, 'cluster.yaml');
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    const mysql = { config: { max_connections: 40 } };
    const spec = { replicas: 3, readers: { replicas: 1 }, ha: { maxLag: '5s' }, mysql };
    await writeFile(file, JSON.stringify({ ...head, spec }));
    const up = await demo.run('up', '--detach', '-f', file, '--timeout', '200s');
    if (up.code !== 0) assert.fail(up.err + (await demo.ok('logs', 'demo', '--lines', '200')));
    login = await demo.login();
    await demo.sql(
      'CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE u LIKE t; INSERT t SET id = 1',
    );
    await demo.eventually(
      'four equal members',
      async () => {
        const { members } = await demo.status();
        reader = members.find((it) => it.role === 'reader' && it.state === 'following')?.name;
        const read = async ({ name }) => await on(name, 'TABLE u');
        return reader && (await Promise.all(members.map(read)).catch(() => false));
      },
      180_000,
    );
  });
  afterEach(() => {
    for (const client of clients.splice(0)) client.destroy();
  });
  after(() => demo.close());

  it('closes and names the idle transactions that block an ALTER, and no other session', async (t) => {
    const replicas = await demo.replicas();
    const begin = (table) => Promise.all(replicas.map((it) => on(it, 'BEGIN', `TABLE ${table}`)));
    const [holders, bystanders] = [await begin('t'), await begin('u')];
    await (await connect()).query('ALTER TABLE t ADD c INT');
    const startedMs = performance.now();
    for (const member of replicas)
      await demo.eventually('the column', () => on(member, 'SELECT c FROM t').catch(() => false));
    t.diagnostic(`Applied after ${Math.round(performance.now() - startedMs)} ms, with maxLag 5s`);
    for (const holder of holders) {
      await assert.rejects(holder.query('DO 1'), DISCONNECTED);
      await named('StatementEnded', holder);
    }
    for (const bystander of bystanders) await bystander.query('COMMIT');
    assert.match(
      await demo.ok('logs', 'demo', '--member', replicas[0]),
      /closed a session that blocked repl/,
    );
    assert.match(await demo.read('status', 'demo'), /for blocking replication/);
  });

  it('completes dumps, backups and comparisons during schema changes', async () => {
    const client = await connect();
    let isDone = false;
    const altering = demo.eventually(
      'the commands',
      async () => {
        await client.query('ALTER TABLE u FORCE');
        return isDone;
      },
      600_000,
    );
    try {
      assert.match(await demo.ok('dump', 'demo', 'app.t'), /Dump completed/);
      await demo.ok('backup', 'create', 'demo');
      await demo.ok('verify', 'demo');
    } finally {
      isDone = true;
      await altering;
    }
  });

  it('shows the blocked applier of an exempt reader, and closes its blocker on request', async (t) => {
    const [patch] = blocks('Sessions that block replication', 'yaml', 'guides/administration.md');
    const kubectl = await kubectlOf(demo);
    const generation = await kubectl(
      'patch',
      'myc/demo',
      '--type=merge',
      '-p',
      patch,
      '-o',
      'jsonpath={.metadata.generation}',
    );
    await demo.eventually('the setting', async () => {
      const { status, observedGeneration } = await conditionOf('ConfigApplied');
      return status === 'True' && observedGeneration === Number(generation);
    });
    const report = await on(reader, 'BEGIN', 'TABLE t');
    await demo.sql('ALTER TABLE t ADD d INT');
    await named('ReplicationBlocked', report);
    const { blockedAppliers, ddl, lockWaits } = await demo.eventually(
      'a wait beyond maxLag',
      async () => {
        const activity = JSON.parse(await top(reader, '-o', 'json'));
        return activity.blockedAppliers[0].seconds > 6 && activity;
      },
    );
    assert.deepEqual(
      ddl.map((it) => it.statement),
      ['ALTER TABLE t ADD d INT'],
    );
    assert.equal(lockWaits[0].holder.id, report.threadId);
    t.diagnostic(await top(reader));
    for (const [member, id, refusal] of [
      [reader, blockedAppliers[0].id, /Cannot kill a session of the operator/],
      [reader, 99_999_999, /has no session with the ID/],
      [reader, '1 OR 1', /whole number/],
      ['demo-9', 1, /has no member demo-9/],
    ]) {
      const { code, err } = await demo.inProcess('kill-session', 'demo', member, String(id));
      assert.notEqual(code, 0);
      assert.match(err, refusal);
    }
    await demo.ok('kill-session', 'demo', reader, String(report.threadId));
    await demo.eventually('replication', async () => !(await conditionOf('ReplicationBlocked')));
  });

  it('shows a replica for --replica while reads fall back to the primary', async (t) => {
    const kubectl = await kubectlOf(demo);
    const set = (ha) =>
      kubectl('patch', 'myc/demo', '--type=merge', '-p', JSON.stringify({ spec: { ha } }));
    t.after(() => set({ endBlockingSessions: 'voters' }));
    await set({ endBlockingSessions: 'none', readFallback: 'primary' });
    await demo.eventually('the setting', async () => {
      const { observedGeneration, status } = await conditionOf('ConfigApplied');
      const generation = await kubectl('get', 'myc/demo', '-o', 'jsonpath={.metadata.generation}');
      return status === 'True' && observedGeneration === Number(generation);
    });
    for (const member of await demo.replicas()) await on(member, 'BEGIN', 'TABLE t');
    await demo.sql("ALTER TABLE t COMMENT 'blocked'");
    await demo.eventually('the fallback', async () => {
      await demo.sql('INSERT u SELECT COUNT(*) FROM u');
      return (await demo.sql('SELECT @@read_only', '--replica').catch(String)) === '0';
    });
    const { primary } = await demo.status();
    const text = await top('--replica');
    assert.match(text, /replication is blocked.*Lock holders/s);
    assert.doesNotMatch(text.split('\n')[0], new RegExp(primary));
  });

  it('grants the statistics tables of mysql', async () => {
    const tables = ['innodb_index_stats', 'innodb_table_stats'];
    const grants = tables.map((table) => ({ schema: 'mysql', table, privileges: ['SELECT'] }));
    await declaredObjects(demo).user('monitor', 'A-password-1', { grants });
    const monitor = await connect({ user: 'monitor', password: 'A-password-1', database: '' });
    for (const table of tables) assert.ok((await monitor.query(`TABLE mysql.${table}`))[0].length);
    await assert.rejects(monitor.query('TABLE mysql.user'), { errno: 1142 });
  });

  it("creates Drupal's temporary tables with the setting of the guide", async () => {
    const client = await connect();
    const create = 'CREATE TEMPORARY TABLE x ENGINE=MEMORY SELECT 1';
    await client.query("SET sql_mode = 'ANSI,TRADITIONAL'");
    await assert.rejects(client.query(create), { errno: 3161 });
    await client.query(spans('Drupal')[1].split('"')[1]);
    await client.query(create);
  });

  it('lists and closes sessions at max_connections', async (t) => {
    const { primary } = await demo.statusWithPrimary();
    const port = (await demo.member(primary)).local.mysqlPort;
    await assert.rejects(
      async () => {
        for (;;) await connect({ port });
      },
      { errno: 1040 },
    );
    const screen = await top('--limit', '99');
    t.diagnostic(screen.split('\n', 6).join('\n'));
    assert.match(
      screen,
      new RegExp(`member ${primary}.*Idle sessions.*\\n${clients[0].threadId} +app`, 's'),
    );
    await demo.ok('kill-session', 'demo', primary, String(clients[0].threadId));
    await assert.rejects(clients[0].query('DO 1'), DISCONNECTED);
    await connect();
  });
});
