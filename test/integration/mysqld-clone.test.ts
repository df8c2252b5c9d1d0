import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import net from 'node:net';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { containsGtids, equalGtids } from '@radondb/api';
import { mysqldLayout } from '../../agent/src/ha/mysqld/layout.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  NEVER,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const NOTHING = async (): Promise<void> => {};
const skip = 'reason' in found ? found.reason : false;

describe('a clone', { skip }, () => {
  let sandbox: MysqldSandbox;
  let primary: SandboxMember;
  let donor: SandboxMember;
  let member: SandboxMember;
  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    // The donor is a replica itself: its own source must not come along.
    [primary, donor] = (await sandbox.cluster(['primary', 'donor'])) as [
      SandboxMember,
      SandboxMember,
    ];
    const app = await primary.client(
      sandbox.credentials.application.user,
      sandbox.credentials.application.password,
    );
    await app.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
    await app.query('INSERT INTO shop.t VALUES (1), (2), (3)');
    // InnoDB does not record the GTID of this statement, and a clone must still contain it.
    await app.query('ANALYZE TABLE shop.t');
    const { executed } = await primary.server.sql.content();
    assert.ok(
      await donor.server.sql.waitExecuted(executed, { deadlineMs: DEADLINE_MS, signal: NEVER }),
    );
    member = await sandbox.running('member');
    await member.server.kill();
  });
  after(async () => await sandbox?.close());

  const folders = async () =>
    (await readdir(member.directory)).filter((name) => name.startsWith('mysql')).sort();

  it('that is killed leaves the data that was there', async () => {
    const { serverUuid } = await member.server.scan();
    const killer = new AbortController();
    const cloning = member.server.clone(donor.source, {
      signal: killer.signal,
      beforeSwap: NOTHING,
      onProgress: () => killer.abort(),
    });
    await assert.rejects(cloning, { name: 'AbortError' });
    assert.deepEqual(await folders(), ['mysql']);
    assert.equal((await member.server.scan()).serverUuid, serverUuid);
  });

  it('that its agent did not survive is cleaned up by the next one, and the data is the old one', async () => {
    // What a SIGKILLed agent leaves: half a clone, and no marker that it is complete.
    for (const name of ['mysql.new', 'mysql.new-scratch']) {
      await mkdir(path.join(member.directory, name));
      await writeFile(path.join(member.directory, name, 'ibdata1'), 'half');
    }
    const successor = member.again();
    assert.equal(await successor.hasData(), true);
    await successor.start(NEVER);
    assert.equal((await successor.sql.content()).executed.toString(), '');
    await successor.kill();
  });

  it('of an unreachable donor or with a wrong password says so and leaves the data', async () => {
    const wrong = { ...donor.source, password: 'wrong' };
    await assert.rejects(
      member.server.clone(wrong, { signal: NEVER, beforeSwap: NOTHING }),
      (error: unknown) => {
        assert.ok(error instanceof Error && 'code' in error && error.code === 'CLONE');
        assert.ok(!error.message.includes(sandbox.credentials.replication.password));
        return true;
      },
    );
    assert.deepEqual(await folders(), ['mysql']);
  });

  it('that lacks transactions of its donor is refused and leaves the data', async () => {
    const behind = await sandbox.running('behind');
    // The first connection reaches the donor; the clone then copies a server without its data.
    let port = donor.source.port;
    const relay = net.createServer((client) => {
      const server = net.connect(port, '127.0.0.1');
      port = behind.source.port;
      client.on('error', () => server.destroy()).pipe(server);
      server.on('error', () => client.destroy()).pipe(client);
    });
    await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve));
    try {
      const source = { ...donor.source, port: (relay.address() as net.AddressInfo).port };
      await assert.rejects(
        member.server.clone(source, { signal: NEVER, beforeSwap: NOTHING }),
        /the clone lacks transactions that its donor had committed: [0-9a-f-]{36}:1-/u,
      );
      assert.deepEqual(await folders(), ['mysql']);
    } finally {
      relay.close();
      await behind.server.kill();
    }
  });

  it('has the data of the donor, its accounts, a uuid of its own and no source', async () => {
    const progress: { bytesDone: number; bytesTotal: number }[] = [];
    await member.server.clone(donor.source, {
      signal: NEVER,
      beforeSwap: NOTHING,
      onProgress: (it) => progress.push(it),
    });
    assert.ok(progress.length > 0);
    assert.equal(member.server.state, 'down');
    assert.deepEqual(await folders(), ['mysql', 'mysql.old-1']);
    const theirs = await donor.server.sql.content();
    const onDisk = await member.server.scan();
    assert.ok(equalGtids(onDisk.binlog, theirs.executed));
    assert.notEqual(onDisk.serverUuid, theirs.serverUuid);

    await member.server.start(NEVER);
    const ours = await member.server.sql.content();
    assert.ok(equalGtids(ours.executed, theirs.executed));
    assert.ok(containsGtids(ours.purged, theirs.executed));
    const seen = await member.server.sql.observe();
    assert.equal(seen.source, null);
    assert.equal(seen.superReadOnly && seen.offline, true);
    await member.server.sql.follow(donor.source, { acknowledge: false });
    await member.server.sql.allowReadOnlyClients();
    const reader = await member.client(
      sandbox.credentials.application.user,
      sandbox.credentials.application.password,
    );
    const [rows] = await reader.query('SELECT COUNT(*) AS n FROM shop.t');
    assert.deepEqual(JSON.parse(JSON.stringify(rows)), [{ n: 3 }]);
    await member.server.kill();
    await member.server.dropPrevious();
    assert.deepEqual(await folders(), ['mysql']);
  });

  it('is not reported as damaged because of the data that it replaced', async () => {
    const { server } = member;
    const crash = async () => {
      await server.start(NEVER);
      appendFileSync(mysqldLayout(member.directory).log, '[ERROR] [InnoDB] Assertion failure\n');
      process.kill(server.pid, 'SIGABRT');
      await eventually('mysqld has exited', async () => server.state === 'down');
      return await server.damage();
    };
    assert.equal(await crash(), null);
    assert.match(await crash(), /Assertion failure/);
    await server.clone(donor.source, { signal: NEVER, beforeSwap: NOTHING });
    assert.equal(await server.damage(), null);
    assert.equal(await crash(), null);
    await server.dropPrevious();
  });

  it('runs beside the old data, and keeps its files if mysqld dies during the last steps', async () => {
    await member.server.start(NEVER);
    const { pid } = member.server;
    const steps: string[] = [];
    await member.server.clone(donor.source, {
      signal: NEVER,
      onProgress: ({ finishing = 'transferring' }) => {
        if (finishing !== steps.at(-1)) steps.push(finishing);
        if (steps.length !== 3) return;
        const file = path.join(member.directory, 'mysql.new/mysqld.pid');
        process.kill(Number(readFileSync(file, 'utf8')), 'SIGKILL');
      },
      beforeSwap: async ({ executed }) => {
        assert.ok(equalGtids(executed, (await donor.server.sql.content()).executed));
        assert.equal(member.server.pid, pid);
        await member.server.kill();
      },
    });
    assert.equal(
      steps.map((it) => it.split(' ')[0]).join(' '),
      'transferring recovering checking recovering checking flushing',
    );
    await member.server.dropPrevious();
  });

  it('ends only when no commit of its donor waits for an acknowledgement, and the next one waits for it', async () => {
    const { user, password } = sandbox.credentials.application;
    const app = await primary.client(user, password);
    const late = await sandbox.running('late');
    await late.server.kill();
    assert.ok(await donor.server.sql.stopReceiver(DEADLINE_MS));
    const waiting = app.query('INSERT INTO shop.t VALUES (4)');
    await eventually('it waits', async () => {
      const { semiSync } = await primary.server.sql.observe();
      return semiSync.waitSessions === 1;
    });
    let looks = 0;
    let ended = false;
    const clone = late.server
      .clone(primary.source, {
        signal: NEVER,
        beforeSwap: NOTHING,
        onProgress: ({ bytesDone, bytesTotal }) => {
          if (bytesDone > 0 && bytesDone === bytesTotal) looks += 1;
        },
      })
      .finally(() => {
        ended = true;
      });
    // Looks come five times a second; without a commit in its way it ends after one or two.
    await eventually('everything is copied', async () => looks > 25 || ended, 180_000);
    const isQueued = Promise.withResolvers();
    const next = await sandbox.running('next');
    await next.server.kill();
    const nextClone = next.server.clone(primary.source, {
      signal: NEVER,
      beforeSwap: NOTHING,
      onProgress: ({ isDonorBusy }) => isDonorBusy && isQueued.resolve(),
    });
    await Promise.race([isQueued.promise, nextClone]);
    assert.equal(ended, false);
    await donor.server.sql.follow(primary.source, { acknowledge: true });
    await waiting;
    await Promise.all([clone, nextClone]);
    const { executed } = await primary.server.sql.content();
    assert.ok(equalGtids((await next.server.scan()).binlog, executed));
  });

  it('whose swap was cut short between its renames is put in place by whoever looks next', async () => {
    const { serverUuid } = await member.server.scan();
    const at = (name: string) => path.join(member.directory, name);
    // As after: marker written, the old data moved away, and then nothing more.
    await rename(at('mysql'), at('mysql.new'));
    await mkdir(at('mysql.old-1'));
    await writeFile(
      path.join(member.directory, 'agent', 'mysqld-swap.json'),
      JSON.stringify({ previous: 'mysql.old-1' }),
    );
    const successor = member.again();
    assert.equal(await successor.hasData(), true);
    assert.equal((await successor.scan()).serverUuid, serverUuid);
    assert.deepEqual(await folders(), ['mysql', 'mysql.old-1']);
  });
});
