/** Each mutation disables one rule of docs/design/sites.md. The model must detect them all. */
import { followArchive } from '@radondb/backup/archiver';
import { choosePrimary } from '../../../src/ha/core/choose.ts';
import { applyEntry } from '../../../src/ha/core/cluster-log.ts';
import { nextMemberStep } from '../../../src/ha/core/member-step.ts';
import { foundingSite, nextSiteStep } from '../../../src/ha/core/site-step.ts';
import { planCatchUp } from '../../../src/ha/sites/archive-plan.ts';
import type { SitesOptions } from './run.ts';

export interface SiteMutation {
  readonly rule: string;
  readonly what: string;
  readonly noticed: RegExp;
  /** The seed that is known to find it, and so is tried first. */
  readonly pinned: number;
  readonly world: Omit<SitesOptions, 'seed'>;
}

export const SITE_MUTATIONS: readonly SiteMutation[] = [
  {
    rule: 'D1',
    what: 'a lead with data is promoted like a primary',
    noticed: /writes in epoch \d+ of a standby/,
    pinned: 1,
    world: {
      rules: {
        nextMemberStep: (view) =>
          nextMemberStep(
            view.hasData ? { ...view, state: { ...view.state, site: undefined } } : view,
          ),
      },
    },
  },
  {
    rule: 'D2',
    what: 'a transaction leaves the site before it is committed',
    noticed: /diverged by/,
    pinned: 73,
    world: { rules: { onlyCommittedLeave: false } },
  },
  {
    rule: 'D3',
    what: 'a tunnel outlives the epoch that it names',
    noticed: /a writer that is not in its log/,
    pinned: 2,
    world: { rules: { aTunnelEndsWithItsEpoch: false } },
  },
  {
    rule: 'D3',
    what: 'the archive of a later primary is applied before the log names it',
    noticed: /replays .* of a writer that is not in its log/,
    pinned: 2,
    world: {
      archives: true,
      rules: {
        planCatchUp: (archive, executed, writer) => ({
          ...planCatchUp(archive, executed, writer),
          spans: followArchive(executed, archive).spans,
        }),
      },
    },
  },
  {
    rule: 'D4',
    what: 'the final set is neither awaited nor required of the elected',
    noticed: /lacks acknowledged/,
    pinned: 1,
    world: {
      rules: {
        aHandOverAwaitsTheStandby: false,
        choosePrimary: (state, ...rest) =>
          choosePrimary({ ...state, site: { ...state.site!, floor: '' } }, ...rest),
      },
    },
  },
  {
    rule: 'D5',
    what: 'a hand-over is canceled after it was proposed',
    noticed: /is void without a discard/,
    pinned: 7,
    world: { rules: { aProposedHandOverIsFinal: false } },
  },
  {
    rule: 'D5',
    what: 'a token of an earlier term is accepted',
    noticed: /both sites accept writes|lacks acknowledged|diverged by/,
    pinned: 132,
    world: {
      voters: 1,
      rules: {
        nextSiteStep: (view) =>
          nextSiteStep({ ...view, token: view.token && { ...view.token, term: view.wanted.term } }),
      },
    },
  },
  {
    rule: 'D6',
    what: 'a diverged site follows the new writer',
    noticed: /void without a discard/,
    pinned: 3,
    world: {
      forces: true,
      rules: {
        applyEntry: (state, entry) => {
          const offered = entry.kind === 'elect' && state.site?.offered;
          if (!offered) return applyEntry(state, entry);
          const site = { ...state.site!, writer: offered, offered: null };
          const result = applyEntry({ ...state, site }, entry);
          return result.applied ? result : { ...result, state };
        },
      },
    },
  },
  {
    rule: 'D7',
    what: 'a site that hears of a higher term stays active',
    noticed: /both sites stay active/,
    pinned: 1,
    world: {
      forces: true,
      rules: {
        nextSiteStep: (view) => {
          const step = nextSiteStep(view);
          return step.do === 'revoke' && step.change.kind === 'fence' ? { do: 'rest' } : step;
        },
      },
    },
  },
  {
    rule: 'D7',
    what: 'a notice that was meant for another cluster fences a site',
    noticed: /fences another site/,
    pinned: 54,
    world: {
      forces: true,
      recreates: true,
      notices: true,
      rules: {
        nextSiteStep: ({ promotion, ...view }) =>
          nextSiteStep({
            ...view,
            promotion: promotion && { ...promotion, to: view.state.clusterId },
          }),
      },
    },
  },
  {
    rule: 'D8',
    what: 'a re-created site ignores waitForPeer',
    noticed: /an empty site is active/,
    pinned: 70,
    world: {
      recreates: true,
      waitForPeer: true,
      rules: {
        foundingSite: (it) => foundingSite({ ...it, wanted: { ...it.wanted, waitForPeer: false } }),
      },
    },
  },
];
