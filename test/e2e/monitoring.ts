/** The exporter sidecar, the dashboard and the load history on a real node. Run by long/monitoring/cluster/monitoring-pods.test.ts. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_EXPORTER_IMAGE, EXPORTER_PORT } from '@radondb/api/v1';
import { findOnPath } from '@radondb/binaries';
import { runCli } from '../../cli/test/run-cli.ts';
import { type NodeCluster, startNodeCluster } from '../nodes/cluster.ts';
import { prepareImages } from '../nodes/images.ts';
import { layoutArchive } from '../nodes/layout-archive.ts';
import { installOperator, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { findPrograms } from '../nodes/programs.ts';
import { openBrowser, screenshot } from '../support/monitoring/browser.ts';
import { startDashboard } from '../support/monitoring/dashboard-command.ts';
import { scrape } from '../support/monitoring/exposition.ts';
import { DeployedCluster } from './deployed-cluster.ts';

const print = (text) =>
  process.stdout.write(`${(performance.now() / 1_000).toFixed(0)} s  ${text}\n`);

/** Debian's exporter and its libraries, under the name of the default image. */
async function importExporter(nodes: NodeCluster) {
  const [debian] = await findOnPath('prometheus-mysqld-exporter', process.env);
  const program = process.env['RADONDB_MYSQLD_EXPORTER'] ?? debian;
  const libraries = execFileSync('ldd', [debian], { encoding: 'utf8' }).match(/\/\S+/g);
  const tree = [program, ...libraries].map((path) => [path.slice(1), readFileSync(path)]);
  const file = join(nodes.folder, 'exporter.tar');
  const name = DEFAULT_EXPORTER_IMAGE;
  await layoutArchive({ file, name, entrypoint: [program], tree });
  await nodes.importImages(file);
}

async function checkExporter(mysql: DeployedCluster) {
  const [{ ip }] = await mysql.pods();
  const sidecar = await scrape(`http://${ip}:${EXPORTER_PORT}/metrics`);
  assert.equal(sidecar.get('mysql_up'), 1);
  assert.ok([...sidecar.keys()].some((it) => it.startsWith('mysql_info_schema_innodb_metrics_')));
  assert.ok((await scrape(`http://${ip}:9104/metrics`)).get('mysql_global_status_uptime') > 0);
  const { spec } = JSON.parse(await mysql.kubectl(['get', 'pod', 'demo-0', '-o', 'json']));
  const volumes = spec.containers[1].volumeMounts.map(({ name }) => name);
  assert.deepEqual(volumes, ['exporter', 'exporter'], 'the sidecar must not get the API token');
  print(`the exporter logs in and serves ${sidecar.size} series`);
}

async function checkDashboard(nodes: NodeCluster) {
  const dashboard = await startDashboard([
    '--kubeconfig',
    nodes.controlPlane.kubeconfig,
    '-n',
    'shop',
  ]);
  const browser = await openBrowser();
  try {
    const page = await browser.open(dashboard.url);
    await page.getByText('Accepting writes').waitFor();
    const chart = page.locator('figure', { hasText: 'Queries per second' });
    await chart.locator('path[d*="L"]').waitFor({ state: 'attached' });
    await page.getByText('active sessions on average').waitFor();
    await screenshot(page, 'kubernetes');
    assert.equal(await page.getByText('Cannot read').count(), 0);
    assert.deepEqual(browser.errors, []);
  } finally {
    await browser.close();
    assert.equal(await dashboard.stop(), 0);
  }
  print('the status page draws the load through a port-forward');
}

/** The StatefulSet is Kubernetes' own here, and the plugin reads through a port-forward. */
async function checkHistory(nodes: NodeCluster, mysql: DeployedCluster) {
  const place = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', 'shop'];
  await mysql.kubectl(['rollout', 'restart', 'statefulset/demo']);
  const done = '--for=jsonpath={.status.operations[0].state}=Done';
  await mysql.kubectl(['wait', 'myc/demo', done, '--timeout=180s'], 190_000);
  await mysql.kubectl(['wait', 'myc/demo', '--for=condition=Available', '--timeout=0']);
  // The agent notes a start with its next sample.
  await sleep(3_000);
  const { out, err } = await runCli(['top', 'demo', '--since', '1h', ...place], process.env);
  assert.equal(err, '');
  assert.equal(out.match(/mysqld on demo-0 started/g)?.length, 2, out);
  assert.doesNotMatch(out, /crashed/);
  print('rollout restart has restarted the member, and its history has both starts');
}

const programs = await findPrograms(process.env);
const images = await enterOwnMachine(prepareImages);
const signal = AbortSignal.timeout(500_000);
const nodes = await startNodeCluster({ nodes: 1, programs, signal, onStep: print });
try {
  for (const archive of images) await nodes.importImages(archive);
  await importExporter(nodes);
  await installOperator(nodes);
  await ok(nodes, ['create', 'namespace', 'shop']);
  await ok(nodes, ['label', 'namespace', 'shop', 'pod-security.kubernetes.io/enforce=restricted']);
  const mysql = new DeployedCluster(nodes, 'shop', 'demo');
  await mysql.create({ replicas: 1, monitoring: { exporter: { enabled: true } } });
  for (const object of ['myc/demo', 'pod/demo-0'])
    await mysql
      .kubectl(['wait', object, '--for=condition=Ready', '--timeout=120s'], 130_000)
      .catch(async (error) => {
        print(await mysql.kubectl(['describe', 'pods']));
        throw error;
      });
  await checkExporter(mysql);
  await checkDashboard(nodes);
  await checkHistory(nodes, mysql);
} finally {
  await nodes.down();
}
