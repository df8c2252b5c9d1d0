/** The workload and the history checker of the chaos tests, on two sites. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { containsGtids, equalGtids, parseGtidSet, subtractGtids } from '@radondb/api';
import { MysqlDatabase } from '../../chaos/mysql-database.ts';
import type { ChaosDatabase, SessionDeadlines } from '../../chaos/ports.ts';
import { Workload } from '../../chaos/workload.ts';
import { seededRandom } from '../../checker/random.ts';
import { judge, violations } from '../../checker/verdict.ts';
import type { Site } from './site.ts';
import type { TwoSites } from './two-sites.ts';

const SHAPE = { counters: 4, accounts: 8, registers: 4, initialBalance: 1_000 };

/** Clients that write to whichever site lets them in. */
export async function startWorkload(sites: TwoSites) {
  const databases = new Map<Site, MysqlDatabase>();
  for (const site of [sites.active, sites.standby])
    databases.set(site, new MysqlDatabase(await site.runtime.login(site.clusterName)));
  await databases.get(sites.active)!.prepare(SHAPE);
  const connect = (deadlines: SessionDeadlines) =>
    firstOf([...databases.values()].map((it) => it.connect(deadlines)));
  const workload = new Workload({
    database: { connect } as ChaosDatabase,
    random: seededRandom(1),
    clients: 2,
    xaClients: 0,
    rate: 40,
    shape: SHAPE,
  });
  workload.start();
  const acknowledged = () =>
    workload.history.operations().filter(({ outcome, gtid }) => outcome === 'ok' && gtid);
  return {
    acknowledged,
    stop: () => workload.stop(),
    /** Resolves when a write that begins now has been acknowledged. */
    async writes(): Promise<void> {
      const enough = acknowledged().length + 10;
      await sites.active.runtime.eventually('writes', async () => acknowledged().length >= enough);
    },
    /** The longest time between two acknowledged writes while `work` ran. */
    async stallOf(work: () => Promise<void>): Promise<number> {
      const from = Math.max(...acknowledged().map((it) => it.completedAtNs!));
      await work();
      await this.writes();
      const ends = acknowledged().flatMap(({ completedAtNs: at }) => (at! >= from ? [at!] : []));
      ends.sort((a, b) => a - b);
      return Math.round(Math.max(...ends.slice(1).map((end, i) => end - ends[i]!)) / 1e6);
    },
    /** Judges the history by the active site's data, and compares these members with them. */
    async verdict(compared: readonly Site[]) {
      const statuses = await Promise.all(compared.map((site) => site.whole()));
      const members = statuses
        .flatMap((status) => status.members ?? [])
        .map(({ name, state, local }) => ({ name, state, errant: null, ...local! }));
      const view = { primary: (await sites.active.status()).primary!, epoch: 0, members };
      const final = await databases.get(sites.active)!.finalState(view as never);
      return judge(workload.history.operations(), final, SHAPE.initialBalance);
    },
  };
}

/** The first session that opens. Both would mean that both sites accept clients. */
async function firstOf<T extends { close(): void }>(attempts: readonly Promise<T>[]): Promise<T> {
  const first = await Promise.any(attempts).catch((error: AggregateError) => {
    throw error.errors[0];
  });
  for (const attempt of attempts)
    void attempt.then((session) => session === first || session.close()).catch(() => {});
  return first;
}

export async function assertNothingLost(
  sites: TwoSites,
  workload: Awaited<ReturnType<typeof startWorkload>>,
): Promise<void> {
  await workload.stop();
  await sites.converged();
  assert.deepEqual(violations(await workload.verdict([sites.active, sites.standby])), []);
}

/**
 * Cuts the link under load, promotes the standby, and lets the former active site return.
 * @returns figures for the test's output
 */
export async function promoteAndRejoin(sites: TwoSites): Promise<string> {
  const { active: former, standby: promoted } = sites;
  const workload = await startWorkload(sites);
  try {
    await workload.writes();
    await sleep(1_500);
    sites.cutLink();
    await sleep(2_000);
  } finally {
    await workload.stop();
  }
  const askedAtMs = Date.now();
  await sites.promote();
  const commandMs = Date.now() - askedAtMs;
  const first = await promoted.until('the loss is reported', (it) => it.sites?.loss);
  assert.equal(first.sites?.loss?.exact, false);

  sites.mendLink();
  const old = await former.until('its binlogs are saved', (it) => it.sites?.diverged?.evidence);
  assert.equal(old.sites?.role, 'Standby');
  const now = await promoted.until('the loss is exact', (it) => it.sites?.loss?.exact);
  const loss = parseGtidSet(now.sites!.loss!.gtids);
  const executed = ({ members = [] }: typeof now) =>
    parseGtidSet(members.map((it) => it.gtidExecuted ?? '').join(','));
  // The members' GTID sets in the status are refreshed less often than the loss.
  await promoted.runtime.eventually(`the sites differ by ${String(loss)}`, async () => {
    const [left, kept] = [executed(await former.status()), executed(await promoted.status())];
    return equalGtids(loss, subtractGtids(left, kept));
  });
  assert.ok(containsGtids(loss, parseGtidSet(first.sites!.loss!.gtids)));

  const { lost } = (await workload.verdict([promoted])).set;
  const reported = workload
    .acknowledged()
    .flatMap(({ op, gtid }) =>
      op.kind === 'insert' && containsGtids(loss, parseGtidSet(gtid!)) ? [op.key] : [],
    );
  assert.ok(lost.length > 0, 'the cut link must have cost writes');
  assert.deepEqual(new Set(reported), new Set(lost));

  await former.waitFor('it has diverged', (it) => it.status.sites.diverged);
  await former.runtime.ok(
    'site',
    'discard',
    former.name,
    '--accept-data-loss',
    '--timeout',
    '120s',
  );
  await sites.converged();
  const { unavailableMs } = first.lastFailover ?? {};
  return `site promote took ${commandMs} ms, of which the election took ${unavailableMs} ms; ${lost.length} inserts were lost and reported`;
}
