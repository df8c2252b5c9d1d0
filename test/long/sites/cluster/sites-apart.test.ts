/** Sites that differ in their settings and objects, and that share only a store after a cut. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { conditionOf, holds, manifest, until } from '../../../support/sites/site.ts';
import { command, query, reports, siteMetrics } from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();

describe('two sites in different regions', { skip: 'reason' in found && found.reason }, () => {
  const sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
  const { active: east, standby: west } = sites;
  const zone = (value) => ({ mysql: { config: { default_time_zone: value } } });
  before(async () => {
    for (const { relay } of [east, west]) relay.roundTripMs = 80;
    await sites.start({ east: 1, west: 1 }, { tls: { mode: 'required' } });
    await query(east, 'CREATE TABLE app.t (n INT PRIMARY KEY)');
  });
  after(() => sites.close());

  it('compress the clone, and export both sizes', async (t) => {
    const metrics = await siteMetrics(west);
    const [plain, sent] = ['un', ''].map((it) => metrics[`link_${it}compressed_bytes_total`]);
    t.diagnostic(`${sent} of ${plain} bytes`);
    assert.ok(plain > 10e6 && sent < plain / 5);
  });

  it('name a setting that differs, in the status and before a switch', async () => {
    await east.change(zone('+08:00'));
    assert.match(
      await reports(west, 'SettingsDiffer'),
      /zone is "\+00:00" here and "\+08:00" at east/,
    );
    assert.match(await command(east, 'site', 'pair', 'east'), /warning: .*default_time_zone/);
    const said = await command(east, 'site', 'switch', 'east', '--to', 'west');
    assert.match(said, /warning: .*default_time_zone/);
    await west.change(zone('+08:00'));
    await west.waitFor('they match', (it) => !conditionOf(it, 'SiteSettingsMatch'));
  });

  it('let the objects of a former active site be deleted, and keep the schema', async () => {
    const spec = { clusterRef: { name: 'west' }, name: 'shop', reclaimPolicy: 'Delete' };
    await west.create(manifest('MysqlDatabase', 'shop', spec));
    await until('it is ready', async () => holds(await west.get('mysqldatabases/shop'), 'Ready'));
    await command(west, 'site', 'switch', 'west', '--to', 'east');
    await west.waitFor('it is a standby', (it) => it.status.sites.role === 'Standby');
    await west.delete('mysqldatabases/shop');
    await until('it is gone', async () => (await west.get('mysqldatabases/shop')) === null, 30_000);
    assert.equal((await query(east, "SHOW DATABASES LIKE 'shop'", 'agent')).length, 1);
  });

  it('stop an idle site that is cut off when the other is promoted', async (t) => {
    await command(east, 'backup', 'create', 'east', '--no-verify');
    await sites.converged();
    sites.cutLink();
    await reports(west, 'PeerUnreachable');
    await sites.promote();
    const promotedMs = performance.now();
    const isWritable = async () =>
      (await query(east, 'SELECT @@super_read_only AS it', 'agent').catch(() => []))[0]?.it === 0;
    await until('east refuses writes', async () => !(await isWritable()), 60_000);
    t.diagnostic(
      `east stopped ${Math.round(performance.now() - promotedMs)} ms after the promotion`,
    );
    await east.waitFor('it is a standby', (it) => it.status.sites.role === 'Standby');
    await query(west, 'INSERT INTO app.t VALUES (1)');
    sites.mendLink();
    const { status } = await west.waitFor('the loss is exact', (it) => it.status.sites.loss?.exact);
    assert.equal(status.sites.loss.transactions, 0);
    await sites.converged();
  });
});
