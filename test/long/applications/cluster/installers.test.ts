/** Six applications whose installers generate their SQL, with the guide's settings, on one production cluster. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findArchived } from '../../../support/backup/restore-demo.ts';
import { declaredObjects } from '../../../support/cluster/declared-objects.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import { freePorts } from '../../../support/machine/ports.ts';
import { clusterOf } from '../../../support/migration/migration-demo.ts';
import { bind } from './applications/guide.ts';
import { airflow } from './installers/airflow.ts';
import type { Application } from './installers/application.ts';
import { ghost } from './installers/ghost.ts';
import { mediaWiki } from './installers/mediawiki.ts';
import { mlflow } from './installers/mlflow.ts';
import { whyNoInstallers } from './installers/programs.ts';
import { redmine } from './installers/redmine.ts';
import { vendure } from './installers/vendure.ts';

const skip = (await whyNoInstallers()) || (await whyNoControlPlane());
const APPLICATIONS = { mediawiki: mediaWiki, redmine, ghost, vendure, airflow, mlflow };
const NAMES = Object.keys(APPLICATIONS);
const [BEFORE, AFTER, LATE, RESTORED] = ['1 Grüße 🐬', '2 failover', '3 late', '4 restored'].map(
  (text) => `Note ${text}`,
);

describe('real installers', { skip }, () => {
  let demo: DemoCluster;
  const applications: Record<string, Application> = {};
  const stops = {};
  const notes = async (name: string) =>
    (await applications[name].read()).filter((text) => text.startsWith('Note ')).sort();

  /** Declares the database and the account in a cluster, and gives the application the new Secret. */
  async function declare(name: string, cluster: string) {
    const objects = declaredObjects(demo, { cluster });
    const object = `${name}-${cluster}`;
    const grants = [{ schema: name, privileges: ['ALL'] }];
    for (const ready of [
      await objects.database(object, { name }),
      await objects.generatedUser(object, { user: name, grants }),
    ])
      assert.equal(ready.status, 'True', ready.message);
    const binding = await bind(demo, name, object);
    const proxy = await demo.login(cluster);
    assert.equal(await readFile(binding.file('port'), 'utf8'), String(proxy.port));
    return binding;
  }

  before(async () => {
    demo = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' }, { settings: 'production' });
    const file = join(demo.folder, 'cluster.yaml');
    await writeFile(file, JSON.stringify(clusterOf('demo', { replicas: 3 })));
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    // The restore then replays every statement of the installers.
    await demo.ok('backup', 'create', 'demo', '--no-verify');
  });
  after(async () => {
    await Promise.all(Object.values(stops).map((stop) => stop()));
    await demo?.close();
  });

  for (const [name, create] of Object.entries(APPLICATIONS))
    it(`${name} installs`, async () => {
      const [port] = await freePorts(1);
      applications[name] = await create(await declare(name, 'demo'), port);
      await applications[name].install();
      stops[name] = await applications[name].start();
      await applications[name].write(BEFORE);
      assert.deepEqual(await notes(name), [BEFORE]);
    });

  it('the primary fails while the applications run', async () => {
    await demo.whole();
    const { primary } = await demo.statusWithPrimary();
    const { agentPid, mysqldPid } = (await demo.member(primary)).local;
    for (const pid of [mysqldPid, agentPid]) process.kill(pid, 'SIGKILL');
    await demo.eventually(
      'another primary',
      async () => ![primary, undefined].includes((await demo.status()).primary),
    );
  });

  for (const name of NAMES)
    it(`${name} continues without a restart`, async () => {
      // A pool may hand out a connection that the failover has closed.
      const kept = await demo.eventually(`${name} to answer`, () => notes(name), { retry: true });
      assert.deepEqual(kept, [BEFORE]);
      await applications[name].write(AFTER);
      assert.deepEqual(await notes(name), [BEFORE, AFTER]);
    });

  it('a new cluster is restored to a time before their last writes', async () => {
    const time = new Date().toISOString();
    for (const name of Object.keys(stops)) {
      await applications[name].write(LATE);
      assert.ok((await notes(name)).includes(LATE), name);
      await stops[name]();
    }
    await demo.sql('CREATE TABLE last_write (id INT PRIMARY KEY)');
    await findArchived(demo, 'last_write');
    await demo.ok('restore', 'demo', '--into', 'copy', '--replicas', '1', '--to-time', time);
  });

  for (const name of NAMES)
    it(`${name} starts on the restored cluster`, async () => {
      await declare(name, 'copy');
      stops[name] = await applications[name].start();
      assert.deepEqual(await notes(name), [BEFORE, AFTER]);
      await applications[name].write(RESTORED);
      assert.deepEqual(await notes(name), [BEFORE, AFTER, RESTORED]);
      await stops[name]();
    });
});
