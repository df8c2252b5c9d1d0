/** Backups and every kind of restore. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { conditionOf, Refusal, type Site, until } from '../../support/sites/site.ts';
import { isNotIn } from '../ledger.ts';
import { idsOf } from '../load.ts';
import type { Action, Situation, Turn } from '../plan.ts';
import { WAIT } from './operations.ts';

const isOneSite = ({ setting }: Situation) => setting.kind !== 'sites';

/** A random time that the status calls recoverable, after the latest rollback. */
async function recoverableTime({ site, stage, random }: Turn): Promise<number> {
  const ranges = ({ status: { recoverable = [] } }) =>
    recoverable
      .map(({ from, to }) => [Math.max(Date.parse(from), stage.timelineSinceMs), Date.parse(to)])
      .filter(([from, to]) => from < to);
  const cluster = await site.waitFor('a period is recoverable', (it) => ranges(it).length > 0);
  const [from, to] = random.pick(ranges(cluster));
  return random.integer(from, to);
}

const toTime = (atMs: number) => ['--to-time', new Date(atMs).toISOString()];

export async function deleteCluster(site: Site, name: string): Promise<void> {
  const selector = `?labelSelector=radondb.com/cluster%3D${name}`;
  await site.delete(`mysqlclusters/${name}`);
  await until(`${name} is gone`, async () => {
    const pods = await site.list(`pods${selector}`);
    return pods.length === 0 && (await site.get(`mysqlclusters/${name}`)) === null;
  });
  for (const kind of ['persistentvolumeclaims', 'secrets', 'configmaps'])
    await until(`the ${kind} of ${name} are gone`, async () => {
      const left = await site.list(`${kind}${selector}`);
      for (const { metadata } of left) await site.delete(`${kind}/${metadata.name}`);
      return left.length === 0;
    });
}

/** A Restore continues if its command fails, so its object says what has happened. */
async function finalRestore(site: Site, isIt: (restore) => boolean, phases: string[]) {
  if (!(await site.list('restores')).some(isIt)) return null;
  return await until(`the restore is ${phases.join(' or ')}`, async () => {
    const restore = (await site.list('restores')).find(isIt);
    assert.ok(phases.includes(restore.status?.phase), JSON.stringify(restore.status));
    return restore;
  });
}

/** What to throw if the command turns out to have had no effect. */
const refusalOf = (work: Promise<unknown>): Promise<Error> =>
  work.then(
    () => new Error('The command has succeeded without an effect.'),
    (error) => (error instanceof Refusal ? error : Promise.reject(error)),
  );

/** The operator would lock such an account later, so the checks after the round cannot see this. */
async function withoutWithdrawnAccess<T>({ site, stage }: Turn, work: Promise<T>): Promise<T> {
  const ended = work.then(Boolean, Boolean).then(() => true);
  do {
    for (const login of stage.withdrawn) {
      const logsIn = await site.session(async () => true, login).catch(() => false);
      assert.ok(!logsIn, `A withdrawn password of ${login.user} is accepted again.`);
    }
  } while (!(await Promise.race([ended, sleep(200, false)])));
  return await work;
}

function ending(name: string, option: string, phase: string): Action {
  return {
    name,
    claims: ['timeline', 'writes'],
    isDue: ({ hasPendingRestore, round }) =>
      hasPendingRestore && round % 4 === (option === '--undo' ? 0 : 2),
    isPossible: ({ hasPendingRestore }) => hasPendingRestore,
    async run({ site, stage }) {
      const name = stage.pendingRestore!;
      const refusal = await refusalOf(site.command('restore', 'demo', option, '--yes', ...WAIT));
      if ((await site.get(`restores/${name}`)).spec.outcome === 'Pending') throw refusal;
      const isIt = ({ metadata }) => metadata.name === name;
      const restore = await finalRestore(site, isIt, [phase, 'Failed']);
      stage.pendingRestore = null;
      await site.delete(`restores/${name}`);
      if (restore.status.phase === 'Failed')
        throw new Refusal(conditionOf(restore, 'Ready').message);
      if (option === '--undo') return await stage.rolledBack((ledger) => ledger.undo(name));
    },
  };
}

