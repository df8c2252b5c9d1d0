/** Plays one scenario from a whole cluster to a whole cluster under a workload of its own, and judges every acknowledged write of it. */
import { longestMs, outages } from '@radondb/mysql/checker';
import { Prober } from '../chaos/prober.ts';
import { nowMs } from '../chaos/wait.ts';
import { keyOf, Workload } from '../chaos/workload.ts';
import type { Random } from '../checker/random.ts';
import { judge, violations } from '../checker/verdict.ts';
import type { NodeCluster } from '../nodes/cluster.ts';
import type { DeployedCluster, MemberPod } from './deployed-cluster.ts';
import type { Scenario, Stage } from './scenario.ts';
import { ServiceDatabase } from './service-database.ts';
import { answeredSince, untilWhole } from './wholeness.ts';

const CLIENTS = 4;
const OPERATIONS_A_SECOND = 100;
const SHAPE = { counters: CLIENTS, accounts: 8, registers: 3, initialBalance: 1_000 };
const WHOLE_WITHIN_MS = 120_000;
const STATUS_WITHIN_S = 60;
const PROBER_DEADLINES = { connectMs: 500, statementMs: 750 };

export interface Outcome {
  readonly scenario: string;
  /** The longest time without an answered write, through the members' proxies. Infinity: none came back. Null: it is not measured. */
  readonly anyMs: number | null;
  /** The same through the Service that follows the primary's label. */
  readonly primaryMs: number | null;
  /** From the moment the new primary was open to the first write through its label's Service. Null: there was no other primary. */
  readonly routedMs: number | null;
  /** Attempts that did not end well, connections that were refused among them. */
  readonly errors: number;
  readonly acknowledged: number;
  /** Acknowledged writes that are not there. Null: the end could not be read. */
  readonly lost: number | null;
  /** From the end of the last fault on. Milliseconds; null: never. */
  readonly wholeAfterMs: number | null;
  readonly timeline: readonly string[];
  /** One sentence each; none: it has passed. */
  readonly problems: readonly string[];
}

export interface Play {
  readonly nodes: NodeCluster;
  readonly mysql: DeployedCluster;
  /** How many members there are now. */
  readonly members: number;
  readonly random: Random;
  readonly signal: AbortSignal;
}

export async function runScenario(scenario: Scenario, play: Play): Promise<Outcome> {
  const { mysql, signal } = play;
  const timeline: string[] = [];
  let beganAtMs = nowMs();
  const say = (what: string): void => {
    timeline.push(`${String(Math.round(nowMs() - beganAtMs)).padStart(7)} ms  ${what}`);
  };
  const nobody = new Set<string>();
  const before = { members: play.members, gone: nobody, withinMs: WHOLE_WITHIN_MS, signal };
  await untilWhole(mysql, before);
  const clients = await openClients(play, scenario.cluster !== undefined);
  const { database, workload, labelled } = clients;
  const end = new AbortController();
  workload.start();
  const probing = labelled.run(keyOf, end.signal);
  const problems: string[] = [];
  let struckAtMs = beganAtMs;
  let wholeAfterMs: number | null = null;
  let tallyBefore = workload.tally();
  try {
    for (const prober of [workload.prober, labelled]) await answeredSince(prober, nowMs(), signal);
    const { stage, gone } = await setTheStage(play, clients, say);
    tallyBefore = workload.tally();
    beganAtMs = nowMs();
    say(`the primary is ${stage.primary.name} on ${stage.primary.node}`);
    await scenario.act(stage);
    struckAtMs = nowMs();
    await stage.writesGoOn();
    say('writes are answered');
    const members = scenario.members ?? play.members;
    const withinMs = scenario.wholeWithinMs ?? WHOLE_WITHIN_MS;
    await untilWhole(mysql, { members, gone, withinMs, signal });
    await database.untilOnline(await mysql.pods());
    wholeAfterMs = nowMs() - struckAtMs;
    say('all members work');
    await answeredSince(labelled, nowMs(), signal);
  } catch (error) {
    signal.throwIfAborted();
    problems.push(error instanceof Error ? error.message : String(error));
    say(`FAILED: ${problems[0]}`);
  } finally {
    end.abort();
    await Promise.all([workload.stop(), probing]);
  }
  const gapOf = (prober: Prober): number | null => {
    if (scenario.isOutage === true) return null;
    if (!prober.hasAnswered(struckAtMs)) return Number.POSITIVE_INFINITY;
    return longestMs(outages(prober.okAtMs, beganAtMs, nowMs()));
  };
  const verdict = await judgeEnd(workload, database, mysql);
  return {
    scenario: scenario.name,
    ...{ anyMs: gapOf(workload.prober), primaryMs: gapOf(labelled), timeline },
    routedMs: await routedAfter(mysql, labelled, beganAtMs),
    errors: errorsOf(workload.tally()) - errorsOf(tallyBefore),
    acknowledged: workload.history.operations().filter(({ outcome }) => outcome === 'ok').length,
    lost: verdict.lost,
    wholeAfterMs,
    problems: [...problems, ...verdict.problems, ...(await whyNotReady(mysql))],
  };
}

