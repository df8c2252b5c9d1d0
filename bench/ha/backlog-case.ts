/** One case of backlog.ts: a new cluster, a large statement, and the loss of the primary. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MESSAGES, parseAgentLog } from '../../test/chaos/agent-log.ts';
import { processesOf } from '../../test/chaos/process-check.ts';
import { saveLogs } from '../../test/chaos/save-logs.ts';
import { DemoCluster } from '../../test/support/cluster/radondb-command.ts';
import { eventually } from '../../test/support/wait.ts';
import type { Login } from '../../test/support/workloads/steady-writer.ts';
import { query, signalAll, waitUntilApplied } from '../load/subjects.ts';
import { LARGE_STATEMENTS, type Sizes } from './large-statements.ts';
import { TimedClient } from './timed-client.ts';

export interface Case extends Sizes {
  readonly statement: string;
  readonly fault: string;
  /** The source tree whose programs run. */
  readonly root: string;
  readonly hogs: number;
  readonly syncMs: number;
  readonly limitMs: number;
  /** Writes are stable after this time without a stall. */
  readonly stableMs: number;
  readonly logs: string;
}

export type Result = Awaited<ReturnType<typeof measure>>;

const FAULT_AFTER_MS = 1_000;
/** After the limit, a frozen primary continues, which may make the check for lost writes possible. */
const CHECK_WITHIN_MS = 60_000;

function at(login: Login, address: string): Login {
  const [host, port] = address.split(':');
  return { ...login, host, port: Number(port) };
}

/** It has a session of its own, because Linux may share the processors by session. */
function startHog(): Disposable {
  const args = ['--pdeathsig', 'KILL', 'sh', '-c', 'while :; do :; done'];
  return spawn('setpriv', args, { detached: true, stdio: 'ignore' });
}

async function prepare(demo: DemoCluster, given: Case) {
  const beganMs = performance.now();
  const { main } = demo;
  demo.main = join(given.root, 'cli/src/main.ts');
  await demo.ok('up', '--detach', '--timeout', '220s');
  demo.main = main;
  await demo.whole();
  const upMs = performance.now() - beganMs;
  const login = await demo.login();
  const { members, primary, endpoints } = await demo.status();
  const servers = members
    .toSorted((a, b) => Number(b.name === primary) - Number(a.name === primary))
    .map(({ local }) => at(login, local.mysqlAddress));
  await query(login, 'CREATE TABLE steady (n INT PRIMARY KEY)');
  const large = await LARGE_STATEMENTS[given.statement](login, given);
  await waitUntilApplied(servers);
  const [{ eventBytes }] = await query(login, 'SELECT @@binlog_row_event_max_size AS eventBytes');
  const setup = { upMs, setupMs: performance.now() - beganMs, eventBytes };
  return { login, readLogin: at(login, endpoints.replicas), large, setup };
}

/** The first start of the member's mysqld after the fault, from the log of its agent. */
async function restartOf(demo: DemoCluster, member: string, faultUnixMs: number) {
  const log = await readFile(
    join(demo.data, 'clusters/demo/members', member, 'logs/agent.log'),
    'utf8',
  );
  const started = parseAgentLog(log, faultUnixMs).find(({ msg }) => MESSAGES.started.test(msg));
  return started && { tookMs: Number(started['tookMs']), upAtMs: started.time - faultUnixMs };
}

/** @returns the number of lost writes, or null if no primary answers */
async function countLost(login: Login, acknowledged: readonly number[], check: string) {
  const read = () => Promise.all([query(login, 'SELECT n FROM steady'), query(login, check)]);
  const answers = await Promise.race([
    eventually('a primary', read, { withinMs: CHECK_WITHIN_MS, everyMs: 500, retry: true }).catch(
      () => null,
    ),
    sleep(CHECK_WITHIN_MS, null),
  ]);
  if (answers === null) return null;
  const [rows, [{ done }]] = answers;
  const stored = new Set(rows.map(({ n }) => n));
  return acknowledged.filter((n) => !stored.has(n)).length + Number(Number(done) !== 1);
}

