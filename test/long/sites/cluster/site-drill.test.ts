/** "Replace a lost site" of the runbook, from its own command blocks and under a checked writer. */
import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { startMinio, withoutMinio } from '../../../support/backup/minio.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { Site } from '../../../support/sites/site.ts';
import { objectOf } from '../../../support/sites/site-user.ts';
import { blocks, shell, succeeded } from '../../applications/cluster/applications/guide.ts';
import { Application, DNS_NAME } from './site-drill/application.ts';
import { balance, environmentOf, lose, startRegion } from './site-drill/regions.ts';

const found = await findRealMysqld();
const skip = ('reason' in found && found.reason) || withoutMinio;
const runbook = (heading: string) => blocks(heading, 'sh', 'runbook/sites.md');
const manifest = (kind, spec) =>
  JSON.stringify({ apiVersion: 'radondb.com/v1', kind, metadata: { name: 'shop' }, spec });

test('a site is lost, its standby is promoted and paired again, and the new site takes over', {
  skip,
}, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-drill-'));
  const regions = ['east', 'west', 'north'].map((name) => new Site(name, { clusterName: 'shop' }));
  const [east, west, north] = regions;
  const minio = await startMinio();
  const writer = new Application(join(folder, 'ca.crt'));
  const ended = new AbortController();
  let balancers = [];
  t.after(async () => {
    ended.abort();
    await Promise.allSettled([writer.stop(), ...balancers]);
    await Promise.all([minio.stop(), ...regions.map(({ runtime }) => runtime.close())]);
    await rm(folder, { recursive: true, force: true });
  });
  await Promise.all(regions.map(startRegion));
  balancers = regions.map((region) => balance(region, ended.signal));
  const env = await environmentOf(regions, folder);
  const run = async (script: string) => {
    const output = succeeded(await shell(script, folder, env));
    process.stdout.write(`${(performance.now() / 1_000).toFixed(0)} s\n${script}${output}\n`);
    return output;
  };
  const holds = async (region, type) =>
    (await objectOf(region)).status.conditions.some(
      (it) => it.type === type && it.status === 'True',
    );
  const takesBackups = async (region, script) => {
    assert.match(await run(script), /Verified/);
    await region.runtime.eventually('the archive works', () => holds(region, 'Archiving'));
  };
  const [promote, backUpWest] = runbook('Promote the standby');
  const [pair, equip, fetchBundle] = runbook('Pair a new standby');
  const [switchBack, backUpNorth] = runbook('Switch back');

  const { accessKeyId, secretAccessKey } = minio.credentials;
  const s3 = { ...minio.settings.s3, credentialsSecret: 'shop-s3' };
  const site = (self, peer) =>
    manifest(
      'MysqlCluster',
      east.runtime.profile.spec({
        replicas: 1,
        mysql: { version: found.installation.version.slice(0, 3) },
        tls: { mode: 'required', extraNames: [DNS_NAME] },
        backup: { store: { s3 }, automatic: false },
        sites: {
          ...{ self, peer: { name: peer }, active: 'east', term: 1 },
          ...{ secretName: 'shop-link', service: { type: 'LoadBalancer' } },
        },
      }),
    );
  const files = {
    'shop-s3.env': `AWS_ACCESS_KEY_ID=${accessKeyId}\nAWS_SECRET_ACCESS_KEY=${secretAccessKey}\n`,
    'shop-objects.yaml': manifest('BackupSchedule', {
      clusterRef: { name: 'shop' },
      schedule: '0 0 29 2 *',
    }),
    'east.yaml': site('east', 'west'),
    'west.yaml': site('west', 'east'),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  await run(`for site in east west; do
      kubectl create secret generic shop-s3 --context $site --from-env-file=shop-s3.env
      kubectl apply --context $site -f $site.yaml -f shop-objects.yaml
    done
    kubectl radondb site pair shop --context east --peer-context west\n`);
  // The client gets its CA bundle from the site that will be lost.
  await east.runtime.eventually('the bundle has both CAs', async () => {
    await run(fetchBundle.replace('west', 'east'));
    return (await readFile(join(folder, 'ca.crt'), 'utf8')).match(/BEGIN/g).length > 1;
  });
  await writer.writeTo(east);

  await lose(east);
  assert.match(await run(promote), /west is the active site \(term 2\)/);
  await writer.writeTo(west);
  await takesBackups(west, backUpWest);
  await writer.check('east');

  const { epoch } = (await objectOf(west)).status;
  assert.match(await run(pair), /north is the standby of west/);
  for (const region of [west, north]) assert.ok(await holds(region, 'SiteLinked'), region.name);
  for (const script of [equip, fetchBundle]) await run(script);
  assert.equal((await objectOf(west)).status.epoch, epoch, 'west has had a restart or a failover');
  await writer.writeTo(west);
  await takesBackups(west, backUpWest);
  await writer.check('east');

  assert.match(await run(switchBack), /No difference between site west and site north/);
  await writer.writeTo(north);
  await takesBackups(north, backUpNorth);
  t.diagnostic(await writer.check('east'));
  await run('kubectl radondb verify shop --site --context west --load 100\n');
  for (const region of [west, north])
    await region.runtime.eventually(`${region.name} is Ready`, () => holds(region, 'Ready'));
});
