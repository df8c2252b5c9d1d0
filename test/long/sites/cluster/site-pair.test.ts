/** A running cluster gains a standby with `radondb site pair`, which then loses its link. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { withAccess } from '../../../../cli/src/kube/with-access.ts';
import { patchSites } from '../../../../cli/src/sites/change.ts';
import { getSite } from '../../../../cli/src/sites/peer.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { Site } from '../../../support/sites/site.ts';
import { connect } from '../../../support/sites/site-user.ts';

const found = await findRealMysqld();
const MANIFEST = `{apiVersion: radondb.com/v1, kind: MysqlCluster, metadata: {name: demo}, spec: {replicas: 1}}`;

describe('a standby for a running cluster', { skip: 'reason' in found && found.reason }, () => {
  let demo: DemoCluster;
  const ok = (...args) => demo.read(...args);
  const sitesOf = async (name) => JSON.parse(await ok('site', 'status', name, '-o', 'json'));
  const rowsAt = async (name, ...options) =>
    (await demo.ok('mysql', name, ...options, '--', '-N', '-e', 'SELECT n FROM t')).split(/\s+/);

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
    await writeFile(join(demo.folder, 'demo.yaml'), MANIFEST);
    await demo.ok('up', '--detach', '--file', join(demo.folder, 'demo.yaml'));
    await demo.sql('CREATE TABLE t (n INT PRIMARY KEY); INSERT INTO t VALUES (1)');
  });
  after(() => demo?.close());

  it('is created and seeded, and accepts the password of the active site', async () => {
    const said = await ok('site', 'pair', 'demo', '--peer-site', 'west', '--timeout', '150s');
    assert.match(said, /west is the standby of demo/);
    assert.ok((await rowsAt('west', '--replica')).includes('1'));
  });

  it('is compared with the active site, which finds a row that did not replicate', async () => {
    const verify = (name) => demo.run('verify', name, '--site', '--load', '100');
    assert.match((await verify('demo')).out, /No difference between site demo and site west/);
    const active = new Site('demo', { runtime: demo });
    const agent = await connect(active, 'agent');
    await agent.query('SET sql_log_bin=0');
    await agent.query('INSERT INTO app.t VALUES (99)');
    const { code, err } = await verify('west');
    await agent.query('DELETE FROM app.t WHERE n = 99').finally(() => agent.destroy());
    assert.match(err, /site west differs from site demo in app\.t \(at least 1 row differs\)/);
    assert.equal(code, 1);
  });

  it('reports an unknown lag and refuses a switch while its link is down', async () => {
    const options = { data: demo.data, requestTimeout: 10_000 };
    await withAccess({ env: process.env }, options, async (access) => {
      for (const name of ['demo', 'west'])
        await patchSites(await getSite(access, name), { peer: { address: '127.0.0.1:1' } });
    });
    await demo.eventually('the link is down', async () => (await sitesOf('west')).link === 'Down');
    assert.match(await ok('site', 'status', 'west'), /standby lag unknown\n.*PeerUnreachable/);
    const refused = await demo.run('site', 'switch', 'demo', '--to', 'west');
    assert.match(refused.err, /Cannot switch to west: its link is down/);
  });

  it('follows the archive meanwhile, even through a failover at the active site', async () => {
    const arrives = async (n) => {
      await demo.sql(`INSERT INTO t VALUES (${n})`);
      await demo.eventually(`row ${n} at west`, async () => {
        const { members } = JSON.parse(await ok('status', 'west', '-o', 'json')).status;
        return members[0].gtidExecuted === (await demo.member('demo-0')).gtidExecuted;
      });
    };
    await arrives(2);
    await demo.eventually('via archive', async () => (await sitesOf('west')).via === 'archive');
    const { epoch } = await demo.status();
    process.kill((await demo.member('demo-0')).local.mysqldPid, 'SIGKILL');
    await demo.eventually('a new epoch', async () => {
      const status = await demo.status();
      return status.epoch > epoch && status.primary !== undefined;
    });
    await arrives(3);
    await ok('site', 'promote', 'west', '--accept-data-loss', '--timeout', '60s');
    assert.deepEqual((await rowsAt('west')).filter(Boolean), ['1', '2', '3']);
  });

  it('gets a standby of its own after spec.sites was removed, and stays in its term', async () => {
    const kubectl = await kubectlOf(demo);
    const west = async () => JSON.parse(await ok('status', 'west', '-o', 'json')).status;
    await kubectl('delete', 'myc', 'demo');
    await kubectl('patch', 'myc', 'west', '--type=merge', '-p', '{"spec":{"sites":null}}');
    await demo.eventually('no site', async () => (await west()).formerSite !== undefined);
    await demo.eventually('the accounts of the link have no access', async () => {
      const site = new Site('west', { runtime: demo });
      const agent = await connect(site, 'agent').catch(() => null);
      const query =
        "SELECT User FROM mysql.user WHERE User LIKE 'radondb%link' AND authentication_string NOT LIKE '%INVALID%'";
      const found = await agent?.query(query).catch(() => null);
      agent?.destroy();
      return found?.[0].length === 0;
    });
    await ok('site', 'pair', 'west', '--peer-site', 'north', '--timeout', '150s');
    const { conditions, sites } = await west();
    assert.deepEqual([sites.term, sites.link], [2, 'Up']);
    assert.equal(conditions.find(({ type }) => type === 'SiteBlocked')?.message, undefined);
    assert.deepEqual((await rowsAt('north', '--replica')).filter(Boolean), ['1', '2', '3']);
  });
});
