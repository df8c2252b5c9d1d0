/** Six real drivers behind the proxy that terminates TLS, as an account that has one schema. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findOnPath } from '@radondb/binaries';
import { build } from '../../../../bench/drivers/clients.ts';
import { kubectlOf } from '../../../support/cluster/demo-kubectl.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { whyNoControlPlane } from '../../../support/kube/find.ts';
import {
  allPrograms,
  DriverSessions,
  secretOf,
} from '../../../support/workloads/driver-sessions.ts';
import { whyNoApplications } from '../../applications/cluster/applications/programs.ts';

const skip =
  (await whyNoApplications()) ||
  (await whyNoControlPlane()) ||
  ((await findOnPath('go', process.env)).length === 0 && 'go is not on PATH');
const MANIFEST = `
apiVersion: radondb.com/v1
kind: MysqlCluster
metadata: { name: demo }
spec:
  replicas: 3
  tls: { mode: required }
  routing: { proxy: { enabled: true } }
---
apiVersion: radondb.com/v1
kind: MysqlUser
metadata: { name: orders }
spec:
  clusterRef: { name: demo }
  grants: [{ schema: app, privileges: [ALL] }]
`;

describe('drivers behind the proxy', { skip }, () => {
  let programs: Awaited<ReturnType<typeof allPrograms>>;
  let demo: DemoCluster;
  let drivers: DriverSessions;

  const portOf = async (endpoint: 'primary' | 'replicas') =>
    Number((await demo.status()).endpoints[endpoint].split(':')[1]);

  async function switchOver(): Promise<void> {
    const former = (await demo.status()).primary;
    await demo.read('switchover', 'demo');
    await demo.eventually('another primary and three ready members', async () => {
      const { primary = former, readyMembers } = await demo.status();
      return primary !== former && readyMembers === '3/3';
    });
  }

  before(async () => {
    build();
    programs = await allPrograms();
    demo = new DemoCluster();
    const file = join(demo.folder, 'orders.yaml');
    await writeFile(file, MANIFEST);
    await demo.ok('up', '--detach', '--timeout', '220s', '-f', file);
    const kubectl = await kubectlOf(demo);
    const secret = await demo.eventually('the connection Secret', () =>
      kubectl('get', 'secret', 'orders-mysql', '--ignore-not-found', '-o', 'json'),
    );
    await demo.whole();
    drivers = new DriverSessions(secretOf(secret), demo.folder);
  });
  after(() => demo?.close());

  it('see no error in ten switchovers, and no row is lost or doubled', async (t) => {
    try {
      await drivers.start(programs, await portOf('replicas'));
      const session = await drivers.connect();
      await assert.rejects(session.query('TABLE performance_schema.metadata_locks'), {
        errno: 1142,
      });
      await session.end();
      for (let turn = 1; turn <= 10; turn += 1) {
        await switchOver();
        await drivers.progress(`after switchover ${turn}`);
      }
      await drivers.finish();
    } finally {
      drivers.close();
      t.diagnostic(drivers.summary());
    }
  });

  for (const endpoint of ['primary', 'replicas'] as const)
    it(`cancel only their own query on the ${endpoint} endpoint after a switchover`, async () => {
      await drivers.assertCancelsAfter(await portOf(endpoint), switchOver);
    });
});
