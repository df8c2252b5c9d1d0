/** An active site that has lost its volumes looks like a new one, unless it asks its standby. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { MYSQL_CLUSTERS, PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import type { Site } from '../../../support/sites/site.ts';
import {
  command,
  firstMember,
  named,
  objectOf,
  query,
  reports,
  setSites,
  withKube,
} from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';
import { waiting } from '../../../support/wait.ts';

const found = await findRealMysqld();
const eventually = waiting({ everyMs: 200, retry: true });

describe('spec.sites.waitForPeer', { skip: 'reason' in found && found.reason }, () => {
  let sites: TwoSites;
  let east: Site;
  let west: Site;
  before(async () => {
    sites = new TwoSites(false, { RADONDB_LOCAL_BACKUPS: 'manual' });
    [east, west] = [sites.active, sites.standby];
    await sites.start({ east: 1, west: 1 });
    await query(east, 'CREATE TABLE app.t (n INT PRIMARY KEY)');
    await query(east, 'INSERT INTO app.t VALUES (1)');
    await sites.converged();
    await command(east, 'backup', 'create', 'east', '--no-verify');
  });
  after(async () => await sites?.close());

  async function recreateEastWithoutLink(change: object = {}): Promise<void> {
    sites.cutLink();
    const { dataDir } = await firstMember(east);
    const { apiVersion, kind, spec } = await objectOf(east);
    delete spec.sites.waitForPeer;
    delete spec.bootstrap;
    Object.assign(spec, change);
    await withKube(east, async ({ client, call }) => {
      await client.delete(MYSQL_CLUSTERS, named('east'), call);
      await client.delete(PERSISTENT_VOLUME_CLAIMS, named('data-east-0'), call);
      await eventually('the volume is deleted', () => !existsSync(dataDir));
      await client.create(
        MYSQL_CLUSTERS,
        { apiVersion, kind, metadata: named('east'), spec },
        call,
      );
    });
    await eventually('it has a status', () => east.status());
    assert.match(
      await reports(east, 'WaitingForOtherSite'),
      /set spec\.sites\.waitForPeer to false/,
    );
    await east.aimRelay();
    const write = () => query(east, 'CREATE TABLE app.empty (n INT PRIMARY KEY)');
    await assert.rejects(
      eventually('a write succeeds', write, 20_000),
      /ECONNREFUSED|Access denied|offline/,
    );
    await reports(east, 'WaitingForOtherSite');
  }

  it('lets a site be restored while the other one is gone, once it is false', async () => {
    const { store } = (await objectOf(east)).spec.backup;
    const from = { cluster: { name: 'east' }, store };
    await recreateEastWithoutLink({ bootstrap: { restore: { from } } });
    await setSites(east, { waitForPeer: false });
    await east.whole();
    await query(east, 'INSERT INTO app.t VALUES (2)');
    assert.deepEqual(await query(east, 'SELECT n FROM app.t'), [{ n: 1 }, { n: 2 }]);
  });

  it('keeps an empty site closed by default, until it is false', async () => {
    await recreateEastWithoutLink();
    await setSites(east, { waitForPeer: false });
    await east.whole();
    await query(east, 'CREATE TABLE app.empty (n INT PRIMARY KEY)');
  });

  it('makes the empty site a standby when the site with the data answers', async () => {
    await recreateEastWithoutLink();
    sites.mendLink();
    await reports(west, 'NoActiveSite');
    assert.equal((await east.until('it has a role', (it) => it.sites)).sites.role, 'Standby');
    await command(west, 'site', 'promote', 'west', '--accept-data-loss', '--timeout', '60s');
    await sites.converged();
    assert.deepEqual(await query(east, 'SELECT n FROM app.t', 'agent'), [{ n: 1 }]);
  });
});
