/** `npm run test:e2e`: real kubelets, real pods, clients through the Services. */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { shardOf } from '../../scripts/src/testing/shards.ts';
import { openTestRun, type TestRun } from '../../scripts/src/testing/test-run.ts';
import {
  TEST_RUN_OPTIONS,
  TEST_RUN_USAGE,
  testRunOptions,
} from '../../scripts/src/testing/test-run-options.ts';
import { ROOT } from '../../scripts/src/testing/tiers.ts';
import { exitCodeOf } from '../../scripts/src/testing/verdict.ts';
import { textTable } from '../chaos/text-table.ts';
import { seededRandom } from '../checker/random.ts';
import { type NodeCluster, startNodeCluster } from '../nodes/cluster.ts';
import { prepareImages, previousVersion } from '../nodes/images.ts';
import { installOperator, installPrevious, ok } from '../nodes/operator.ts';
import { enterOwnMachine } from '../nodes/own-machine.ts';
import { findKubeRouter, findPrograms } from '../nodes/programs.ts';
import { saveWitness } from '../nodes/witness.ts';
import { DeployedCluster } from './deployed-cluster.ts';
import { type Outcome, runScenario } from './run-scenario.ts';
import { OWN_NAMESPACE, type Scenario } from './scenario.ts';
import { AUTOSCALE_SCENARIOS } from './scenarios/autoscale.ts';
import { BACKUP_SCENARIOS } from './scenarios/backup.ts';
import { BINLOG_SCENARIOS } from './scenarios/binlog.ts';
import { CHANGE_SCENARIOS } from './scenarios/changes.ts';
import { CHART_SCENARIOS } from './scenarios/chart.ts';
import { CONTROL_PLANE_SCENARIOS } from './scenarios/control-plane.ts';
import { DRILL_SCENARIOS } from './scenarios/drill.ts';
import { DRIVER_SCENARIOS } from './scenarios/drivers.ts';
import { HOST_SCENARIOS } from './scenarios/hosts.ts';
import { LIMIT_SCENARIOS } from './scenarios/limits.ts';
import { LOG_SCENARIOS } from './scenarios/logs.ts';
import { LOST_CLIENT_SCENARIOS } from './scenarios/lost-clients.ts';
import { LOST_PROXY_SCENARIOS } from './scenarios/lost-proxy.ts';
import { MAJORITY_SCENARIOS } from './scenarios/majority.ts';
import { MEMORY_SCENARIOS } from './scenarios/memory.ts';
import { MIGRATION_SCENARIOS } from './scenarios/migration.ts';
import { NODE_SCENARIOS } from './scenarios/nodes.ts';
import { OPERATOR_SCENARIOS, UPGRADE_SCENARIOS } from './scenarios/operator.ts';
import { PERSONAL_SCENARIOS } from './scenarios/personal.ts';
import { POLICY_SCENARIOS } from './scenarios/policies.ts';
import { PROCESS_SCENARIOS } from './scenarios/processes.ts';
import { PROXY_SCENARIOS } from './scenarios/proxy.ts';
import { RED_HAT_SCENARIOS } from './scenarios/red-hat.ts';
import { ROLE_SCENARIOS } from './scenarios/roles.ts';
import { SITE_SCENARIOS } from './scenarios/sites.ts';
import { STORAGE_SCENARIOS } from './scenarios/storage.ts';
import { TLS_SCENARIOS } from './scenarios/tls.ts';
import { sequencesOf } from './sequences.ts';

