/** One local cluster as a site, reached through `radondb` and the Kubernetes API. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MysqlConnection } from '@radondb/mysql/checker';
import { parse } from 'yaml';
import { runCli } from '../../../cli/test/run-cli.ts';
import { isOurs } from '../../chaos/process-check.ts';
import { apiCall, type Json } from '../../integration/controller/api-call.ts';
import { DemoCluster, type Status } from '../cluster/radondb-command.ts';
import { eventually } from '../wait.ts';
import { Relay } from './relay.ts';

export const PATIENCE_MS = 300_000;
const PROGRESS_MS = 60_000;
const GROUPS = {
  '/api/v1': ['pods', 'secrets', 'configmaps', 'services', 'persistentvolumeclaims', 'events'],
  '/apis/apps/v1': ['statefulsets'],
  '/apis/batch/v1': ['jobs'],
};

/** No other action excuses these results of a command. */
const FAILURES = /\n\s+at |TypeError|after \d+ s\b|damaged|Verification failed|replay stopped/i;

export const say = (text: string) =>
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${text}\n`);

/** The product did not do what was asked, and said why. */
export class Refusal extends Error {}

/** Resolves to the first truthy result. An error counts as "not yet", and the last one is reported. */
export async function until<T>(what: string, look: () => Promise<T>, patienceMs = PATIENCE_MS) {
  let last = '';
  const retry = (error: Error) => {
    last = error.message.replaceAll(/\s+/g, ' ').slice(0, 200);
    return !(error instanceof Refusal);
  };
  using _progress = setInterval(() => say(`  Still waiting until ${what}. ${last}`), PROGRESS_MS);
  return await eventually(what, look, { withinMs: patienceMs, everyMs: 500, retry });
}

export const conditionOf = (object: Json, type: string) =>
  object?.status?.conditions?.find((it) => it.type === type);

export const holds = (object: Json, type: string): boolean =>
  conditionOf(object, type)?.status === 'True' &&
  object.status.observedGeneration === object.metadata.generation;

export const manifest = (kind: string, name: string, spec: object) => ({
  apiVersion: 'radondb.com/v1',
  kind,
  metadata: { name },
  spec,
});

function isRunning(pid: number | undefined): boolean {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch {
    return false;
  }
}

export class Site {
  readonly name: string;
  readonly clusterName: string;
  readonly runtime: DemoCluster;
  readonly relay = new Relay();
  /** The MysqlCluster as it would be in Git. */
  spec: Json;
  /** Whether the commands are those of the last release. */
  isReleased = false;
  /** When the test itself stopped a process that had sessions. */
  readonly stops: number[] = [];

  constructor(name: string, { runtime = new DemoCluster(), clusterName = name, spec = {} } = {}) {
    this.name = name;
    this.clusterName = clusterName;
    this.runtime = runtime;
    this.spec = this.runtime.profile.spec(spec);
  }

  /** Runs in this process if it can, which leaves the processors to the cluster. */
  async command(...args: string[]): Promise<string> {
    const { code, out, err } =
      this.isReleased || ['up', 'down', 'dump'].includes(args[0]!)
        ? await this.runtime.run(...args)
        : await runCli([...args, '--data', this.runtime.data], process.env);
    if (code === 0) return out;
    const cause = `radondb ${args.join(' ')}: ${(err.trim() || out.trim()).slice(-700)}`;
    assert.ok(/\w+ \w+ \w+/.test(err + out) && !FAILURES.test(cause.slice(-300)), cause);
    throw new Refusal(cause);
  }

  /** @param meanwhile creates what the cluster needs before it can become ready */
  async up(meanwhile = async () => {}): Promise<void> {
    const file = join(this.runtime.folder, 'cluster.json');
    writeFileSync(file, JSON.stringify(manifest('MysqlCluster', this.clusterName, this.spec)));
    await Promise.all([this.command('up', '-d', '-f', file, '--timeout', '220s'), meanwhile()]);
  }

  /** Retries while the API server is unavailable, as a GitOps tool does. */
  async #call(method, path: string, body?: object): Promise<Json> {
    const group = Object.keys(GROUPS).find((it) => GROUPS[it].includes(path.split(/[/?]/)[0]));
    const url = `${group ?? '/apis/radondb.com/v1'}/namespaces/default/${path}`;
    const [answer] = await until(`the API server answers ${method} ${path}`, async () => {
      const config = parse(readFileSync(join(this.runtime.data, 'api/kubeconfig'), 'utf8'));
      const { server, 'certificate-authority-data': ca } = config.clusters[0].cluster;
      const plane = { url: server, caPem: atob(ca), token: config.users[0].user.token };
      const result = await apiCall(plane, method, url, body).catch((error) => {
        throw /: (400|403|422) /.test(error.message) ? new Refusal(error.message) : error;
      });
      const isMissing = result === null && (method === 'PATCH' || method === 'POST');
      assert.ok(!isMissing || (method === 'POST' && (await this.#exists(path, body))), url);
      return [result];
    });
    return answer;
  }

  async #exists(path: string, object: Json): Promise<boolean> {
    return (await this.get(`${path}/${object.metadata.name}`)) !== null;
  }

  get = (path: string) => this.#call('GET', path);
  list = async (plural: string): Promise<Json[]> => (await this.get(plural)).items;
  patch = (path: string, change: object) => this.#call('PATCH', path, change);
  delete = (path: string) => this.#call('DELETE', path);
  create = (object: Json) => this.#call('POST', `${object.kind.toLowerCase()}s`, object);
  cluster = () => this.get(`mysqlclusters/${this.clusterName}`);

  async putSecret(name: string, values: Record<string, string>): Promise<void> {
    const data = Object.fromEntries(Object.entries(values).map(([key, it]) => [key, btoa(it)]));
    await this.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, data });
    await this.patch(`secrets/${name}`, { data });
  }

  async change(spec: object): Promise<void> {
    await this.patch(`mysqlclusters/${this.clusterName}`, { spec });
  }

  /** Waits for the MysqlCluster in the API, at its current generation. */
  async waitFor(what: string, isSo: (cluster: Json) => unknown): Promise<Json> {
    return await until(`${what} at ${this.name}`, async () => {
      const cluster = await this.cluster();
      const isCurrent = cluster.status.observedGeneration === cluster.metadata.generation;
      assert.ok(isCurrent && isSo(cluster), describe(cluster));
      return cluster;
    });
  }

  /** With the processes and addresses of the members. */
  async status(): Promise<Json> {
    return (await this.#read('status', this.clusterName, '-o')).status;
  }

  /** Waits for the local status. An error ends the wait. */
  async until(what: string, isSo: (status: Status) => unknown): Promise<Status> {
    const look = () => this.status().then((status) => isSo(status) && status);
    const options = { withinMs: 90_000, everyMs: 500, explain: () => this.status() };
    return await eventually(`${what} at ${this.name}`, look, options);
  }

  /** Points the relay at the members, whose addresses change when they are created again. */
  async aimRelay(): Promise<void> {
    const { members = [] } = await this.until('its members have addresses', (status) =>
      status.members?.every(({ local }) => local?.mysqlAddress),
    );
    this.relay.hosts = members.map(({ local }) => local!.mysqlAddress!.split(':')[0]!);
  }

  /** A status that still names a killed process is out of date. */
  async whole() {
    return await this.until('all members are ready', ({ members = [], replicas }) => {
      const ready = members
        .filter(({ state }) => state === 'primary' || state === 'following')
        .filter(({ local }) => isRunning(local?.agentPid) && isRunning(local?.mysqldPid));
      return ready.length === replicas;
    });
  }

  async #read(...args: string[]): Promise<Json> {
    const { out, err } = await runCli([...args, 'json', '--data', this.runtime.data], process.env);
    if (out === '') throw new Error(err);
    return JSON.parse(out);
  }

  /** Returns false if the process is gone. */
  signal({ name, local }: Json, kind: 'agent' | 'mysqld', signal: NodeJS.Signals): boolean {
    const pid = local?.[`${kind}Pid`];
    if (pid === undefined || !isOurs({ pid, kind, member: name }, this.runtime.data)) return false;
    return process.kill(pid, signal);
  }

  ca(cluster = this.clusterName): string {
    return readFileSync(join(this.runtime.data, 'clusters', cluster, 'ca.crt'), 'utf8');
  }

  /** As the application, on the primary and with a verified certificate, unless `options` differ. */
  async connect(options: object = {}, cluster = this.clusterName): Promise<MysqlConnection> {
    const { host, port, user, password } = await this.#read('credentials', cluster, '--format');
    const login = { host, port, user, password, dateStrings: true, ssl: { ca: this.ca(cluster) } };
    return await MysqlConnection.open(
      { ...login, ...options },
      { connectMs: 15_000, statementMs: 90_000 },
    );
  }

  async session<T>(
    work: (it: MysqlConnection) => Promise<T>,
    options = {},
    cluster = this.clusterName,
  ) {
    const connection = await this.connect(options, cluster);
    return await work(connection).finally(() => connection.close());
  }
}

export function addressOf(text: string): { host: string; port: number } {
  const [host, port] = text.split(':');
  return { host: host!, port: Number(port) };
}

export function describe({ status }: Json): string {
  const conditions = (status.conditions ?? []).map((it) => `${it.type}=${it.status} ${it.message}`);
  const members = (status.members ?? []).map((it) => `${it.name} ${it.state}: ${it.why}`);
  return ['', ...conditions, ...members].join('\n  ');
}