/** By the clock of the member that opened, which is this machine's. */
async function routedAfter(
  mysql: DeployedCluster,
  labelled: Prober,
  beganAtMs: number,
): Promise<number | null> {
  const path = 'jsonpath={.status.lastFailover.at}';
  const at = await mysql.kubectl(['get', 'myc', mysql.name, '-o', path]).catch(() => '');
  const openedAtMs = Date.parse(at) - performance.timeOrigin;
  if (!(openedAtMs > beganAtMs)) return null;
  const first = labelled.okAtMs.find((okAtMs) => okAtMs > openedAtMs);
  return first === undefined ? Number.POSITIVE_INFINITY : first - openedAtMs;
}

function errorsOf(tally: ReturnType<Workload['tally']>): number {
  return tally.failed + tally.unknown + tally.refused;
}

/** Most go through the members' proxies, one through the Service of the primary's label. */
async function openClients({ mysql, random }: Play, usesTls: boolean) {
  const account = await mysql.credentials();
  const places = await mysql.services();
  const trust = { ca: usesTls ? await mysql.caBundle() : '' };
  const ipOf = async (member: string): Promise<string> =>
    (await mysql.pods()).find(({ name }) => name === member)?.ip ?? '';
  const through = (service: keyof typeof places) => {
    const { user, password } = account;
    const where = {
      get host() {
        return places[service];
      },
      get ssl() {
        return usesTls ? { ...trust } : undefined;
      },
      ...{ port: 3306, user, password },
    };
    return new ServiceDatabase(where, ipOf);
  };
  const database = through('any');
  await database.prepare(SHAPE);
  const size = { clients: CLIENTS, xaClients: 0, rate: OPERATIONS_A_SECOND, shape: SHAPE };
  const workload = new Workload({ database, random, ...size });
  const labelled = new Prober({
    history: workload.history,
    database: through('primary'),
    process: CLIENTS + 2,
    deadlines: PROBER_DEADLINES,
  });
  return { database, workload, labelled, places, trust };
}

async function setTheStage(
  { nodes, mysql, signal, members }: Play,
  { workload: { prober }, database, places, trust }: Awaited<ReturnType<typeof openClients>>,
  say: (what: string) => void,
): Promise<{ readonly stage: Stage; readonly gone: ReadonlySet<string> }> {
  const gone = new Set<string>();
  const pods = await mysql.pods();
  const name = memberOf(prober);
  const primary = pods.find((pod) => pod.name === name);
  if (primary === undefined) throw new Error(`the server that answers, ${name}, is no pod`);
  const replica = pods.find((pod) => pod !== primary) ?? primary;
  const stage: Stage = {
    ...{ nodes, mysql, signal, pods, primary, replica, say },
    nodeOf: ({ node }: MemberPod) => {
      const found = nodes.nodes.find(({ place }) => place.name === node);
      if (found === undefined) throw new Error(`there is no ${node}`);
      return found;
    },
    mustGo: (id) => void gone.add(id),
    findServices: async () => void Object.assign(places, await mysql.services()),
    loadCaBundle: async () => void Object.assign(trust, { ca: await mysql.caBundle() }),
    writesGoOn: async () => await answeredSince(prober, nowMs(), signal),
    whole: async (count = members) => {
      await untilWhole(mysql, { members: count, gone, withinMs: WHOLE_WITHIN_MS, signal });
      await database.untilOnline(await mysql.pods());
    },
  };
  return { stage, gone };
}

/** Of `demo-1.demo-members.shop.svc:3306`, as the server that answered last says of itself. */
function memberOf({ server }: Prober): string | null {
  return server?.address.split('.')[0] ?? null;
}

async function judgeEnd(
  workload: Workload,
  database: ServiceDatabase,
  mysql: DeployedCluster,
): Promise<Pick<Outcome, 'lost' | 'problems'>> {
  try {
    const members = (await mysql.pods()).map(({ name }) => ({
      ...{ name, state: '', agentPid: null, mysqldPid: null, mysqlPort: null },
      ...{ mysqlAddress: null, errant: null },
    }));
    const primary = memberOf(workload.prober);
    const final = await database.finalState({ primary, epoch: 0, members });
    const verdict = judge(workload.history.operations(), final, SHAPE.initialBalance);
    const { set, counters, lists, registers, bank } = verdict;
    const parts = [set, counters, lists, registers, bank.transfers];
    const lost = parts.flatMap((part): readonly unknown[] => part.lost).length;
    return { lost, problems: violations(verdict) };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return { lost: null, problems: [`the end could not be read: ${why}`] };
  }
}

/** The controller's word, which comes later than the members'. */
async function whyNotReady(mysql: DeployedCluster): Promise<readonly string[]> {
  const ready = ['wait', `myc/${mysql.name}`, '--for=condition=Ready'];
  return await mysql
    .kubectl([...ready, `--timeout=${STATUS_WITHIN_S}s`], (STATUS_WITHIN_S + 10) * 1_000)
    .then(
      () => [],
      (error: Error) => [error.message],
    );
}
