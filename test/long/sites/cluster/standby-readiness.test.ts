/** What applications find at a standby, and after its promotion. The tests run in this order. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LOCAL_STORE } from '@radondb/api';
import { MYSQL_CLUSTERS, MYSQL_USERS, SECRETS } from '@radondb/kube/resources';
import mysql from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import type { Site } from '../../../support/sites/site.ts';
import {
  command,
  firstMember,
  named,
  query,
  reports,
  setSites,
  withKube,
} from '../../../support/sites/site-user.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';

const found = await findRealMysqld();
const NAME = 'db.example.com';

describe('a standby that may become production', {
  skip: 'reason' in found && found.reason,
}, () => {
  let sites: TwoSites;
  let east: Site;
  let west: Site;

  const eventually = (what: string, look: () => Promise<unknown>) =>
    east.runtime.eventually(what, look, { withinMs: 90_000, retry: true });
  const patch = (site: Site, resource, name: string, value: object) =>
    withKube(site, ({ client, call }) =>
      client.patch(resource, named(name), { type: 'merge', value }, call),
    );
  const secretOf = (site: Site, name: string) =>
    withKube(site, async ({ client, call }) => {
      const { data } = await client.get(SECRETS, named(name), call);
      return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, atob(text)]));
    });
  const declare = (site: Site, name: string) =>
    withKube(site, ({ client, call }) => {
      const spec = { clusterRef: { name: site.name }, keepOldPassword: '0s' };
      const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlUser' };
      return client.create(MYSQL_USERS, { ...head, metadata: named(name), spec }, call);
    });
  const isInForce = (site: Site, name: string) =>
    withKube(site, async ({ client, call }) => {
      const { status } = await client.get(MYSQL_USERS, named(name), call);
      return status.conditions.some((it) => it.type === 'Ready' && it.status === 'True');
    });

  /** Logs in as a client does whose DNS name now leads to that site. */
  async function logIn(site: Site, { username, password, 'ca.crt': ca }): Promise<true> {
    const { host, mysqlAddress } = await firstMember(site);
    const stream = () => connectTcp({ host, port: Number(mysqlAddress!.split(':')[1]) });
    const ssl = { ca, rejectUnauthorized: true, verifyIdentity: true };
    const options = { host: NAME, stream, ssl, user: username, password };
    (await mysql.createConnection(options)).destroy();
    return true;
  }

  const read = ({ runtime, name }: Site) =>
    runtime.run('mysql', name, '--replica', '--', '-e', 'SELECT 1');
  const isReady = async (site: Site) =>
    (await fetch(`http://${(await firstMember(site)).host}:9104/readyz`)).ok;
  async function servesReads(site: Site, expected: boolean): Promise<void> {
    await eventually(`readiness is ${expected}`, async () => (await isReady(site)) === expected);
    // The proxy waits 10 s for a readable member before it refuses a client.
    await eventually(`reads: ${expected}`, async () => {
      const { code, err } = await read(site);
      return expected ? code === 0 : /No member of this standby is readable/.test(err);
    });
  }

  before(async () => {
    sites = new TwoSites(true);
    ({ active: east, standby: west } = sites);
    await sites.start({ east: 1, west: 1 }, { tls: { extraNames: [NAME] }, ha: { maxLag: '8s' } });
    await query(east, 'CREATE TABLE app.t (n INT PRIMARY KEY)');
  });
  after(() => sites.close());

  it('accepts a client that verifies the other site, also after a CA rotation', async () => {
    const ofEast = async () => ({
      ...(await secretOf(east, 'east-credentials')),
      'ca.crt': readFileSync(join(east.runtime.data, 'clusters/east/ca.crt'), 'utf8'),
    });
    await eventually('west is verified', async () => logIn(west, await ofEast()));
    const earlier = await ofEast();
    await command(west, 'rotate-ca', 'west', '--overlap', '3s', '--timeout', '90s');
    await assert.rejects(logIn(west, earlier), /certificate/);
    await logIn(west, await ofEast());
    await eventually('the old CA is gone', async () => {
      const { 'ca.crt': bundle } = await secretOf(east, 'east-credentials');
      return bundle.match(/BEGIN/g).length === 2;
    });
    const trusted = await secretOf(east, 'east-tls');
    for (const file of ['ca.crt', 'mysql-ca.crt'])
      assert.equal(trusted[file].match(/BEGIN/g).length, 1);
  });

  it('has the connection Secret of a generated password', async () => {
    await declare(west, 'both');
    for (const name of ['both', 'late', 'absent']) await declare(east, name);
    await eventually('it works at east', async () =>
      logIn(east, await secretOf(west, 'both-mysql')),
    );
    await logIn(west, await secretOf(east, 'both-mysql'));
  });

  it('reports at both sites that only one has backups', async () => {
    const backup = { store: LOCAL_STORE, automatic: false };
    await patch(east, MYSQL_CLUSTERS, 'east', { spec: { backup } });
    assert.match(await reports(east, 'PeerHasNoBackups'), /Site west has no spec.backup/);
    assert.match(await reports(west, 'SiteHasNoBackups'), /Site west has no spec.backup/);
    await east.whole();
    await east.aimRelay();
    const printed = await command(east, 'site', 'pair', 'east', '--peer-data', west.runtime.data);
    assert.match(printed, /warning: Site west has no spec.backup/);
    assert.match(printed, /no MysqlUser default\/absent, default\/late\./);
  });

  it('leaves the read endpoints without its link, unless stale reads are allowed', async () => {
    await servesReads(west, true);
    const { password } = await secretOf(east, 'both-mysql');
    const annotations = { 'radondb.com/rotate-credentials': 'just before the loss' };
    await patch(east, MYSQL_USERS, 'both', { metadata: { annotations } });
    await eventually('it is rotated', async () => {
      const secret = await secretOf(east, 'both-mysql');
      return secret.password !== password && (await logIn(west, secret));
    });
    sites.cutLink();
    await query(east, 'INSERT INTO app.t VALUES (1)');
    await servesReads(west, false);
    await setSites(west, { staleReads: true });
    await servesReads(west, true);
    await setSites(west, { staleReads: null });
    await servesReads(west, false);
  });

  it('has a load history of its lead, with the lag of a site that is cut off', async () => {
    await eventually('the history has more lag than maxLag', async () => {
      const top = async (...more) =>
        JSON.parse(await west.command('top', 'west', '--since', '5m', '-o', 'json', ...more));
      assert.ok((await top()).total.recordedSeconds > 30);
      return (await top('west-0')).total.lagMs > 8_000;
    });
  });

  it('keeps every password after a promotion, with or without the MysqlUser', async () => {
    assert.match(
      await command(west, 'site', 'promote', 'west', '--accept-data-loss'),
      /no spec.backup/,
    );
    [sites.active, sites.standby] = [west, east];
    await servesReads(west, true);
    await declare(west, 'late');
    for (const name of ['both', 'late']) {
      await eventually(`${name} is in force`, () => isInForce(west, name));
      const { password } = await secretOf(east, `${name}-mysql`);
      assert.equal((await secretOf(west, `${name}-mysql`)).password, password);
    }
    await west.until('the account without an object is reported', ({ conditions }) =>
      conditions!.some((it) => it.type === 'AccountsUnclaimed' && /absent/.test(it.message)),
    );
    for (const name of ['both', 'late', 'absent'])
      await logIn(west, await secretOf(east, `${name}-mysql`));
    await reports(west, 'SiteHasNoBackups');
  });

  it('serves no reads at a diverged site, and keeps the passwords when it is active again', async () => {
    sites.mendLink();
    await reports(east, 'Diverged');
    await servesReads(east, false);
    await east.waitFor('it has diverged', (it) => it.status.sites.diverged);
    await command(east, 'site', 'discard', 'east', '--accept-data-loss', '--timeout', '90s');
    await servesReads(east, true);
    await sites.switch();
    await servesReads(west, true);
    for (const name of ['both', 'late', 'absent'])
      await eventually(`${name} is in force`, () => isInForce(east, name));
    for (const name of ['both', 'late']) await logIn(east, await secretOf(west, `${name}-mysql`));
    await logIn(east, await secretOf(east, 'absent-mysql'));
  });
});
