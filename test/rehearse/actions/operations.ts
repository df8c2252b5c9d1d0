/** Planned operations and changes of size. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { holds, until } from '../../support/sites/site.ts';
import type { Action, Situation, Turn } from '../plan.ts';
import { memberOf } from './faults.ts';

export const WAIT = ['--timeout', '280s'];
const hasReplica = ({ voters }: Situation) => voters > 1;
const awhile = ({ random }: Turn) => sleep(random.integer(1_000, 10_000));

/** Repeats a command that undoes an action until the product accepts it. */
const insist = ({ site }: Turn, ...args: string[]) =>
  until(`radondb ${args.join(' ')} succeeds`, () =>
    site.command(...args).then(
      () => true,
      (error) => assert.fail(error.message),
    ),
  );

const command = (name: string, args: (turn: Turn) => Promise<string[]>, more = {}): Action => ({
  name,
  isInLastRelease: true,
  ...more,
  async run(turn) {
    const words = await args(turn);
    await turn.site.command(...words);
    return words.slice(2).join(' ').replace(WAIT.join(' '), '');
  },
});

export const OPERATIONS: readonly Action[] = [
  {
    name: 'switchover',
    isInLastRelease: true,
    isPossible: hasReplica,
    async run({ site }) {
      const { epoch } = (await site.cluster()).status;
      await site.command('switchover', 'demo', '--timeout', '30s');
      await site.waitFor('a new epoch has begun', ({ status }) => status.epoch > epoch);
    },
  },
  command('rolling-restart', async () => ['restart', 'demo', ...WAIT]),
  command('restart-member', async (turn) => {
    return ['restart', 'demo', (await memberOf(turn, 'any')).name, ...WAIT];
  }),
  command(
    'rebuild',
    async (turn) => ['rebuild', 'demo', (await memberOf(turn, 'replica')).name, ...WAIT],
    { claims: ['voters'], isPossible: (it) => it.voters >= 3 && !it.hasPendingRestore },
  ),
  {
    name: 'scale',
    claims: ['voters'],
    isInLastRelease: true,
    isDue: ({ voters, round, hasPendingRestore }) =>
      voters !== 3 && round % 3 === 0 && !hasPendingRestore,
    isPossible: ({ hasPendingRestore }) => !hasPendingRestore,
    async run({ site, random }) {
      const { replicas } = (await site.cluster()).spec;
      const wanted = String(replicas === 3 ? random.pick([1, 2, 4, 5]) : 3);
      await site.command('scale', 'demo', wanted, ...WAIT);
      return wanted;
    },
  },
  {
    name: 'readers',
    async run({ site, random }) {
      const replicas = (await site.cluster()).spec.readers?.replicas ? 0 : 1;
      await site.change({ readers: { replicas, delay: random.pick([null, null, '3s']) } });
      return String(replicas);
    },
  },
  {
    name: 'fence',
    claims: ['voters'],
    isInLastRelease: true,
    isPossible: ({ voters }) => voters >= 3,
    async run(turn) {
      const { name } = await memberOf(turn, 'any');
      try {
        await turn.site.command('fence', 'demo', name);
        await awhile(turn);
      } finally {
        await insist(turn, 'unfence', 'demo', name);
      }
      return name;
    },
  },
  {
    name: 'pause',
    isInLastRelease: true,
    async run(turn) {
      try {
        await turn.site.command('pause', 'demo');
        await awhile(turn);
      } finally {
        await insist(turn, 'resume', 'demo');
      }
    },
  },
  {
    name: 'hibernate',
    claims: ['voters'],
    async run({ site }) {
      const { replicas } = (await site.cluster()).spec;
      await site.change({ replicas: 0 });
      await until('the members have stopped', async () =>
        (await site.list('pods')).every(({ metadata }) => !/^demo-\d$/.test(metadata.name)),
      );
      await site.change({ replicas });
    },
  },
  {
    name: 'down-and-up',
    claims: ['all'],
    async run({ site }) {
      site.spec = (await site.cluster()).spec;
      site.stops.push(Date.now());
      await site.command('down');
      await site.up();
    },
  },
  {
    name: 'read-only',
    claims: ['writes'],
    async run(turn) {
      const { site, stage } = turn;
      await site.change({ readOnly: true });
      await site.waitFor('the cluster is read-only', (it) => holds(it, 'ReadOnly'));
      const sent = stage.load.ledger.writes.length;
      await awhile(turn);
      const written = stage.load.ledger.kept.filter(({ id }) => id > sent);
      assert.deepEqual(written, [], 'A read-only cluster has acknowledged writes.');
      await site.change({ readOnly: null });
    },
  },
  {
    name: 'prefer-primary',
    // The site must stay active.
    claims: ['voters', 'writes'],
    isPossible: hasReplica,
    async run(turn) {
      const { name } = await memberOf(turn, 'replica');
      const primary = { preferred: { members: [name] }, switchBack: { delay: '10s' } };
      await turn.site.change({ primary });
      await turn.site.waitFor(`${name} is the primary`, (it) => it.status.primary === name);
      await turn.site.change({ primary: null });
      return name;
    },
  },
  {
    name: 'verify',
    isPossible: hasReplica,
    async run({ site }) {
      await site.command('verify', 'demo', '--load', '50', ...WAIT).catch((error) => {
        assert.doesNotMatch(error.message, /rows? (that )?differ|differs? from/i);
        throw error;
      });
    },
  },
];