export const BACKUPS: readonly Action[] = [
  {
    name: 'backup',
    isInLastRelease: true,
    async run({ site, stage }) {
      const name = `manual-${Date.now().toString(36)}`;
      const earlier = (await site.list('backups')).filter((it) => /^manual/.test(it.metadata.name));
      await site.command('backup', 'create', 'demo', '--name', name, ...WAIT).catch((error) => {
        // The other action of the round has made this site the standby.
        const isWaiting = /not finished after .*starts when this site becomes active/;
        throw site !== stage.active && isWaiting.test(error.message)
          ? new Refusal(error.message)
          : error;
      });
      // Retention never deletes a Backup that a user has created.
      for (const { metadata } of earlier.slice(0, -1))
        await site.command('backup', 'delete', metadata.name, '--yes', ...WAIT);
    },
  },
  {
    name: 'restore-into',
    claims: ['timeline'],
    async run(turn) {
      const { site, stage } = turn;
      const atMs = await recoverableTime(turn);
      const copy = ['--into', 'copy', '--replicas', '1', '--no-backup'];
      try {
        await site.command('restore', 'demo', ...copy, ...toTime(atMs), ...WAIT);
        await until('the copy accepts a login', () => site.session(idsOf, {}, 'copy'));
        await site.session((it) => stage.load.check('the copy', it, atMs), {}, 'copy');
      } finally {
        await deleteCluster(site, 'copy');
      }
      return toTime(atMs)[1];
    },
  },
  {
    name: 'restore-table',
    claims: ['timeline'],
    async run(turn) {
      const { site, stage } = turn;
      const atMs = await recoverableTime(turn);
      const table = ['--table', 'app.ledger', '--as', 'earlier', '--overwrite', '--yes'];
      await site.command('restore', 'demo', ...table, ...toTime(atMs), ...WAIT);
      const read = () => site.session((it) => idsOf(it, 'app.earlier'));
      stage.load.ledger.check('the restored table', await until('it is read', read), atMs);
      return toTime(atMs)[1];
    },
  },
  {
    name: 'restore-in-place',
    claims: ['timeline', 'writes'],
    isPossible: (it) => isOneSite(it) && !it.hasPendingRestore,
    async run(turn) {
      const { site, stage } = turn;
      const atMs = await recoverableTime(turn);
      const inPlace = ['--in-place', '--yes', ...toTime(atMs), ...WAIT];
      const restoring = refusalOf(site.command('restore', 'demo', ...inPlace));
      const refusal = await withoutWithdrawnAccess(turn, restoring);
      const isIt = ({ spec }) => Date.parse(spec.to.time) === atMs;
      const restore = await finalRestore(site, isIt, ['Restored', 'Failed']);
      if (restore === null) throw refusal;
      const { name } = restore.metadata;
      if (restore.status.phase === 'Failed') {
        await site.delete(`restores/${name}`);
        throw new Refusal(conditionOf(restore, 'Ready').message);
      }
      stage.pendingRestore = name;
      const isDiscarded = isNotIn(restore.status.restored.gtids);
      return await stage.rolledBack((ledger) => ledger.rollBack(name, isDiscarded, atMs));
    },
  },
  ending('restore-undo', '--undo', 'Undone'),
  ending('restore-confirm', '--confirm', 'Confirmed'),
  {
    name: 'dump-and-import',
    claims: ['timeline'],
    async run({ site, stage }) {
      const [file, atMs] = [join(site.runtime.folder, 'dump.sql'), Date.now()];
      await writeFile(file, await site.command('dump', 'demo', 'app.ledger'));
      await site.command('import', 'demo', file, '--database', 'imported', '--overwrite');
      const ids = await until('it is read', () =>
        site.session((it) => idsOf(it, 'imported.ledger')),
      );
      const earlier = [...ids].filter((id) => stage.load.ledger.writes[id - 1]!.sentAtMs <= atMs);
      stage.load.ledger.check('the imported table', new Set(earlier), atMs);
    },
  },
];
