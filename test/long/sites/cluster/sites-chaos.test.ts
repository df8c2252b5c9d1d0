/**
 * Two sites with a control plane each, under faults and the history checker.
 * SITES_FAULTS, SITES_SWITCHES, and the sizes SITES_EAST and SITES_WEST make the run smaller.
 * SITES_SEED changes the first fault, and SITES_ROUND_TRIP_MS the delay of the link.
 */
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import type { Site } from '../../../support/sites/site.ts';
import {
  assertNothingLost,
  promoteAndRejoin,
  startWorkload,
} from '../../../support/sites/site-workload.ts';
import { TwoSites } from '../../../support/sites/two-sites.ts';
import { eventually } from '../../../support/wait.ts';

const found = await findRealMysqld();
const setting = (name: string, usual: number) => Number(process.env[`SITES_${name}`] ?? usual);
const [FAULTS, SWITCHES] = [setting('FAULTS', 30), setting('SWITCHES', 10)];

describe('two sites under faults', { skip: 'reason' in found && found.reason }, () => {
  let sites: TwoSites;
  before(async () => {
    sites = new TwoSites(true);
    for (const { relay } of [sites.active, sites.standby])
      relay.roundTripMs = setting('ROUND_TRIP_MS', 150);
    await sites.start({ east: setting('EAST', 3), west: setting('WEST', 3) });
  });
  after(() => sites.close());

  /** The processes of the primary or lead, or of another member. */
  async function target(site: Site, isFirst: boolean) {
    const { members = [] } = await site.whole();
    const named = members.find(({ role }) => (role === 'primary') === isFirst);
    return (named ?? members[0]!).local!;
  }

  async function freeze(pid: number) {
    process.kill(pid, 'SIGSTOP');
    await sleep(2_500);
    try {
      process.kill(pid, 'SIGCONT');
    } catch {
      // Its agent has killed it meanwhile.
    }
  }

  async function cutLink() {
    sites.cutLink();
    await sleep(2_500);
    sites.mendLink();
  }

  /** Any earlier, and the command would refuse to begin. */
  async function cutLinkOnceSwitching({ active, standby } = sites) {
    const hasBegun = async () => (await active.cluster()).spec.sites.active === standby.name;
    await eventually('the switch has begun', hasBegun, { withinMs: 90_000, everyMs: 50 });
    await cutLink();
  }

  const kill = (pid: number | undefined) => void process.kill(pid!, 'SIGKILL');
  const faults: Record<string, () => Promise<void>> = {
    "the primary's mysqld is killed": async () =>
      kill((await target(sites.active, true)).mysqldPid),
    "the lead's mysqld is killed": async () => kill((await target(sites.standby, true)).mysqldPid),
    'the link is cut': () => cutLink(),
    "the primary's agent is killed": async () => kill((await target(sites.active, true)).agentPid),
    "the lead's agent is killed": async () => kill((await target(sites.standby, true)).agentPid),
    "the primary's mysqld stops": async () => freeze((await target(sites.active, true)).mysqldPid!),
    "the lead's agent stops": async () => freeze((await target(sites.standby, true)).agentPid),
    'a member of each site is killed': async () => {
      const [one, other] = [await target(sites.active, false), await target(sites.standby, false)];
      for (const { mysqldPid } of [one, other]) kill(mysqldPid);
    },
  };

  it(`loses nothing in ${FAULTS} faults and ${SWITCHES} planned switches`, async (t) => {
    const workload = await startWorkload(sites);
    t.after(() => workload.stop());
    await workload.writes();
    const kinds = Object.entries(faults);
    const say = (text: string) => {
      process.stderr.write(`${Math.round(process.uptime())} s: ${text}\n`);
    };
    let switches = 0;
    for (let done = 0; done < FAULTS;) {
      const [name, fault] = kinds[(done + setting('SEED', 0)) % kinds.length]!;
      done += 1;
      const stallMs = await workload.stallOf(async () => {
        await fault();
        await sleep(1_000);
      });
      say(`fault ${done}: ${name}: ${stallMs} ms without writes`);
      if (done * SWITCHES < (switches + 1) * FAULTS) continue;
      switches += 1;
      await Promise.all([sites.active.whole(), sites.standby.whole()]);
      say(`switch ${switches}: ${await workload.stallOf(() => sites.switch())} ms without writes`);
    }
    await Promise.all([sites.switch(), cutLinkOnceSwitching()]);
    await workload.writes();
    t.diagnostic(`${workload.acknowledged().length} acknowledged writes`);
    await assertNothingLost(sites, workload);
  });

  it('reports the same loss as the checker after a forced promotion', async (t) => {
    t.diagnostic(await promoteAndRejoin(sites));
  });
});
