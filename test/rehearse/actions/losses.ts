/** Objects and volumes that are deleted by accident. */
import assert from 'node:assert/strict';
import { conditionOf, manifest, type Site, until } from '../../support/sites/site.ts';
import { isNotIn } from '../ledger.ts';
import type { Action, Situation } from '../plan.ts';
import { deleteCluster } from './backups.ts';
import { memberOf } from './faults.ts';
import { WAIT } from './operations.ts';

/** The operator creates these again. */
const OWNED = [
  ...['secrets/demo-tls', 'configmaps/demo-config', 'configmaps/demo-ca-bundle'],
  ...['services/demo-primary', 'services/demo-members', 'statefulsets/demo'],
];
const mayLoseData = (it: Situation) => it.setting.kind !== 'sites' && !it.hasPendingRestore;

export async function loseVolume(site: Site, member: string): Promise<void> {
  await site.delete(`persistentvolumeclaims/data-${member}`);
  await site.delete(`pods/${member}`);
}

export const LOSSES: readonly Action[] = [
  {
    name: 'delete-pod',
    isInLastRelease: true,
    async run(turn) {
      const { name } = await memberOf(turn, 'any');
      await turn.site.delete(`pods/${name}`);
      return name;
    },
  },
  {
    name: 'delete-object',
    async run({ site, random }) {
      const path = random.pick(OWNED);
      const { metadata } = (await site.delete(path)) ?? {};
      await until(
        `${path} is back`,
        async () => (await site.get(path)).metadata.uid !== metadata?.uid,
      );
      return path;
    },
  },
  {
    name: 'delete-backup-objects',
    claims: ['timeline'],
    async run({ site, stage }) {
      await site.delete('backupschedules/often');
      for (const { metadata } of await site.list('backups'))
        await site.delete(`backups/${metadata.name}`);
      await stage.declare(site);
    },
  },
  {
    name: 'lose-volume',
    claims: ['voters'],
    isPossible: (it) => it.voters >= 3 && !it.hasPendingRestore,
    async run(turn) {
      const { name } = await memberOf(turn, 'any');
      await loseVolume(turn.site, name);
      return name;
    },
  },
  {
    name: 'recreate-cluster',
    claims: ['all'],
    isPossible: ({ hasPendingRestore }) => !hasPendingRestore,
    async run({ site, stage }) {
      const { spec } = await site.cluster();
      await site.delete('mysqlclusters/demo');
      await until('the cluster is gone', async () => {
        const pods = await site.list('pods?labelSelector=radondb.com/cluster%3Ddemo');
        return pods.length === 0 && (await site.cluster()) === null;
      });
      await site.create(manifest('MysqlCluster', 'demo', spec));
      if (stage.sites.length === 1) return;
      // The new link Service has another address.
      await stage.load.writes();
      const link = (await site.list('services')).find((it) => it.metadata.name === 'demo-link');
      await stage.pair('--address', `${link.spec.clusterIP}:${link.spec.ports[0].port}`);
    },
  },
  {
    name: 'lose-majority',
    claims: ['all'],
    isPossible: (it) => mayLoseData(it) && it.voters === 3,
    async run({ site, stage }) {
      const { primary, members } = await site.status();
      const replicas = members.filter(({ role }) => role === 'replica');
      for (const member of replicas) site.signal(member, 'agent', 'SIGSTOP');
      for (const { name } of replicas) await loseVolume(site, name);
      for (const member of replicas) site.signal(member, 'agent', 'SIGKILL');
      await site.waitFor('writes stop', (it) => conditionOf(it, 'Available').status === 'False');
      // The last primary has every acknowledged write, so nothing may be lost.
      await until('the recovery is accepted', () =>
        site
          .command('recover', 'demo', primary, '--accept-data-loss', ...WAIT)
          .catch((error) => assert.fail(error.message)),
      );
      stage.timelineSinceMs = Date.now();
    },
  },
  {
    name: 'lose-everything',
    claims: ['all'],
    isPossible: mayLoseData,
    async run({ site, stage }) {
      const isRecent = ({ status }) =>
        Date.parse(status.recoverable?.at(-1)?.to) > stage.timelineSinceMs;
      const { spec, status } = await site.waitFor('the data is archived', isRecent);
      const archivedUntilMs = Date.parse(status.recoverable.at(-1).to);
      await deleteCluster(site, 'demo');
      for (const kind of ['mysqlusers', 'backupschedules', 'backups', 'secrets'])
        for (const { metadata } of await site.list(kind))
          await site.delete(`${kind}/${metadata.name}`);
      await until(
        'the accounts are gone',
        async () => (await site.list('mysqlusers')).length === 0,
      );
      await site.create(manifest('MysqlCluster', 'demo', { ...spec, ...stage.optionalRestore }));
      await stage.declare(site);
      const restored = await site.waitFor('it is restored', (it) => it.status.restore?.restored);
      const isDiscarded = isNotIn(restored.status.restore.restored.gtids);
      const name = `the loss of ${status.clusterId}`;
      return await stage.rolledBack((ledger) =>
        ledger.rollBack(name, isDiscarded, archivedUntilMs),
      );
    },
  },
];
