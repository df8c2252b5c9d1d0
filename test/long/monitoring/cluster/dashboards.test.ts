/** The backup and site panels, on a real Prometheus that scrapes a cluster and its standby. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createSources } from '@radondb/controller';
import { createKubeClient, createTransport } from '@radondb/kube';
import { connectByKubeconfig } from '@radondb/kube/kubeconfig';
import pino from 'pino';
import { Registry } from 'prom-client';
import { parseAllDocuments } from 'yaml';
import { startHealthServer } from '../../../../controller/src/health-server.ts';
import { registerBackupMetrics } from '../../../../controller/src/kinds/backup/metrics.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { ROOT } from '../../../support/monitoring/alert-cases.ts';
import {
  assertPanelsHaveData,
  isOptional,
  panelQueries,
} from '../../../support/monitoring/dashboards.ts';
import { skipWithout } from '../../../support/monitoring/programs.ts';
import { memberTarget, startMonitoring } from '../../../support/monitoring/stack.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = found.reason ?? (await skipWithout('prometheus', 'prometheus-alertmanager'));

/** A local controller has no metrics port, so its code runs here against the same API server. */
async function serveControllerMetrics(kubeconfig, signal) {
  const transport = createTransport(
    await connectByKubeconfig({ kind: 'file', path: kubeconfig }, { env: {} }),
  );
  const sources = createSources({
    client: createKubeClient({ transport }),
    logger: pino({ enabled: false }),
  });
  const registry = new Registry();
  registerBackupMetrics(registry, sources);
  const server = await startHealthServer({
    host: '127.0.0.1',
    port: 0,
    registry,
    logger: console,
    isReady: () => true,
  });
  const ended = sources.run(signal).then(async () => {
    transport.close();
    await server.close();
  });
  return { target: { targets: [`127.0.0.1:${server.port}`] }, ended };
}

test('every backup and site panel has data', { skip }, async (t) => {
  const local = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const stop = new AbortController();
  const cleanUps = [async () => await local.close()];
  t.after(async () => {
    stop.abort();
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
  });
  const sites = parseAllDocuments(
    readFileSync(join(ROOT, 'manifests/samples/two-sites.yaml'), 'utf8'),
  );
  const items = sites
    .map((it) => it.toJS())
    .map((it) => ({ ...it, spec: { ...it.spec, replicas: 1 } }));
  const file = join(local.folder, 'sites.json');
  writeFileSync(file, JSON.stringify({ kind: 'List', items }));
  await local.ok('up', '--detach', '-f', file, '--timeout', '150s');

  const controller = await serveControllerMetrics(join(local.data, 'kubeconfig'), stop.signal);
  cleanUps.push(async () => await controller.ended);
  const targets = [controller.target];
  for (const name of ['east', 'west']) {
    const status = await local.status(name);
    targets.push(memberTarget(name, status.members[0]));
  }
  const stack = await startMonitoring(local.folder, targets);
  cleanUps.push(stack.close);
  await local.ok('mysql', 'east', '--', '-e', 'CREATE TABLE t (id INT PRIMARY KEY)');
  await local.ok('backup', 'create', 'east', '--no-verify');

  const queries = panelQueries('east').filter(isOptional);
  assert.ok(queries.length > 10);
  await assertPanelsHaveData(stack, queries);
  await assertPanelsHaveData(
    stack,
    panelQueries('west').filter(({ row }) => row === 'Sites'),
  );
  const { groups } = await stack.api('rules');
  assert.deepEqual(
    groups.flatMap(({ rules }) => rules).filter((it) => it.health !== 'ok'),
    [],
  );
  // A healthy standby has no primary, which is no reason for an alert.
  assert.deepEqual(await stack.values('ALERTS{alertname="RadonDBNoPrimary"}'), []);
});
