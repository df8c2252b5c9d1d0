/** A local cluster of MySQL 8.4 under a checked writer, for the tests of upgrades. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { parse } from 'yaml';
import { apiCall } from '../../integration/controller/api-call.ts';
import { serverOfSeries } from '../mysql/mysql-series.ts';
import { type SteadyWriter, steadyWriter } from '../workloads/steady-writer.ts';
import { connectMysql } from './profile.ts';
import { DemoCluster } from './radondb-command.ts';

/** For the `skip` option of a test. */
export const withoutBothSeries =
  (await serverOfSeries('8.4')).skip || (await serverOfSeries('9.7')).skip;

const OURS = '/apis/radondb.com/v1/namespaces/default';

export async function startOnOldSeries(t: TestContext, env: NodeJS.ProcessEnv = {}, spec = {}) {
  const demo = new DemoCluster(env);
  let writer: SteadyWriter;
  t.after(async () => {
    await writer?.stop();
    await demo.close();
  });
  const file = join(demo.folder, 'cluster.yaml');
  const head = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', metadata: { name: 'demo' } };
  await writeFile(
    file,
    JSON.stringify({ ...head, spec: { ...spec, mysql: { ...spec.mysql, version: '8.4' } } }),
  );
  await demo.ok('up', '--detach', '--timeout', '220s', '--file', file);
  const login = await demo.login();
  const { clusters, users } = parse(await readFile(join(demo.data, 'api/kubeconfig'), 'utf8'));
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const plane = { url: server, caPem: atob(ca), token: users[0].user.token };
  const get = (path: string) => apiCall(plane, 'GET', `${OURS}/${path}`);
  writer = await steadyWriter(login);

  async function query(sql: string, address = {}) {
    const { host, port, user, password, database } = { ...login, ...address };
    const connection = await connectMysql({ host, port, user, password, database });
    try {
      return (await connection.query(sql))[0];
    } finally {
      await connection.end();
    }
  }

  let said = '';
  /** Resolves to the first status of the current generation that `holds` accepts. */
  async function until(what: string, holds: (status) => unknown) {
    const look = async () => {
      const { metadata, status } = await get('mysqlclusters/demo');
      const members = status.members.map((it) => `${it.state} ${it.version ?? it.why}`);
      const now = `${status.upgrade?.phase}: ${status.upgrade?.message} [${members.join(', ')}]`;
      if (now !== said) process.stdout.write(`${Math.round(process.uptime())} s ${now}\n`);
      said = now;
      return status.observedGeneration === metadata.generation && holds(status) && status;
    };
    const explain = async () => (await get('mysqlclusters/demo')).status;
    return await demo.eventually(what, look, { withinMs: 240_000, explain });
  }

  return {
    demo,
    writer,
    get,
    api: (method, path: string, body?: object) => apiCall(plane, method, path, body),
    query,
    until,
    patch: (spec: object) => apiCall(plane, 'PATCH', `${OURS}/mysqlclusters/demo`, { spec }),
    /** Until no upgrade is in progress and every member is ready on that series. */
    allRun: (series: string) =>
      until(
        `all members on ${series}`,
        ({ upgrade, readyMembers, members }) =>
          upgrade === undefined &&
          readyMembers === '3/3' &&
          members.every(({ version }) => version?.startsWith(series)),
      ),
    /** Stops the writer, and checks that every member has every acknowledged row. */
    async checkWrites() {
      const { acknowledged, errors } = await writer.stop();
      await demo.whole();
      assert.ok(acknowledged.length > 100, 'too few writes prove nothing');
      for (const { name, local } of (await demo.status()).members) {
        const [host, port] = local.mysqlAddress.split(':');
        const rows = await query('SELECT n FROM steady', { host, port: Number(port) });
        const present = new Set(rows.map(({ n }) => n));
        const lost = acknowledged.filter((n) => !present.has(n));
        assert.deepEqual(lost, [], `lost on ${name}`);
      }
      t.diagnostic(
        `${acknowledged.length} writes, none lost; errors: ${errors.join('; ') || 'none'}`,
      );
    },
  };
}