const USAGE = `npm run test:e2e -- [--short] [--logs] [--times N] [--from REVISION] [--network-policies] [--list] ${TEST_RUN_USAGE} [part of a scenario's name …]`;
const SCENARIOS: readonly Scenario[] = [
  // First, so that their own cluster is gone before the shared one starts.
  ...RED_HAT_SCENARIOS,
  ...TLS_SCENARIOS,
  ...LOST_PROXY_SCENARIOS,
  ...PROXY_SCENARIOS,
  ...LOST_CLIENT_SCENARIOS,
  ...MEMORY_SCENARIOS,
  ...LOG_SCENARIOS,
  ...HOST_SCENARIOS,
  ...BINLOG_SCENARIOS,
  // Before the faults, because a voter that has failed repeatedly waits longer for a switch back.
  ...ROLE_SCENARIOS,
  ...DRIVER_SCENARIOS,
  ...PROCESS_SCENARIOS,
  ...NODE_SCENARIOS,
  ...STORAGE_SCENARIOS,
  ...CONTROL_PLANE_SCENARIOS,
  ...PERSONAL_SCENARIOS,
  ...CHANGE_SCENARIOS,
  ...AUTOSCALE_SCENARIOS,
  ...OPERATOR_SCENARIOS,
  ...BACKUP_SCENARIOS,
  ...DRILL_SCENARIOS,
  ...MIGRATION_SCENARIOS,
  ...CHART_SCENARIOS,
  ...SITE_SCENARIOS,
  ...LIMIT_SCENARIOS,
  ...MAJORITY_SCENARIOS,
];
/** In these groups, a scenario leaves the cluster in a state that a later one needs or undoes. */
const INSEPARABLE = [STORAGE_SCENARIOS, SITE_SCENARIOS, UPGRADE_SCENARIOS];
const NODES = 3;
const NAMESPACE = 'shop';
const NAME = 'demo';
const MIN_DEADLINE_MS = 120 * 60_000;
const DEADLINE_PER_SCENARIO_MS = 5 * 60_000;
const READY_WITHIN_S = 180;

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      short: { type: 'boolean' },
      list: { type: 'boolean' },
      logs: { type: 'boolean' },
      from: { type: 'string' },
      help: { type: 'boolean' },
      'network-policies': { type: 'boolean' },
      ...TEST_RUN_OPTIONS,
      times: { type: 'string', default: '1' },
    },
  });
  if (values.help === true) {
    print(USAGE);
    return 0;
  }
  if (!/^[1-9]\d{0,3}$/.test(values.times))
    throw new Error(`--times must be an integer from 1 to 9999, not "${values.times}".`);
  if (values.resume === true && values.times !== '1')
    throw new Error('--resume cannot be combined with --times, because one pass satisfies it.');
  const { from, 'network-policies': hasPolicies = false } = values;
  const all = hasPolicies ? [...POLICY_SCENARIOS, ...SCENARIOS] : SCENARIOS;
  const chosen = (from === undefined ? all : UPGRADE_SCENARIOS).filter(
    ({ name, isShort }) =>
      (values.short !== true || isShort === true) &&
      (positionals.length === 0 || positionals.some((part) => name.includes(part))),
  );
  const given = testRunOptions(values, process.env);
  const variant = [given.variables, hasPolicies && '--network-policies', from && `--from=${from}`];
  const options = { ...given, variables: variant.filter(Boolean).join(' ') };
  const sequences = shardOf(sequencesOf(chosen, INSEPARABLE), options.shard, (it) => it.length);
  const names = sequences.flat().map(({ name }) => name);
  const earlier = await openTestRun(ROOT, options);
  const needed = sequences.filter((it) => it.some(({ name }) => earlier.needs(name)));
  if (values.list === true) {
    for (const { name } of needed.flat()) print(name);
    return 0;
  }
  if (names.length === 0) throw new Error('No scenario matches the arguments. --list shows all.');
  if (needed.length === 0) {
    print(`${earlier.remarks(names, 0)}All ${names.length} scenarios passed earlier.`);
    return 0;
  }
  const programs = {
    ...(await findPrograms(process.env)),
    ...(hasPolicies && { kubeRouter: await findKubeRouter(process.env) }),
  };
  const { images, previous, start } = await enterOwnMachine(async () => {
    for (const scenario of needed.flat()) await scenario.prepare?.();
    return {
      start: earlier.start,
      images: await prepareImages(),
      previous: from === undefined ? null : await previousVersion(from),
    };
  });
  const stop = new AbortController();
  for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const)
    process.once(name, () => stop.abort(new Error(`${name} was received`)));
  const queue = Array.from({ length: Number(values.times) }, () => needed).flat(2);
  const deadlineMs = Math.max(MIN_DEADLINE_MS, queue.length * DEADLINE_PER_SCENARIO_MS);
  const signal = AbortSignal.any([
    stop.signal,
    AbortSignal.timeout(Math.min(deadlineMs, 2 ** 31 - 1)),
  ]);
  const testRun = await openTestRun(ROOT, options, start);
  const { seed } = start;
  process.env['RADONDB_TEST_SEED'] = String(seed);
  print(testRun.heading.trimEnd());
  const began = performance.now();
  const onStep = (what: string): void =>
    print(`${((performance.now() - began) / 1_000).toFixed(1).padStart(7)} s  ${what}`);
  const nodes = await startNodeCluster({ nodes: NODES, programs, signal, onStep });
  const witness = join(testRun.run, 'pods');
  let notRun = queue.length;
  let current: Running | undefined;
  const outcomes: Outcome[] = [];
  try {
    if (previous === null) {
      for (const archive of images) await nodes.importImages(archive);
      await installOperator(nodes);
    } else {
      await installPrevious(nodes, previous);
      for (const archive of images) await nodes.importImages(archive);
    }
    onStep('controller and webhook are Available');
    const clusters = clustersOn(nodes, onStep);
    let members = 3;
    const random = seededRandom(seed);
    for (const scenario of queue) {
      signal.throwIfAborted();
      // A sequence that the budget cut would have to start again.
      if (!testRun.hasTime() && needed.some(([first]) => first === scenario)) break;
      current = { name: scenario.name, began: performance.now() };
      notRun -= 1;
      const mysql = await clusters.next(scenario);
      const outcome = await runScenario(scenario, {
        ...{ nodes, mysql, members, signal },
        random: random.fork(scenario.name),
      });
      members = scenario.members ?? members;
      stop.signal.throwIfAborted();
      await record(testRun, current, outcome);
      current = undefined;
      outcomes.push(outcome);
      onStep(describe(outcome));
      if (outcome.problems.length === 0 && values.logs !== true) continue;
      print(
        [...outcome.timeline, ...outcome.problems].map((line) => `           ${line}`).join('\n'),
      );
      await saveWitness(nodes, join(witness, scenario.name.replaceAll(/\W+/g, '-')));
    }
  } catch (error) {
    const problem = error instanceof Error ? (error.stack ?? error.message) : String(error);
    print(`FAILED: ${problem}`);
    // An interrupted scenario has neither passed nor failed.
    if (current !== undefined && !stop.signal.aborted)
      await record(testRun, current, { ...NOTHING, scenario: current.name, problems: [problem] });
    await saveWitness(nodes, join(witness, 'end'));
    outcomes.push({ ...NOTHING, problems: ['the run did not end well'] });
  } finally {
    await nodes.down();
  }
  onStep('nothing is left');
  process.stdout.write(testRun.remarks(names, notRun));
  return conclude(outcomes, witness, seed, notRun);
}

