/**
 * Incidents on one cluster with the production settings, each ended by the command that `status`
 * prints. The file runs itself again in a mount namespace, in which the disk is a private tmpfs.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, it } from 'node:test';
import { adminOf } from '../../../support/cluster/agent-login.ts';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { DISCONNECTED } from '../../../support/mysql/disconnected.ts';

const INSIDE = 'RADONDB_TEST_INSIDE';
const SOURCE = '--conditions=@radondb/source';
const times = (count: number, make) =>
  Promise.all(Array.from({ length: count }, (_, n) => make(n)));

if (process.env[INSIDE] === undefined) {
  const canMount = spawnSync('unshare', ['--mount', 'script', '--version']).status === 0;
  it('incidents', { skip: !canMount && 'it needs root, unshare and script' }, async () => {
    const { NODE_TEST_CONTEXT: _, ...env } = process.env;
    // RADONDB_TEST_CASES selects cases by their titles.
    const only = `--test-name-pattern=${env['RADONDB_TEST_CASES'] ?? '.'}`;
    const args = ['--mount', process.execPath, SOURCE, only, import.meta.filename];
    const child = spawn('unshare', args, {
      env: { ...env, [INSIDE]: '1' },
      stdio: ['ignore', 2, 2],
    });
    assert.deepEqual(await once(child, 'exit'), [0, null]);
  });
} else describe('incidents', incidents);

function incidents(): void {
  const demo = new DemoCluster({}, { settings: 'production' });
  const clients = [];
  let [login, primary] = Array.of();
  const connect = async (...statements: string[]) => {
    const client = (await connectMysql(login)).on('error', () => {});
    clients.push(client);
    for (const statement of statements) await client.query(statement);
    return client;
  };
  const resize = (size) => execFileSync('mount', ['-o', `remount,size=${size}`, demo.data]);
  const status = (...more: string[]) => demo.read('status', 'demo', ...more);
  const commandsIn = (text: string) => text.match(/^ +radondb .*$/gm) ?? [];
  const shown = async (t, pattern: RegExp, ...more: string[]): Promise<string> => {
    const look = async () => {
      const text = await status(...more);
      return pattern.test(text) && text;
    };
    const text = await demo.eventually(String(pattern), look, 90_000);
    t.diagnostic(text);
    assert.doesNotMatch(text, /s3cret|Cannot check/);
    return text;
  };
  const isWell = async () => assert.doesNotMatch(await status(), /→|Cannot check|, but /);

  /** Runs a line in a terminal that knows no data folder, and answers its question. */
  async function paste(line: string) {
    const env = { PATH: `${demo.folder}:${process.env['PATH']}`, HOME: demo.folder, NO_COLOR: '1' };
    const child = spawn('script', ['-qec', line, '/dev/null'], { env });
    let [text, answeredMs] = ['', 0];
    child.stdout.on('data', (data) => {
      text += data;
      if (answeredMs > 0 || !text.includes('[y/N]')) return;
      answeredMs = performance.now();
      child.stdin.write('y\n');
    });
    assert.deepEqual(await once(child, 'close'), [0, null], text);
    return { text, ms: Math.round(performance.now() - answeredMs) };
  }

  async function apply(more = {}) {
    const file = join(demo.folder, 'cluster.yaml');
    const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
    // There is room for 500 clients beside the operator's own sessions.
    const spec = { replicas: 3, mysql: { config: { max_connections: 530 } }, ...more };
    writeFileSync(file, JSON.stringify({ ...head, spec }));
    await demo.ok('up', '--detach', '-f', file, '--timeout', '200s');
  }

  before(async () => {
    mkdirSync(demo.data);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=20g', 'tmpfs', demo.data]);
    const launcher = `#!/bin/sh\nexec '${process.execPath}' ${SOURCE} '${demo.main}' "$@"\n`;
    writeFileSync(join(demo.folder, 'radondb'), launcher, { mode: 0o755 });
    await apply();
    [login, { primary }] = [await demo.login(), await demo.status()];
    await connect(
      'CREATE TABLE orders (id INT PRIMARY KEY, total INT, note VARCHAR(40))',
      'SET cte_max_recursion_depth = 100000',
      `INSERT orders WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 99999)
        SELECT i, 0, UUID() FROM n`,
      `CREATE PROCEDURE buy(item INT) BEGIN DECLARE n INT DEFAULT 0; WHILE n < 20 DO
        UPDATE orders SET total = total + 1 WHERE id = item; SET n = n + 1; END WHILE; END`,
    );
  });
  afterEach(() => {
    for (const client of clients.splice(0)) client.destroy();
  });
  after(async () => {
    await demo.run('down');
    execFileSync('umount', ['--lazy', demo.data]);
    await demo.close();
  });

  it('shows nothing under an ordinary load, and then the transaction that holds back purge', async (t) => {
    const old = await connect('BEGIN', "SELECT 's3cret' FROM orders LIMIT 1");
    const youngUntilMs = Date.now() + 50_000;
    let [calls, looks] = [0, 0];
    const busy = times(16, async (n) => {
      for (const client = await connect(); calls < 550; calls += 1) {
        await client.query(`CALL buy(${n % 12})`);
        await client.execute('SELECT SUM(total) FROM orders WHERE id BETWEEN ? AND ?', [n, n + 99]);
      }
    });
    await demo.eventually(
      'the load has ended',
      async () => {
        if (Date.now() < youngUntilMs) await isWell().then(() => (looks += 1));
        return calls >= 550;
      },
      200_000,
    );
    await busy;
    t.diagnostic(`No finding in ${looks} looks under load`);
    const text = await shown(t, /holds back purge/);
    assert.match(text, /session \d+ of app .*idle .*SELECT \? FROM .orders/);
    await paste(commandsIn(text)[0]);
    await assert.rejects(old.query('DO 1'), DISCONNECTED);
    await isWell();
  });

  it('names the head of a long queue for a row', async (t) => {
    const holder = await connect('BEGIN', "UPDATE orders SET note = 's3cret' WHERE id = 1");
    await holder.ping();
    const waiters = await times(60, () => connect());
    const waits = Promise.all(
      waiters.map((it) => it.query('UPDATE orders SET total = 0 WHERE id = 1')),
    );
    const text = await shown(t, /^demo {2}has 60 sessions blocked by a lock/);
    assert.match(text, /row lock on app\.orders .*Last statement: UPDATE .orders. SET .note. = \?/);
    assert.equal(commandsIn(text).length, 1);
    await paste(commandsIn(text)[0]);
    await waits;
  });

  it('names the transaction behind a blocked ALTER TABLE, also through a kubeconfig', async (t) => {
    await connect('BEGIN', 'SELECT * FROM orders WHERE id = 1 FOR UPDATE');
    const [ddl, reader] = [await connect(), await connect()];
    const altered = ddl.query('ALTER TABLE orders ADD c INT');
    await demo.eventually('the condition', async () =>
      (await demo.status()).conditions.some(({ reason }) => reason === 'DDLRunning'),
    );
    const read = reader.query('SELECT * FROM orders WHERE id = 2');
    const kube = ['--kubeconfig', join(demo.data, 'kubeconfig')];
    const text = await shown(
      t,
      /metadata lock on app\.orders blocks 2 sessions.*FOR UPDATE/,
      ...kube,
    );
    const doctor = await demo.inProcess('doctor');
    t.diagnostic(doctor.out);
    assert.equal(doctor.code, 1);
    assert.match(
      doctor.out,
      /^X .*metadata lock.*\n.*\n +radondb kill-session .*has no BackupSchedule/ms,
    );
    for (const it of [text, doctor.out, await status()])
      assert.doesNotMatch(it, /waitForDDL|wait, or/);
    assert.match(commandsIn(text)[0], / -n default --context radondb --kubeconfig /);
    await paste(commandsIn(text)[0]);
    await Promise.all([altered, read]);
  });

  it('names a new statement that dominates, shows its plan, and cancels it', async (t) => {
    const scan =
      "SELECT COUNT(*) FROM orders a JOIN orders b ON b.id < 20 WHERE CONCAT(a.note, b.note) = 's3cret'";
    let isOver = false;
    const ends = times(6, async () => {
      const client = await connect();
      for (;;) {
        const error = await client.query(scan).then(
          () => null,
          (it) => it,
        );
        if (error !== null || isOver) return { client, error };
      }
    });
    try {
      const [plan, cancel] = commandsIn(
        await shown(t, /has begun to cause .* examines \d{6,} rows/),
      );
      const { text } = await paste(plan);
      const top = await demo.read('top', 'demo');
      t.diagnostic(text + top);
      assert.match(text, /^a +ALL +- +\d{5}/m);
      assert.doesNotMatch(text, /s3cret/);
      assert.doesNotMatch(top, /PROCESSLIST_ID/);
      assert.match(
        top,
        new RegExp(
          `^demo primary ${primary} .*\\(proxy\\).*ROWS/CALL.* ${/--digest (\w+)/.exec(cancel)[1]} `,
          's',
        ),
      );
      t.diagnostic((await paste(cancel)).text);
    } finally {
      isOver = true;
    }
    const canceled = (await ends).filter(({ error }) => error?.errno === 1317);
    assert.ok(canceled.length >= 3);
    for (const { client } of canceled) await client.query('DO 1');
  });

  it('shows the progress of an index build, and no plan for an idle session', async () => {
    const client = await connect();
    const [[{ id }]] = await client.query('SELECT CONNECTION_ID() AS id');
    assert.match(
      (await demo.inProcess('top', 'demo', '--plan', String(id))).err,
      /No statement with a plan/,
    );
    await demo.eventually('a percentage', async () => {
      const top = demo.read('top', 'demo', primary, '--interval', '500ms');
      await client.query('ALTER TABLE orders FORCE, ADD INDEX i (note), ADD INDEX j (total, note)');
      await client.query('ALTER TABLE orders DROP INDEX i, DROP INDEX j');
      return /\d+% alter table \(/.test(await top);
    });
  });

  it('ends a storm of connections at max_connections', async (t) => {
    let count = 0;
    const fill = () =>
      times(8, async () => {
        await assert.rejects(
          async () => {
            for (;;) await connect().then(() => (count += 1));
          },
          { errno: 1040 },
        );
      });
    await demo.eventually(
      'the limit',
      async () => {
        await fill();
        return /^demo {2}refuses new connections/.test(await status());
      },
      120_000,
    );
    const text = await shown(t, /--user app --idle \d+s/);
    assert.match(text, /by app from \S+ \(proxy\)/);
    assert.match((await demo.inProcess('doctor')).out, /^[X!] .*of 530 connections/m);
    const refused = await demo.inProcess('kill-session', 'demo', '--user', 'app');
    assert.match(refused.err, /Nothing was changed\. Add --yes/);
    const own = await demo.read('kill-session', 'demo', '--user', 'radondb_agent', '--yes');
    assert.match(own, /closed 0 sessions/);
    const seconds = /--idle (\d+s)/.exec(text)[1];
    await demo.eventually('500 sessions match', async () => {
      const { err } = await demo.inProcess('kill-session', 'demo', '--idle', seconds);
      return Number(/these (\d+) sessions/.exec(err)?.[1]) >= 500;
    });
    const { text: answer, ms } = await paste(commandsIn(text)[0]);
    t.diagnostic(`${answer}\n${count} were open; ${ms} ms from the answer to the exit`);
    assert.match(answer, /closed 5\d\d sessions/);
    await connect('DO 1');
    assert.match(
      await demo.read('logs', 'demo', '--member', primary),
      /closing sessions on request by="\S+ on /,
    );
  });

  it('names an export that holds LOCK TABLES, idle or busy', async (t) => {
    for (const isBusy of [false, true]) {
      const holder = await connect('LOCK TABLES orders READ');
      const dump = async () => {
        while (isBusy) await holder.query('SELECT SLEEP(0.2) FROM orders WHERE id = 1');
      };
      const dumped = dump().catch(() => {});
      const writes = times(3, () => connect('UPDATE orders SET total = 0 WHERE id = 7'));
      await paste(commandsIn(await shown(t, /^demo {2}has 3 sessions blocked by a lock/))[0]);
      await Promise.all([writes, dumped]);
    }
  });

  it('spares the next transaction of a session when the command is pasted late', async (t) => {
    const holder = await connect('BEGIN', 'UPDATE orders SET total = 1 WHERE id = 7');
    const writes = times(2, () => connect('UPDATE orders SET total = 2 WHERE id = 7'));
    const [line] = commandsIn(await shown(t, /has 2 sessions blocked by a lock/));
    await holder.query('COMMIT');
    await writes;
    const late = await demo.inProcess(...line.trim().split(' ').slice(1, -2));
    assert.deepEqual([late.code, /no longer matches/.test(late.err)], [1, true], late.err);
    await holder.query('BEGIN');
    await holder.query('UPDATE orders SET total = 3 WHERE id = 7');
    const next = times(2, () => connect('UPDATE orders SET total = 4 WHERE id = 7'));
    await paste(commandsIn(await shown(t, /has 2 sessions blocked.* --older-than /s))[0]);
    await next;
  });

  it('names an account at its own limit', async (t) => {
    const admin = await adminOf(demo, primary, (await demo.member(primary)).local.mysqlAddress);
    t.after(() =>
      admin.query('ALTER USER app WITH MAX_USER_CONNECTIONS 0').then(() => admin.end()),
    );
    await admin.query('ALTER USER app WITH MAX_USER_CONNECTIONS 5');
    await demo.eventually('no clients', async () => {
      const [open] = await admin.query(
        "SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'app'",
      );
      return open.length === 0;
    });
    await times(4, () => connect());
    await isWell();
    await connect();
    await assert.rejects(connect(), { errno: 1226 });
    const text = await shown(t, /, but demo-\d refuses new connections of app.*--idle/s);
    assert.match((await demo.inProcess('doctor', 'demo')).out, /^! .*All 5 of the account's/m);
    assert.match((await demo.inProcess('doctor', 'other')).err, /other/);
    await paste(commandsIn(text)[0]);
    await connect('DO 1');
  });

  it('names spec.readOnly, and how to end it', async (t) => {
    await apply({ readOnly: true });
    await shown(t, /spec\.readOnly is false\.\n.*radondb up --detach --data \S+ -f MANIFEST/);
    await apply({ readOnly: false });
    await demo.eventually('a write', () =>
      connect('DELETE FROM orders WHERE id = 3').catch(() => false),
    );
  });

  it('says once that the disk is full, and what uses it', async (t) => {
    const { blocks, bfree, bsize } = statfsSync(demo.data);
    resize((blocks - bfree) * bsize + 20 * 1024 ** 2);
    const headline = `^demo {2}serves only reads, disk full {2}3/3 members, primary ${primary}`;
    const text = await shown(t, new RegExp(`${headline}.*Largest: .*table app\\.orders`, 's'));
    assert.match((await demo.inProcess('doctor')).out, /^X .*disk of demo-\d is full/m);
    const kube = ['--kubeconfig', join(demo.data, 'kubeconfig')];
    const stored = await shown(t, new RegExp(`disk full .*primary ${primary}`), ...kube);
    await demo.eventually('the stored condition', async () =>
      (await status('-o', 'json', ...kube)).includes('does not accept writes'),
    );
    const doctor = (await demo.inProcess('doctor')).out;
    t.diagnostic(doctor);
    for (const it of [text, stored, await status(...kube), doctor]) {
      assert.equal(it.match(/are free on/g).length, 1);
      assert.doesNotMatch(it, /bring back|wait, or/);
    }
    await assert.rejects(connect('DELETE FROM orders WHERE id = 1'), { errno: 1290 });
    await connect('SELECT * FROM orders WHERE id = 1');
    resize('20g');
    await demo.whole();
    await connect('DELETE FROM orders WHERE id = 1');
    assert.equal((await demo.status()).primary, primary);
  });
}
