/** The steps that the tests of migrations into a local cluster share. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EVENTS, MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { connectKube } from '../../../cli/src/kube/connect.ts';
import { DemoCluster } from '../cluster/radondb-command.ts';
import { MIGRATOR, query } from './migration-source.ts';

const WAIT_MS = 120_000;
const FINAL = /RowsDiffer|CopyFailed|ApplyFailed/;
const ROWS = `SELECT COUNT(*) AS n, SUM(CRC32(CONCAT(id, price + 0e0, HEX(name), details))) AS sum
  FROM shop.items`;

export const clusterOf = (name: string, spec: object) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name, namespace: 'default' },
  spec,
});

export function addressOf({ mysqlAddress }: { mysqlAddress: string }) {
  const [host, port] = mysqlAddress.split(':');
  return { host, port: Number(port) };
}

export class MigrationDemo extends DemoCluster {
  #access;
  #starting: Promise<unknown> | null = null;

  /** Returns as soon as the API answers, because a migration is Ready only after its copy. */
  async begin(...clusters: object[]): Promise<void> {
    const file = join(this.folder, 'clusters.yaml');
    await writeFile(file, clusters.map((it) => JSON.stringify(it)).join('\n---\n'));
    this.#starting = this.run('up', '--detach', '--timeout', '1s', '--file', file);
    const context = { env: { RADONDB_DATA: this.data } };
    const connect = async (): Promise<boolean> => {
      this.#access ??= await connectKube(context, { requestTimeout: 30_000 });
      return Boolean(await this.get(MYSQL_CLUSTERS, clusters[0].metadata.name));
    };
    try {
      await this.eventually('the API', () => connect().catch(() => sleep(500, false)), WAIT_MS);
    } catch (cause) {
      const log = await readFile(join(this.data, 'logs/box.log'), 'utf8').catch(String);
      throw new Error(`up printed: ${(await this.#starting).err}\n${log.slice(-3_000)}`, { cause });
    }
  }

  /** Stops and starts the members, the controller and the API. */
  async restart(): Promise<void> {
    await this.ok('down');
    await this.ok('up', '--detach');
    this.#access[Symbol.dispose]();
    this.#access = await connectKube(
      { env: { RADONDB_DATA: this.data } },
      { requestTimeout: 30_000 },
    );
  }

  get(resource, name: string) {
    return this.#access.client.get(resource, { namespace: 'default', name }, this.#access.call);
  }

  apply(resource, object: object) {
    const options = { ...this.#access.call, fieldManager: 'test', force: true };
    return this.#access.client.apply(resource, this.profile.object(object), options);
  }

  patch(spec: object, name = 'demo') {
    const { client, call } = this.#access;
    const patch = { type: 'merge', value: { spec } };
    return client.patch(MYSQL_CLUSTERS, { namespace: 'default', name }, patch, call);
  }

  secret(name: string, texts: Record<string, string>) {
    const data = Object.entries(texts).map(([key, it]) => [
      key,
      Buffer.from(it).toString('base64'),
    ]);
    const metadata = { name, namespace: 'default' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: Object.fromEntries(data) };
    return this.apply(SECRETS, secret);
  }

  async sourceSecret(caFile?: string, password = MIGRATOR.password) {
    const ca = caFile && { 'ca.crt': await readFile(caFile, 'utf8') };
    return await this.secret('source', { username: MIGRATOR.user, password, ...ca });
  }

  /** Waits for a status of the cluster, and returns it. */
  async until(what: string, holds: (status) => unknown, name = 'demo') {
    process.stdout.write(`${Math.round(process.uptime())} s: waiting for ${what}\n`);
    const look = async () => {
      const { metadata, status } = await this.get(MYSQL_CLUSTERS, name);
      return status?.observedGeneration === metadata.generation && holds(status) && status;
    };
    const explain = async () => (await this.get(MYSQL_CLUSTERS, name)).status;
    return await this.eventually(what, look, { withinMs: WAIT_MS, explain });
  }

  blocked(reason: string) {
    return this.until(reason, ({ migration }) => migration?.reason === reason);
  }

  /** Waits for the reason of the condition SourceInUse, or for its absence. */
  sourceInUse(reason: string | undefined, name = 'demo') {
    const holds = ({ conditions }) =>
      conditions.find(({ type }) => type === 'SourceInUse')?.reason === reason;
    return this.until(`SourceInUse: ${reason}`, holds, name);
  }

  /** Waits for the reason of the condition ReadOnly. */
  readOnly(reason: string, name = 'demo') {
    const holds = ({ conditions }) =>
      conditions.some((it) => it.type === 'ReadOnly' && it.reason === reason);
    return this.until(reason, holds, name);
  }

  /** Waits for the primary's two gauges about the source: `writable 0, written 0`. */
  async sourceGauges(expected: string, name = 'demo'): Promise<void> {
    const { primary } = await this.until('a primary', (it) => it.primary, name);
    const { host } = addressOf((await this.members(name)).find((it) => it.name === primary).local);
    await this.eventually(`the gauges ${expected}`, async () => {
      const text = await (await fetch(`http://${host}:9104/metrics`)).text();
      const found = [...text.matchAll(/^radondb_migration_source_(\w+)\{.*\} (\d)$/gm)];
      return found.map(([, gauge, value]) => `${gauge} ${value}`).join(', ') === expected;
    });
  }

  async events() {
    const { client, call } = this.#access;
    return (await client.list(EVENTS, { namespace: 'default' }, call)).items;
  }

  ready(name = 'demo') {
    const isReady = ({ type, status }) => type === 'Ready' && status === 'True';
    const holds = ({ conditions, migration }) => {
      assert.doesNotMatch(migration?.reason ?? '', FINAL, JSON.stringify(migration));
      return conditions?.some(isReady);
    };
    return this.until('Ready', holds, name);
  }

  /** With their processes and addresses, which the API does not have. */
  async members(name = 'demo') {
    return (await this.status(name)).members;
  }

  async binlogEndpoint(name = 'demo') {
    const status = await this.status(name);
    return addressOf({ mysqlAddress: status.endpoints.binlog });
  }

  async kill(member: string, what: 'agentPid' | 'mysqldPid'): Promise<void> {
    process.kill((await this.member(member)).local[what], 'SIGKILL');
  }

  /** Without a database, because a migrated cluster has only those of its source. */
  override async login(name = 'demo') {
    const { database: _, ...login } = await super.login(name);
    return login;
  }

  /** Every member has the source's rows, and every acknowledged one of the writer. */
  async assertMigrated(source: { sql }, acknowledged: readonly number[]): Promise<void> {
    const login = await this.login();
    const expected = await source.sql(ROWS);
    assert.ok(acknowledged.length > 0, 'the writer has written nothing');
    await this.ready();
    for (const { name, local } of await this.members()) {
      const member = { ...login, ...addressOf(local) };
      assert.deepEqual(await query(member, ROWS), expected, name);
      const found = new Set((await query(member, 'SELECT n FROM shop.steady')).map(({ n }) => n));
      assert.deepEqual(
        acknowledged.filter((n) => !found.has(n)),
        [],
        `acknowledged rows are missing on ${name}`,
      );
    }
  }

  /** Requests the cutover. @returns the milliseconds until the first write has succeeded */
  async timeCutOver(migration: object = {}): Promise<number> {
    const login = await this.login();
    const beganMs = performance.now();
    await this.patch({ migration: { cutOver: true, ...migration } });
    const write = () => query(login, 'REPLACE INTO shop.digits VALUES (0)');
    while (!(await write().catch(() => sleep(20, false))))
      if (performance.now() - beganMs > WAIT_MS) await this.until('a write', () => false);
    return Math.round(performance.now() - beganMs);
  }

  override async close(): Promise<void> {
    this.#access?.[Symbol.dispose]();
    await this.#starting;
    await super.close();
  }
}
