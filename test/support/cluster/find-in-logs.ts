/** Plants a slow query, a lock holder and a failed login, and finds them as the guide describes. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { waiting } from '../wait.ts';
import { connectMysql } from './profile.ts';

const FOUND_WITHIN_MS = 60_000;

export interface Investigated {
  /** Runs a command on the cluster and returns its standard output. */
  radondb(command: string, ...args: string[]): Promise<string>;
  kubectl(...args: string[]): Promise<string>;
  readonly login: { host: string; port: number; user: string; password: string };
  say(what: string): void;
}

/** Changes the spec of `demo` and waits until every member has it. */
export async function applySpec({ kubectl }: Pick<Investigated, 'kubectl'>, spec: object) {
  await kubectl('patch', 'myc', 'demo', '--type=merge', '-p', JSON.stringify({ spec }));
  await until('the spec is applied', async () => {
    const { metadata, status } = JSON.parse(await kubectl('get', 'myc', 'demo', '-o', 'json'));
    const applied = status.conditions.find(({ type }) => type === 'ConfigApplied');
    return applied.status === 'True' && applied.observedGeneration === metadata.generation;
  });
  // An agent switches the general log within a quarter of a second.
  await sleep(750);
}

export async function findPlantedProblems(cluster: Investigated): Promise<void> {
  const { radondb, login, say } = cluster;
  const logs = { slow: { enabled: true, threshold: '500ms' }, audit: { enabled: true } };
  await applySpec(cluster, { logs });
  say('the slow and audit logs are on');
  const holder = await connectMysql(login);
  const waiter = await connectMysql(login);
  try {
    await holder.query('CREATE DATABASE IF NOT EXISTS planted');
    for (const session of [holder, waiter]) await session.query('USE planted');
    await holder.query('CREATE TABLE IF NOT EXISTS stock (id INT PRIMARY KEY, n INT)');
    await holder.query('REPLACE INTO stock VALUES (1, 0)');
    await radondb('mysql', '--', 'planted', '-e', 'SELECT SLEEP(0.6)\nAS slowmarker');
    await assert.rejects(connectMysql({ ...login, user: 'intruder', password: 'hunter2' }), {
      code: /^ER_(ACCESS_DENIED_ERROR|PLUGIN_IS_NOT_LOADED)$/,
    });
    await holder.query('BEGIN');
    await holder.query('UPDATE stock SET n = n + 1 WHERE id = 1');
    await waiter.query('SET innodb_lock_wait_timeout = 600');
    const waiting = waiter.query('UPDATE stock SET n = 0 WHERE id = 1');
    waiting.catch(() => {});
    const { lockWaits, digests } = JSON.parse(await radondb('top', '-o', 'json', '--limit', '99'));
    const wait = lockWaits.find(({ object }) => object === 'planted.stock');
    assert.equal(wait?.holder.statement, 'UPDATE stock SET n = n + 1 WHERE id = 1');
    assert.ok(digests.some(({ statement }) => statement.includes('slowmarker')));
    const screen = await radondb('top', '--once');
    assert.match(
      screen,
      /Lock holders\n(?:.+\n)+.* idle in transaction +UPDATE stock SET n = n \+ 1/,
    );
    say(`top shows the lock holder\n${screen}`);
    await holder.query('ROLLBACK');
    await waiting;
  } finally {
    for (const session of [holder, waiter]) session.destroy();
  }
  for (const [type, pattern] of [
    ['slow', /slow query .*schema=planted statement="SELECT SLEEP\(0\.6\)\\nAS slowmarker"/],
    ['audit', /warn +login failed .*user=intruder/],
    ['audit', /DDL statement .*CREATE TABLE IF NOT EXISTS stock/],
  ] as const) {
    const isFound = async () =>
      pattern.test(await radondb('logs', '--type', type, '--since', '5m'));
    await until(String(pattern), isFound);
  }
  const errors = await radondb('logs', '--type', 'error');
  assert.match(errors, /ready for connections/);
  assert.doesNotMatch(errors, /MY-013180|MY-010736/, 'a plugin is loaded twice');
  const all = await radondb('logs', '--since', '1h', '-o', 'json');
  const records = all
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const origins = new Set(records.map(({ cluster, type }) => `${cluster} ${type}`));
  assert.deepEqual([...origins].sort(), ['demo agent', 'demo audit', 'demo error', 'demo slow']);
  assert.ok(!all.includes('hunter2') && !all.includes(login.password));
  say('logs shows the slow query and the failed login');
}

export const until = waiting({ withinMs: FOUND_WITHIN_MS, everyMs: 300 });
