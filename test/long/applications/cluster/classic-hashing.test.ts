/** Views that call MD5() in local clusters whose members, sites or sources differ in having it. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf, clusterOf, MigrationDemo } from '../../../support/migration/migration-demo.ts';
import { query, SHOP_USER, SourceServer } from '../../../support/migration/migration-source.ts';
import { serverOfSeries } from '../../../support/mysql/mysql-series.ts';
import { command, query as siteQuery } from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const [older, { skip }] = [await serverOfSeries('8.4'), await serverOfSeries('9.7')];
const OF_A = /0cc175b9c0f1b6a831c399e269772661/;
const view = (name: string) => `CREATE OR REPLACE VIEW ${name} AS SELECT MD5('a') AS h`;
const holds = (status, type: string) =>
  status.conditions.some((it) => it.type === type && it.status === 'True');

test('switching it off and on under new views rebuilds no member', { skip }, async (t) => {
  const demo = new MigrationDemo({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const stop = new AbortController();
  t.after(() => stop.abort());
  t.after(() => demo.close());
  await demo.begin(clusterOf('demo', {}));
  await demo.ready();
  assert.match(await demo.sql("SELECT MD5('a')"), OF_A);
  const login = await demo.login();
  const created: string[] = [];
  const roll = async (classicHashing: boolean) => {
    const { epoch } = await demo.status();
    let isDone = false;
    const creating = (async () => {
      for (let n = 0; !isDone && !stop.signal.aborted; n += 1, await sleep(500)) {
        const name = `app.v_${classicHashing}_${n}`;
        await query(login, view(name)).then(() => created.push(name), String);
      }
    })();
    await demo.patch({ mysql: { classicHashing } });
    await demo.until('the restarts', (it) => it.epoch > epoch && holds(it, 'ConfigApplied'));
    isDone = true;
    await creating;
    await demo.whole();
  };
  await roll(false);
  assert.ok(created.length > 0);
  await demo.ok('restart', 'demo');
  await assert.rejects(query(login, `USE app; ${view('refused')}`), { errno: 1305 });
  await demo.ok('backup', 'create', 'demo', '--name', 'without');
  await roll(true);
  await query(login, `CREATE TABLE app.t (i INT PRIMARY KEY); ${view('app.last')}`);
  const writtenAt = new Date();
  await demo.whole();
  for (const { local } of await demo.members())
    for (const name of [...created, 'app.last'])
      assert.match((await query({ ...login, ...addressOf(local) }, `TABLE ${name}`))[0].h, OF_A);
  const events = (await demo.events()).map(({ reason }) => reason);
  assert.doesNotMatch(events.join(), /Rebuil|Clon/);
  await demo.ok('verify', 'demo');

  await demo.until('the archive', (it) => new Date(it.recoverable?.at(-1)?.to) >= writtenAt);
  await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1');
  assert.match(await demo.ok('mysql', 'copy', '--', '-e', 'TABLE app.last'), OF_A);
  const file = join(demo.folder, 'dump.sql');
  await writeFile(file, await demo.ok('dump', 'demo', 'app'));
  await demo.ok('import', 'demo', file, '--database', 'again');
  assert.match(await demo.sql('TABLE again.last'), OF_A);
  await demo.patch({ backup: { proveRecovery: true } });
  await demo.ok('backup', 'create', 'demo', '--name', 'with');
  await demo.until('the proof', (it) => holds(it, 'RecoveryProven'));
});

test('a standby has it, also one that declined it and was active', { skip }, async (t) => {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
  t.after(() => sites.close());
  const { active: east, standby: west } = sites;
  await sites.start({ east: 1, west: 1 }, { mysql: { classicHashing: false } });
  await assert.rejects(siteQuery(east, view('app.v')), /does not exist|No database/);
  assert.match((await siteQuery(west, "SELECT MD5('a') AS h", 'agent'))[0].h, OF_A);
  await command(east, 'backup', 'create', 'east');
  await sites.switch();
  await sites.converged();
  // East has not restarted, and gets this view from the archive.
  sites.cutLink();
  await east.runtime.eventually('nothing is received', async () => {
    return (await siteQuery(east, 'SHOW REPLICA STATUS', 'agent'))[0].Replica_IO_Running !== 'Yes';
  });
  await assert.rejects(siteQuery(east, "DO MD5('a')", 'agent'), /does not exist|No database/);
  await siteQuery(west, view('app.v'));
  const read = async () => OF_A.test((await siteQuery(east, 'TABLE app.v', 'agent'))[0].h);
  await east.runtime.eventually('east has the view', read, { retry: true, withinMs: 150_000 });
  sites.mendLink();
  await sites.converged();
});

for (const classicHashing of [true, false])
  test(`a migration from 8.4 follows views, with classicHashing ${classicHashing}`, {
    skip: skip || older.skip,
  }, async (t) => {
    const demo = new MigrationDemo();
    const source = new SourceServer(older.installation, demo.folder);
    t.after(async () => {
      await source.kill();
      await demo.close();
    });
    await source.create();
    const names = classicHashing ? ['shop.copied', 'shop.later'] : ['shop.later'];
    if (classicHashing) await source.sql(view('shop.copied'));
    const migrate = { host: source.host, port: source.port, credentialsSecret: 'source' };
    const spec = { replicas: 2, mysql: { classicHashing }, bootstrap: { migrate } };
    await demo.begin(clusterOf('demo', spec));
    await demo.sourceSecret();
    await demo.ready();
    await source.sql(`${view('shop.later')}; SET GLOBAL super_read_only = ON`);
    await demo.ok('migrate', 'cutover', 'demo');
    await demo.whole();
    const login = { ...(await demo.login()), ...SHOP_USER };
    for (const { local } of await demo.members())
      for (const name of names)
        assert.match((await query({ ...login, ...addressOf(local) }, `TABLE ${name}`))[0].h, OF_A);
    await demo.ok('verify', 'demo');
  });
