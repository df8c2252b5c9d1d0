/** A local cluster whose members read from disk at a limited rate, and restart with cold pools. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connectRuntime, dataFolderLayout } from '@radondb/local-runtime';
import { Interposer } from '../../chaos/interposer.ts';
import { processesOf } from '../../chaos/process-check.ts';
import { findControlPlane } from '../kube/find.ts';
import { kubectl } from '../kube/kubectl.ts';
import { connectMysql } from './profile.ts';
import { DemoCluster } from './radondb-command.ts';

const CONFIG = {
  innodb_flush_method: 'O_DIRECT',
  // Asynchronous reads would bypass the interposer.
  innodb_use_native_aio: 'OFF',
  innodb_buffer_pool_load_at_startup: 'OFF',
};

/** @param cleanUps gets what has to be ended afterwards, in reverse order */
export async function startSlowReadCluster(cleanUps: (() => Promise<unknown>)[]) {
  const folder = await mkdtemp(join(tmpdir(), 'radondb-slow-read-'));
  cleanUps.push(() => rm(folder, { recursive: true, force: true }));
  const interposer = await Interposer.build(folder);
  const demo = new DemoCluster(interposer.env);
  cleanUps.push(() => demo.close());
  const file = join(folder, 'cluster.json');
  const identity = { apiVersion: 'radondb.com/v1', kind: 'MysqlCluster' };
  // A busy machine must not move the primary.
  const spec = { replicas: 3, mysql: { config: CONFIG }, ha: { failover: { delay: '20s' } } };
  await writeFile(file, JSON.stringify({ ...identity, metadata: { name: 'demo' }, spec }));
  await demo.ok('up', '-f', file, '--detach', '--timeout', '240s');
  const login = await demo.login();
  const runtime = await connectRuntime(dataFolderLayout(demo.data));
  const status = async () => (await runtime.clusters())[0].status;
  const member = async (name) => (await status()).members.find((it) => it.name === name);
  const hosts = new Map(
    (await status()).members.map(({ name, local }) => [name, local.mysqlAddress.split(':')[0]]),
  );
  const limit = (pid, slowMs) => interposer.tell(pid, { disk: 'readsSlowly', slowMs, clockMs: 0 });

  /** Undefined for a metric that the member does not have. */
  const metric = async (name, metricName) => {
    const text = await (await fetch(`http://${hosts.get(name)}:9104/metrics`)).text();
    const value = new RegExp(`^${metricName}(?:\\{.*\\})? (\\S+)$`, 'm').exec(text)?.[1];
    return value === undefined ? undefined : Number(value);
  };
  /** Recovery of a table that has just grown reads many thousands of pages, one at a time. */
  const awaitCheckpoint = async (name) => {
    const connection = await connectMysql({ ...login, port: (await member(name)).local.mysqlPort });
    const lsn = async (kind) => {
      const [[row]] = await connection.query(
        `SHOW GLOBAL STATUS LIKE 'Innodb_redo_log_${kind}_lsn'`,
      );
      return Number(row.Value);
    };
    try {
      const current = await lsn('current');
      await demo.eventually(
        'a checkpoint',
        async () => (await lsn('checkpoint')) >= current,
        180_000,
      );
    } finally {
      connection.destroy();
    }
  };
  return {
    ...{ demo, runtime, login, status, member, metric },
    // A new primary can pause mysqld while it takes over raft, and then has no metrics of mysqld.
    pagesRead: (name) =>
      demo.eventually('pages read', () => metric(name, 'mysql_global_status_innodb_pages_read')),
    async query(sql) {
      const connection = await connectMysql({ ...login, multipleStatements: true });
      try {
        return (await connection.query(sql))[0];
      } finally {
        connection.destroy();
      }
    },
    limitReads: async (name, slowMs) => limit((await member(name)).local.mysqldPid, slowMs),
    /** Kills a replica's mysqld. The next one reads one page every `slowMs`. */
    async restartCold(name, slowMs) {
      await awaitCheckpoint(name);
      const before = (await member(name)).local.mysqldPid;
      const known = new Set(processesOf(demo.data).map(({ pid }) => pid));
      process.kill(before, 'SIGKILL');
      const isBack = async () => {
        // Each exec resets the limit, and a short-lived process is gone before it is told.
        for (const { pid } of processesOf(demo.data))
          if (!known.has(pid)) await limit(pid, slowMs).catch(() => {});
        const isUp = (await metric(name, 'mysql_up')) === 1;
        const { local, state } = await member(name);
        return isUp && state === 'following' && (local.mysqldPid ?? before) !== before;
      };
      await demo.eventually(`${name} is back`, isBack, 180_000);
      await limit((await member(name)).local.mysqldPid, slowMs);
    },
    async setWarming(warmReplicas) {
      const target = {
        kubectlFile: (await findControlPlane()).kubectl.file,
        adminKubeconfigPath: join(demo.data, 'kubeconfig'),
        directory: demo.folder,
      };
      const patch = JSON.stringify({ spec: { ha: { warmReplicas } } });
      const args = ['patch', 'myc', 'demo', '--type=merge', '-p', patch];
      const { code, stderr } = await kubectl(target, args, { stdin: '', timeoutMs: 60_000 });
      assert.equal(code, 0, stderr);
    },
  };
}

/** About 66 rows fit into a page. */
export function createFilled(table: string, rows: number): string {
  return `CREATE TABLE ${table} (id INT PRIMARY KEY, pad CHAR(200) CHARSET latin1);
    SET cte_max_recursion_depth = ${rows};
    INSERT INTO ${table} WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${rows})
      SELECT i, 'x' FROM s;
    ANALYZE TABLE ${table}`;
}