type Running = { readonly name: string; readonly began: number };

async function record(testRun: TestRun, { name, began }: Running, outcome: Outcome): Promise<void> {
  await testRun.record({
    name,
    outcome: outcome.problems.length === 0 ? 'passed' : 'failed',
    durationMs: performance.now() - began,
    output: `${[describe(outcome), ...outcome.timeline, ...outcome.problems].join('\n')}\n`,
  });
}

const NOTHING: Outcome = {
  ...{
    scenario: 'the run itself',
    anyMs: null,
    primaryMs: null,
    routedMs: null,
    errors: 0,
    acknowledged: 0,
  },
  ...{ lost: null, wholeAfterMs: null, timeline: [], problems: [] },
};

/** The shared cluster starts when it is first needed. Others last until the next scenario. */
function clustersOn(nodes: NodeCluster, onStep: (what: string) => void) {
  let shared: DeployedCluster | undefined;
  let own: DeployedCluster | undefined;
  return {
    async next(scenario: Scenario): Promise<DeployedCluster> {
      const { cluster } = scenario;
      if (own !== undefined) await ok(nodes, ['delete', 'namespace', own.namespace], 180_000);
      own = undefined;
      if (cluster === undefined && shared !== undefined) return shared;
      const made = await create(nodes, cluster === undefined ? NAMESPACE : OWN_NAMESPACE, scenario);
      onStep('a cluster of three members is Ready');
      if (cluster === undefined) shared = made;
      else own = made;
      return made;
    },
  };
}

