/** Notices what the product does to a cluster by itself, from the outside. */
import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf } from '../../../../support/migration/migration-demo.ts';
import { memberTarget, startMonitoring } from '../../../../support/monitoring/stack.ts';
import type { Day } from './day.ts';

const COUNTERS = `failovers mysqld_kills mysqld_restarts primary_pauses repair_requests
  sessions_closed`.split(/\s+/);
/** Two scrapes. */
const SCRAPED_MS = 4_500;

export async function startWitness(day: Day) {
  const { demo } = day;
  const { members } = await demo.status();
  const stack = await startMonitoring(
    demo.folder,
    members.map((it) => memberTarget('demo', it)),
  );
  const query = async (text) => (await stack.api('query', { query: text })).result;
  const places = [
    ['the write endpoint', {}],
    ['the read endpoint', day.reads],
    ...members.map(({ name, local }) => [name, addressOf(local)]),
  ];
  /** Idle sessions, as in the pool of an application. */
  const bystanders = new Map();

  async function facts(): Promise<string[]> {
    await sleep(SCRAPED_MS);
    const status = await demo.status();
    const counters = await query(`{__name__=~"radondb_(${COUNTERS.join('|')})_total"} > 0`);
    const found = [
      `epoch ${status.epoch}`,
      ...status.members.map(({ name, local }) => `${name} is ${local.agentPid}/${local.mysqldPid}`),
      ...counters.map(
        ({ metric: it, value }) => `${it.pod} ${it.__name__} ${it.reason ?? ''} ${value[1]}`,
      ),
    ];
    for (const [name, where] of places) {
      const isOpen = await bystanders
        .get(name)
        ?.query('DO 1')
        .catch(() => false);
      if (!isOpen) bystanders.set(name, await day.connect(where));
      found.push(`session ${bystanders.get(name).threadId} at ${name}`);
    }
    return found;
  }

  await demo.eventually('Prometheus scrapes all members', async () => {
    const scraped = await query('radondb_primary_pauses_total');
    return scraped.length === members.length;
  });
  let known = await facts();
  let sinceMs = Date.now();
  return {
    /** What has happened since the previous call. `alerts` includes pending ones and warnings. */
    async news() {
      const before = known;
      known = await facts();
      const range = `[${Date.now() - sinceMs}ms]`;
      sinceMs = Date.now();
      const alerts = (await query(`max_over_time(ALERTS${range})`)).map(({ metric }) => metric);
      const critical = alerts.filter(
        (it) => it.severity === 'critical' && it.alertstate === 'firing',
      );
      return {
        harm: [
          ...known.filter((it) => !before.includes(it)),
          ...critical.map((it) => it.alertname),
        ],
        alerts: [...new Set(alerts.map((it) => `${it.alertname} ${it.alertstate}`))],
      };
    },
    async close() {
      for (const session of bystanders.values()) session.destroy();
      await stack.close();
    },
  };
}

/** Collects the findings about clients that `status` shows until `stop` is called. */
export function watchFindings({ demo }: Day) {
  const stopped = new AbortController();
  const found = new Set<string>();
  const watching = (async () => {
    do {
      const { out } = await demo.inProcess('status', 'demo');
      for (const line of out.match(/^ {2}- .*$/gm) ?? []) found.add(line);
    } while (await sleep(5_000, true, { signal: stopped.signal }).catch(() => false));
  })();
  return {
    async stop(): Promise<string[]> {
      stopped.abort();
      await watching;
      return [...found];
    },
  };
}