async function measure(demo: DemoCluster, given: Case, stack: AsyncDisposableStack) {
  const { login, readLogin, large, setup } = await prepare(demo, given);
  const writer = new TimedClient(login, (n) => `INSERT INTO steady VALUES (${n})`);
  const reader = new TimedClient(readLogin, () => 'SELECT MAX(n) FROM steady');
  // A statement that hangs ends only with the cluster, so nothing waits for the clients.
  for (const { steady } of [writer, reader]) stack.defer(() => void steady.close());
  await Promise.all([writer.steady.writes(50), reader.steady.writes(50)]);
  const before = await demo.status();
  const { agentPid, mysqldPid } = before.members.find(({ name }) => name === before.primary).local;
  const loadBefore = loadavg()[0];
  for (let count = 0; count < given.hogs; count += 1) stack.use(startHog());

  const sentMs = performance.now();
  await query(login, large.sql);
  const statementMs = performance.now() - sentMs;
  const [{ epoch }] = await Promise.all([demo.status(), sleep(FAULT_AFTER_MS)]);
  assert.equal(epoch, before.epoch, 'the primary changed before the fault');
  const isCrash = given.fault === 'crash';
  signalAll(isCrash ? [mysqldPid] : [agentPid, mysqldPid], isCrash ? 'SIGKILL' : 'SIGSTOP');
  const [faultMs, faultUnixMs] = [performance.now(), Date.now()];

  const restart = () => restartOf(demo, before.primary, faultUnixMs);
  const isStable = () => writer.since(faultMs).stableForMs >= given.stableMs;
  const isOver = async () => isStable() && (!isCrash || (await restart()) !== undefined);
  const formerPids = () =>
    processesOf(demo.data).flatMap(({ pid, words }) =>
      words.includes(`/${before.primary}/`) ? pid : [],
    );
  while (performance.now() - faultMs < given.limitMs && !(await isOver())) {
    // The local runtime replaces a frozen agent after two minutes, which a frozen node cannot do.
    if (!isCrash) signalAll(formerPids(), 'SIGSTOP');
    await sleep(500);
  }
  const [writes, reads] = [writer.since(faultMs), reader.since(faultMs)];
  const seen = { isStable: isStable(), writes, reads, restart: await restart() };
  const load = [loadBefore, loadavg()[0]];
  const after = await demo.status();
  await writeFile(join(given.logs, 'status.json'), JSON.stringify(after, null, 2));
  await writeFile(join(given.logs, 'explain.txt'), (await demo.inProcess('explain', 'demo')).out);
  const failovers = after.failovers.filter((it) => it.epoch > epoch).toReversed();

  if (!isCrash && !seen.isStable) signalAll(formerPids(), 'SIGCONT');
  const acknowledged = [...writer.steady.acknowledged];
  return {
    ...setup,
    ...seen,
    statementMs,
    faultAfterMs: faultMs - sentMs - statementMs,
    faultAt: new Date(faultUnixMs).toISOString(),
    recordedMs: failovers.findLast((it) => it.unavailableMs !== undefined)?.unavailableMs,
    elections: Math.max(after.epoch, ...failovers.map((it) => it.epoch)) - epoch,
    former: before.primary,
    elected: failovers.map(({ to }) => to ?? 'none'),
    acknowledged: acknowledged.length,
    lost: await countLost(login, acknowledged, large.check),
    load,
  };
}

/** A clean stop would wait for the backlog. */
async function discard(demo: DemoCluster, logs: string): Promise<void> {
  await eventually('the end of the cluster', () => {
    const pids = processesOf(demo.data).map(({ pid }) => pid);
    signalAll(pids, 'SIGKILL');
    return pids.length === 0;
  });
  await saveLogs(demo.data, logs);
  await demo.close();
}

/** Disposing of `stack` ends the cluster, and saves its logs. */
export async function runCase(given: Case, stack: AsyncDisposableStack): Promise<Result> {
  await rm(given.logs, { recursive: true, force: true });
  await mkdir(given.logs, { recursive: true });
  const demo = new DemoCluster({}, { settings: 'production', syncMs: given.syncMs });
  stack.defer(() => discard(demo, given.logs));
  const result = await measure(demo, given, stack);
  await writeFile(
    join(given.logs, 'result.json'),
    JSON.stringify({ ...given, ...result }, null, 2),
  );
  return result;
}
