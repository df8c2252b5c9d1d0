/** A slow clone continues while the primary changes, with the production settings and a writer. */
import assert from 'node:assert/strict';
import { existsSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connectMysql } from '../../../support/cluster/profile.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { Site } from '../../../support/sites/site.ts';
import { SteadyWriter } from '../../../support/workloads/steady-writer.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const COPY_MS = 180_000;

describe('a clone', { skip }, () => {
  let demo: DemoCluster;
  let site: Site;
  let writer: SteadyWriter;
  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    const spec = { mysql: { config: { clone_max_data_bandwidth: 2 } } };
    site = new Site('demo', { runtime: demo, spec });
    await site.up();
    await demo.sql('CREATE TABLE app.steady (n INT PRIMARY KEY)');
  });
  after(async () => {
    await writer?.close();
    await demo?.close();
  });

  let first = 0;
  async function begin() {
    await writer?.close();
    await demo.whole();
    const login = await demo.login();
    first += 1_000_000;
    writer = new SteadyWriter({ connect: () => connectMysql(login), first, pauseMs: 20 });
    const names = [(await demo.status()).primary ?? '', ...(await demo.replicas())];
    const [a, b, c] = await Promise.all(names.map((name) => demo.member(name)));
    return { a, b, c };
  }

  /** Waits for the copy to begin. Its directory keeps its time of creation through the swap. */
  async function copyOf({ name, local }) {
    const at = (folder: string): string => join(local.dataDir, folder);
    const createdAt = (folder: string) =>
      statSync(at(folder), { throwIfNoEntry: false })?.birthtimeMs;
    await demo.eventually('the copy begins', () => existsSync(at('mysql.new/ibdata1')), COPY_MS);
    const created = createdAt('mysql.new');
    return {
      async assertRunning(): Promise<void> {
        assert.equal(createdAt('mysql.new'), created, 'the copy was deleted');
        assert.equal((await demo.member(name)).state, 'cloning');
      },
      assertWaiting: () => assert.equal(createdAt('mysql.new'), created),
      async replacesData(): Promise<void> {
        await demo.eventually('the copy ends', () => createdAt('mysql.new') !== created, COPY_MS);
        assert.equal(createdAt('mysql'), created, 'the copy was deleted');
      },
    };
  }

  async function assertNothingLost(): Promise<void> {
    await writer.writes(20);
    await writer.stop();
    await demo.whole();
    for (const { name, local } of (await demo.status()).members ?? []) {
      const [host, port] = String(local?.mysqlAddress).split(':');
      const session = await connectMysql({ ...(await demo.login()), host, port: Number(port) });
      const [rows] = await session.query('SELECT n FROM steady');
      await session.end();
      writer.assertStored(rows as object[], name);
    }
  }

  async function whileFrozen(member, work: () => Promise<void>): Promise<void> {
    for (const kind of ['agent', 'mysqld'] as const) site.signal(member, kind, 'SIGSTOP');
    await work().finally(() => {
      for (const kind of ['mysqld', 'agent'] as const) site.signal(member, kind, 'SIGCONT');
    });
  }

  const says = (text: string) =>
    demo.eventually(text, async () => JSON.stringify(await demo.status()).includes(text), COPY_MS);

  it('copies a replica, and continues when the primary crashes and returns', async (t) => {
    const { a, b, c } = await begin();
    const rebuilt = demo.run('rebuild', 'demo', c.name);
    const copy = await copyOf(c);
    site.signal(a, 'mysqld', 'SIGKILL');
    await writer.writes(20);
    t.diagnostic(`writes stopped for ${writer.measure().longestStallMs} ms`);
    await copy.assertRunning();
    await says(`cloning ${b.name}`);
    await copy.replacesData();
    assert.equal((await rebuilt).code, 0);
    await assertNothingLost();
  });

  it('acknowledges from the old data while the primary stays away, and swaps after its return', async (t) => {
    const { a, c } = await begin();
    const rebuilt = demo.run('rebuild', 'demo', c.name);
    const copy = await copyOf(c);
    await whileFrozen(a, async () => {
      await writer.writes(20);
      t.diagnostic(`writes stopped for ${writer.measure().longestStallMs} ms`);
      copy.assertWaiting();
      await says(`would depend on ${c.name}`);
      await writer.writes(20);
      copy.assertWaiting();
    });
    await copy.replacesData();
    assert.equal((await rebuilt).code, 0);
    await assertNothingLost();
  });

  it('continues through a switchover to its donor, and another one back', async () => {
    const { a, b, c } = await begin();
    rmSync(join(c.local.dataDir, 'mysql'), { recursive: true });
    site.signal(c, 'agent', 'SIGKILL');
    const copy = await copyOf(c);
    for (const { name } of [b, a]) {
      await demo.eventually('in sync', async () => (await demo.member(name)).state === 'following');
      await site.command('switchover', 'demo', '--to', name);
      await writer.writes(20);
      await copy.assertRunning();
    }
    await copy.replacesData();
    await assertNothingLost();
  });

  it('finishes before the first commit of its promoted donor if no other member can acknowledge', async () => {
    const { a, b, c } = await begin();
    // The files still answer an election, but mysqld does not start on them.
    const rebuilt = demo.run('rebuild', 'demo', c.name);
    const copy = await copyOf(c);
    rmSync(join(c.local.dataDir, 'mysql/ibdata1'));
    await whileFrozen(a, async () => {
      await copy.replacesData();
      await writer.writes(20);
    });
    assert.equal((await demo.member(b.name)).local.mysqldPid, b.local.mysqldPid);
    assert.equal((await rebuilt).code, 0);
    await assertNothingLost();
  });
});
