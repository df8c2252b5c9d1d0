/** What a user does at one local site: SQL, commands, and changes of its Kubernetes objects. */
import assert from 'node:assert/strict';
import { MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import type { KubeAccess } from '../../../cli/src/kube/connect.ts';
import { withAccess } from '../../../cli/src/kube/with-access.ts';
import { runCli } from '../../../cli/test/run-cli.ts';
import mysql from '../mysql/mysql2.ts';
import type { Site } from './site.ts';

export const named = (name: string) => ({ namespace: 'default', name });

export async function withKube<T>({ runtime }: Site, work: (access: KubeAccess) => Promise<T>) {
  return await withAccess(
    { env: process.env },
    { data: runtime.data, requestTimeout: 10_000 },
    work,
  );
}

/** A command in this process. @returns what it printed */
export async function command({ runtime }: Site, ...args: string[]): Promise<string> {
  const { code, out, err } = await runCli([...args, '--data', runtime.data], process.env);
  assert.equal(code, 0, `radondb ${args.join(' ')}: ${out}${err}`);
  return `${err}${out}`;
}

export async function setSites(site: Site, sites: object): Promise<void> {
  const patch = { type: 'merge', value: { spec: { sites } } } as const;
  await withKube(site, ({ client, call }) =>
    client.patch(MYSQL_CLUSTERS, named(site.clusterName), patch, call),
  );
}

export async function objectOf(site: Site, resource = MYSQL_CLUSTERS, name = site.clusterName) {
  return await withKube(site, ({ client, call }) => client.get(resource, named(name), call));
}

/** Waits for a condition with this reason. @returns its message */
export async function reports(site: Site, reason: string): Promise<string> {
  const find = ({ conditions = [] }) => conditions.find((it) => it['reason'] === reason);
  return find(await site.until(`it reports ${reason}`, (status) => find(status ?? {})))['message'];
}

export async function firstMember(site: Site) {
  const { local } = (await site.status()).members![0]!;
  return { ...local!, host: local!.mysqlAddress!.split(':')[0]! };
}

/** A session on the mysqld of the first member, as the application or as the agent. */
export async function connect(site: Site, as: 'application' | 'agent' = 'application') {
  const { host, mysqlAddress } = await firstMember(site);
  const secret = named(`${site.clusterName}-${as === 'agent' ? 'internal' : 'credentials'}`);
  const { data } = await withKube(site, ({ client, call }) => client.get(SECRETS, secret, call));
  const connection = await mysql.createConnection({
    host,
    port: Number(mysqlAddress!.split(':')[1]),
    ssl: { rejectUnauthorized: false },
    user: as === 'agent' ? 'radondb_agent' : 'app',
    password: Buffer.from(data[as === 'agent' ? 'agent' : 'password'], 'base64').toString(),
  });
  return connection.on('error', () => {});
}

export async function query(site: Site, sql: string, as?: 'agent') {
  const connection = await connect(site, as);
  const [rows] = await connection.query(sql).finally(() => connection.destroy());
  return rows as Record<string, unknown>[];
}

/** The `radondb_site_*` gauges of the first member, by the rest of their names. */
export async function siteMetrics(site: Site): Promise<Record<string, number>> {
  const { host } = await firstMember(site);
  const text = await (await fetch(`http://${host}:9104/metrics`)).text();
  const series = text.matchAll(/^radondb_site_(\w+)\{.*\} (\S+)$/gm);
  return Object.fromEntries([...series].map(([, name, value]) => [name, Number(value)]));
}
