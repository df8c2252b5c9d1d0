/** Switches, promotions and faults of a pair of sites. */
import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf, Refusal, until } from '../../support/sites/site.ts';
import { isIn } from '../ledger.ts';
import { idsOf } from '../load.ts';
import type { Action, Situation, Turn } from '../plan.ts';
import { memberOf, whileCut } from './faults.ts';
import { loseVolume } from './losses.ts';
import { WAIT } from './operations.ts';

const hasSites = ({ setting }: Situation) => setting.kind === 'sites';
const canCut = (it: Situation) => hasSites(it) && it.hasNetwork;

async function whileLinkIsCut<T>(turn: Turn, work: () => Promise<T>): Promise<T> {
  const ways = [];
  for (const site of turn.stage.sites)
    ways.push(['0.0.0.0/0', addressOf((await site.cluster()).spec.sites.peer.address).host]);
  return await whileCut(turn, ways, work);
}

function moveClients({ stage }: Turn): void {
  stage.sites.reverse();
  stage.consumer?.reconnect();
  stage.timelineSinceMs = Date.now();
}

export const SITES: readonly Action[] = [
  {
    name: 'site-switch',
    claims: ['timeline', 'writes', 'credentials'],
    isDue: (it) => hasSites(it) && it.round % 8 === 3,
    isPossible: hasSites,
    async run(turn) {
      const { active, standby } = turn.stage;
      const to = ['--to', standby.name, '--peer-data', standby.runtime.data, '--yes', ...WAIT];
      const isRequested = async (site) => (await site.cluster()).spec.sites.active === standby.name;
      // The command says to run it again if it has changed only one site.
      await until('both sites have the request', async () => {
        await active.command('site', 'switch', 'demo', ...to).catch(async (error) => {
          const isStarted = (await isRequested(active)) || (await isRequested(standby));
          if (!isStarted || !(error instanceof Refusal)) throw error;
        });
        return (await isRequested(active)) && (await isRequested(standby));
      });
      await standby.waitFor('it is active', ({ status }) => status.sites.role === 'Active');
      moveClients(turn);
      return `to ${standby.name}`;
    },
  },
  {
    name: 'site-promote',
    claims: ['timeline', 'writes', 'credentials', 'network'],
    isDue: (it) => canCut(it) && it.round % 8 === 7,
    isPossible: canCut,
    async run(turn) {
      const { stage, random } = turn;
      const { active: former, standby } = stage;
      const term = (await standby.cluster()).spec.sites.term + 1;
      const isStoreSilent = random.next() < 0.5;
      await whileLinkIsCut(turn, async () => {
        // The store is often lost together with its site.
        const store = { from: '127.0.0.1', to: '0.0.0.0/0', fromPort: stage.minio!.port };
        if (isStoreSilent) await stage.network!.cut([store]);
        await sleep(random.integer(500, 8_000));
        // The runbook stops the clients first.
        await stage.load.held(async () => {
          await standby.command('site', 'promote', 'demo', '--accept-data-loss', ...WAIT);
          moveClients(turn);
        });
      });
      await former.change({ sites: { active: standby.name, term, force: { term } } });
      const isExact = ({ status: { sites } }) => sites.loss?.term === term && sites.loss.exact;
      const { gtids } = (await standby.waitFor('the loss is exact', isExact)).status.sites.loss;
      const discarded = await stage.rolledBack((ledger) =>
        ledger.rollBack(`term ${term}`, isIn(gtids), stage.checkedAtMs),
      );
      const remark = `${isStoreSilent ? 'The store was silent. ' : ''}${discarded}`;
      if (gtids === '') return remark;
      await former.waitFor('its binlogs are saved', (it) => it.status.sites.diverged?.evidence);
      await former.command('site', 'discard', 'demo', '--accept-data-loss', ...WAIT);
      return remark;
    },
  },
  {
    name: 'cut-link',
    claims: ['network'],
    isPossible: canCut,
    run: (turn) => whileLinkIsCut(turn, () => sleep(turn.random.integer(2_000, 30_000))),
  },
  {
    name: 'follow-archive',
    claims: ['network', 'timeline'],
    isPossible: canCut,
    run: (turn) =>
      whileLinkIsCut(turn, async () => {
        const { standby, load } = turn.stage;
        await load.writes();
        const { id } = load.ledger.latest!;
        await until('the standby has a write that only the archive can bring', async () => {
          const { local } = await memberOf({ ...turn, site: standby }, 'any');
          return (await standby.session(idsOf, addressOf(local.mysqlAddress))).has(id);
        });
      }),
  },
  {
    name: 'kill-standby',
    isPossible: hasSites,
    async run(turn) {
      const site = turn.stage.standby;
      const member = await memberOf({ ...turn, site }, 'any');
      site.stops.push(Date.now());
      for (const kind of ['mysqld', 'agent'] as const) site.signal(member, kind, 'SIGKILL');
    },
  },
  {
    name: 'lose-standby-volume',
    claims: ['timeline'],
    isPossible: hasSites,
    async run(turn) {
      const site = turn.stage.standby;
      if ((await site.cluster()).spec.replicas < 3)
        await site.command('scale', 'demo', '3', ...WAIT);
      await loseVolume(site, (await memberOf({ ...turn, site }, 'any')).name);
    },
  },
];
