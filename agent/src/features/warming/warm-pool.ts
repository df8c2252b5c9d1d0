/** Keeps the tables that the primary has cached in the buffer pool of a promotable replica. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { HotTable } from '@radondb/api/agent-protocol';
import type { Session } from '@radondb/mysql/client';
import { messageOf, tickOrThrow } from '@radondb/runtime';
import { currentPrimaryTerm } from '../../ha/core/cluster-log.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { pauseMsAfter, surveyPauseMs } from './core/warming.ts';
import { WARMING_SESSION } from './survey.ts';
import { Warmer } from './warmer.ts';

const IDLE_MS = 1_000;
const MAX_LAG_MS = 500;
/** The longest delay that a timer accepts. Each statement has its own limit in the server. */
const SESSION_MS = 2 ** 31 - 1;

const WARMTH = {
  name: 'radondb_buffer_pool_warm_ratio',
  help: "Share of the primary's cached table and index pages that this replica has cached.",
  labelNames: ['primary'],
};
const PAGES = {
  name: 'radondb_buffer_pool_warming_pages_total',
  help: 'Pages that mysqld read from disk during the statements that warm its buffer pool.',
};

export const warmPool: BackgroundTask = {
  name: 'warm-pool',
  runsOn: 'replica',
  metrics: [WARMTH, PAGES],
  async run(signal, context) {
    const use = { what: 'warm the buffer pool', deadlineMs: SESSION_MS, keep: false, signal };
    while (!signal.aborted) {
      if (primaryToFollow(context) === null) await tickOrThrow(IDLE_MS, signal);
      else {
        // A rolling restart must not take a replica for warm before it has been measured.
        context.setReport({ warmth: { warmingForMs: 0 } });
        await context.sql.use(use, (session) => warm(session, context, signal));
        context.setReport({});
        context.gauge(WARMTH).reset();
      }
    }
  },
};

/** Null while this member is not to be warmed. */
function primaryToFollow({ config, view }: TaskContext): string | null {
  const { member, election, warmReplicas } = config;
  const state = view.cluster();
  const primary = currentPrimaryTerm(state)?.primary ?? null;
  const isPromotable =
    state.config.voters.includes(member) && !election?.nonPromotable.includes(member);
  return warmReplicas === true && isPromotable && primary !== member ? primary : null;
}

/** Returns after a day at the latest, well before the deadline of its session. */
async function warm(session: Session, context: TaskContext, signal: AbortSignal): Promise<void> {
  const { clock, view, setReport, gauge, counter } = context;
  await session.execute(WARMING_SESSION);
  const warmer = new Warmer(session, context);
  const primary = primaryToFollow(context) ?? '';
  const endsAtMs = clock.monotonicMs() + 86_400_000;
  let hot: readonly HotTable[] | null = null;
  let surveyAtMs = 0;
  let previousMs = 0;
  while (primaryToFollow(context) === primary && clock.monotonicMs() < endsAtMs) {
    const { connections = 0, lagMs = null } = view.observation() ?? {};
    if (connections > 0) await warmer.lookForReaders();
    if (clock.monotonicMs() >= surveyAtMs) {
      // One lost answer must not end a switchover's wait.
      hot = (await askPrimary(primary, context, signal)) ?? hot;
      const tookMs = await warmer.plan(hot ?? []);
      surveyAtMs = clock.monotonicMs() + surveyPauseMs(tookMs, previousMs);
      previousMs = tookMs;
    }
    const warmth = warmer.report();
    setReport(hot === null ? {} : { warmth });
    gauge(WARMTH).reset();
    if (warmth.percent !== undefined) gauge(WARMTH).set({ primary }, warmth.percent / 100);
    if (!warmer.hasWork || (lagMs ?? 0) > MAX_LAG_MS) {
      await tickOrThrow(IDLE_MS, signal);
      continue;
    }
    const beganAtMs = clock.monotonicMs();
    const pages = await warmer.step();
    counter(PAGES).inc(pages);
    await sleep(pauseMsAfter(clock.monotonicMs() - beganAtMs, pages), undefined, { signal });
    // The result is measured before it is reported.
    if (!warmer.hasWork) surveyAtMs = 0;
  }
}

/** Null if the primary does not answer. */
async function askPrimary(
  primary: string,
  { peers, log }: TaskContext,
  signal: AbortSignal,
): Promise<readonly HotTable[] | null> {
  try {
    return (await peers.hotTables(primary, { signal })).tables;
  } catch (error) {
    signal.throwIfAborted();
    log.debug({ primary, error: messageOf(error) }, 'cannot list the cached tables of the primary');
    return null;
  }
}
