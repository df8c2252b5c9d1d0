/** The production sample on real nodes, with MinIO as its store. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { runCli } from '../../cli/test/run-cli.ts';
import { type NodeCluster, startNodeCluster } from '../nodes/cluster.ts';
import { applyTo } from '../nodes/control-plane.ts';
import { prepareImages } from '../nodes/images.ts';
import { installOperator, OPERATOR_NAMESPACE, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { CLUSTER_DOMAIN, HOST_ADDRESS, IS_IPV6 } from '../nodes/places.ts';
import { findPrograms } from '../nodes/programs.ts';
import { saveWitness } from '../nodes/witness.ts';
import { type Minio, startMinio } from '../support/backup/minio.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { eventually } from '../support/wait.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { say, waitingAloud } from './progress.ts';

const SAMPLE = new URL('../../manifests/samples/production.yaml', import.meta.url);
const PATIENCE = { withinMs: 420_000, everyMs: 2_000, retry: () => true };

export const until = waitingAloud(PATIENCE);

export class ProductionSample extends DeployedCluster {
  readonly nodes: NodeCluster;
  readonly minio: Minio;

  constructor(nodes: NodeCluster, minio: Minio) {
    super(nodes, 'shop', 'shop');
    this.nodes = nodes;
    this.minio = minio;
  }

  get = async (...args) => JSON.parse(await this.kubectl(['get', ...args, '-o', 'json']));
  status = async (name = 'shop') => (await this.get('myc', name)).status ?? {};

  condition(type, name = 'shop') {
    return until(`${name} is ${type}`, async () => {
      const { metadata, status } = await this.get('myc', name);
      const isIt = (it) => it.type === type && it.status === 'True';
      return status.observedGeneration === metadata.generation && status.conditions.find(isIt);
    });
  }

  /** @param edit gets the specs of the MysqlCluster and of the BackupSchedule */
  manifests(edit = (_cluster, _schedule) => {}) {
    const objects = parseAllDocuments(readFileSync(SAMPLE, 'utf8')).map((it) => it.toJS());
    const [{ spec }, schedule] = objects;
    spec.backup.store.s3 = { ...this.minio.settings.s3, credentialsSecret: 'shop-s3' };
    // The members, proxies and Jobs must fit on the nodes, which have two processors.
    spec.mysql.resources.requests.cpu = '250m';
    spec.routing.proxy.resources.requests.cpu = '100m';
    if (this.nodes.nodes.length < 3) spec.pod.topologySpreadConstraints = [];
    edit(spec, schedule.spec);
    for (const { metadata } of objects) metadata.namespace = 'shop';
    return objects;
  }

  storeSecret() {
    const { accessKeyId, secretAccessKey } = this.minio.credentials;
    const stringData = { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey };
    const metadata = { name: 'shop-s3', namespace: 'shop' };
    return { apiVersion: 'v1', kind: 'Secret', metadata, stringData };
  }

  async apply(edit?) {
    const objects = [this.storeSecret(), ...this.manifests(edit)];
    await applyTo(this.nodes.kubectl, join(this.nodes.folder, 'shop.json'), objects);
  }

  /** The application's login at a Service. */
  async login(service = 'shop-proxy', cluster = 'shop') {
    const { data } = await this.get('secret', `${cluster}-credentials`);
    const [user, password, ca] = [data.username, data.password, data['ca.crt']].map(atob);
    const host = (await this.get('svc', service)).spec.clusterIP;
    return { host, port: 3306, user, password, database: 'app', ssl: { ca } };
  }

  /** It is repeated after an error, so the statement must allow that. */
  sql(login, statement) {
    const run = async () => {
      const session = (await createConnection(login)).on('error', () => {});
      return (await session.query(statement).finally(() => session.destroy()))[0];
    };
    return eventually(statement, run, PATIENCE);
  }

  hasMaxConnections(wanted: number) {
    return until(`max_connections is ${wanted}`, async () => {
      const [{ n }] = await this.sql(await this.login(), 'SELECT @@max_connections AS n');
      return n === wanted;
    });
  }

  /** It reads the Secret again for each connection, so it also finds a restored cluster. */
  async startWriter() {
    await this.sql(await this.login(), 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
    const connect = async () => await createConnection(await this.login());
    const writer = new SteadyWriter({ connect, pauseMs: 50, retryMs: 1_000 });
    await writer.writes(50);
    return writer;
  }

  /** Every member must get the rows that the writer has been acknowledged so far. */
  async assertStored(writer: SteadyWriter) {
    const [login, acknowledged] = [await this.login(), [...writer.acknowledged]];
    for (const { name, ip } of await this.pods())
      await until(`${name} has all ${acknowledged.length} acknowledged writes`, async () => {
        const rows = await this.sql({ ...login, host: ip }, 'SELECT n FROM steady');
        return new Set(acknowledged).isSubsetOf(new Set(rows.map(({ n }) => n)));
      });
    say(`the writer: ${JSON.stringify({ ...writer.measure(), errors: [...writer.errors] })}`);
  }

  /** The output of a command of the kubectl plugin that must succeed. */
  async radondb(...args) {
    const place = ['--kubeconfig', this.nodes.controlPlane.kubeconfig, '-n', 'shop'];
    const { code, out, err } = await runCli([...args, ...place], process.env);
    assert.equal(code, 0, `radondb ${args.join(' ')}: ${out}${err}`);
    return out + err;
  }
}

async function install(nodes: NodeCluster, images: readonly string[]) {
  for (const archive of images) await nodes.importImages(archive);
  await installOperator(nodes);
  if (IS_IPV6) {
    const controller = ['-n', OPERATOR_NAMESPACE, 'deployment/radondb-controller'];
    await ok(nodes, ['set', 'env', ...controller, `RADONDB_CLUSTER_DOMAIN=${CLUSTER_DOMAIN}`]);
    await ok(nodes, ['rollout', 'status', ...controller], 180_000);
  }
  await ok(nodes, ['create', 'namespace', 'shop']);
}

/**
 * Starts the nodes and the operator, runs `work`, and exits. The logs of a failure are kept.
 * @param options those of `startNodeCluster`, and the time limit
 * @param options.prepare runs first, with the machine's network. `work` gets its result.
 * @param options.installs with false, `work` imports the images and installs everything itself
 */
export async function runOnNodes(
  { withinMs, prepare = () => ({}), installs = true, ...options },
  work: (it: ProductionSample, prepared) => unknown,
) {
  const programs = await findPrograms(process.env);
  const prepared = await enterOwnMachine(async () => ({
    images: await prepareImages(),
    ...(await prepare()),
  }));
  const signal = AbortSignal.timeout(withinMs);
  const nodes = await startNodeCluster({ ...options, programs, signal, onStep: say });
  const minio = await startMinio({ host: HOST_ADDRESS });
  const shop = new ProductionSample(nodes, minio);
  try {
    if (installs) await install(nodes, prepared.images);
    for (const { place } of nodes.nodes)
      await ok(nodes, ['label', 'node', place.name, `topology.kubernetes.io/zone=${place.name}`]);
    await work(shop, prepared);
  } catch (error) {
    const logs = join(tmpdir(), `radondb-sample-logs-${process.pid}`);
    const status = JSON.stringify(await shop.status().catch(String));
    say(`${error.stack}\n${status}\nThe logs are in ${logs}`);
    await saveWitness(nodes, logs);
    process.exitCode = 1;
  } finally {
    await minio.stop();
    await nodes.down();
  }
  // A writer may be waiting for a node that is gone.
  process.exit();
}