async function create(
  nodes: NodeCluster,
  namespace: string,
  scenario: Scenario,
): Promise<DeployedCluster> {
  const own = scenario.cluster;
  await ok(nodes, ['create', 'namespace', namespace]);
  const restricted = 'pod-security.kubernetes.io/enforce=restricted';
  await ok(nodes, ['label', 'namespace', namespace, restricted]);
  const mysql = new DeployedCluster(nodes, namespace, NAME);
  if (own?.quota)
    await mysql.kubectl(['create', 'quota', 'limits', `--hard=${own.quota.join(',')}`]);
  const start = async (spec?: object): Promise<void> => {
    await mysql.create({ replicas: 3, mysql: { version: '9.7' }, ...spec });
    const wait = ['wait', `myc/${NAME}`, '--for=condition=Ready', `--timeout=${READY_WITHIN_S}s`];
    await mysql.kubectl(wait, (READY_WITHIN_S + 10) * 1_000);
  };
  await (scenario.create?.(nodes, start) ?? start(own?.spec));
  return mysql;
}

function describe(outcome: Outcome): string {
  const { scenario, anyMs, primaryMs, errors, lost, wholeAfterMs, problems } = outcome;
  const away = anyMs === null ? '' : `: ${ms(anyMs)} without a write (by label ${ms(primaryMs)})`;
  const whole = `${errors} errors, lost ${lost ?? '?'}, whole after ${ms(wholeAfterMs)}`;
  return `${problems.length === 0 ? 'ok  ' : 'FAIL'} ${scenario}${away}, ${whole}`;
}

function conclude(
  outcomes: readonly Outcome[],
  witness: string,
  seed: number,
  notRun: number,
): number {
  const failed = outcomes.filter(({ problems }) => problems.length > 0);
  const rows = outcomes.map((it) => [
    ...[it.scenario, ms(it.anyMs), ms(it.primaryMs), ms(it.routedMs), String(it.errors)],
    ...[String(it.acknowledged), String(it.lost ?? '?'), ms(it.wholeAfterMs)],
  ]);
  const head = [
    '',
    'any-Service',
    'primary-Service',
    'of that after open',
    'errors',
    'acknowledged',
    'lost',
    'whole after',
  ];
  print(`\nThe longest time without an answered write\n${textTable([head, ...rows])}`);
  for (const { scenario, problems } of failed)
    for (const problem of problems) print(`FAILED: ${scenario}: ${problem}`);
  if (failed.length > 0) print(`logs were saved: ${witness}`);
  const rest = notRun > 0 ? `, ${notRun} not run` : '';
  print(`seed: ${seed}\n${outcomes.length - failed.length} passed, ${failed.length} failed${rest}`);
  return exitCodeOf(failed.length, notRun);
}

function ms(value: number | null): string {
  if (value === null) return '-';
  return Number.isFinite(value) ? `${Math.round(value)} ms` : 'never';
}

try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  // A start that failed halfway may have left something that keeps the process alive.
  process.exit(1);
}
