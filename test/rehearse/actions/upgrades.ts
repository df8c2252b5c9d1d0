/** Upgrades of MySQL and of the operator. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { pino } from 'pino';
import { preparePrograms } from '../../../local-runtime/src/programs.ts';
import { CURRENT_ROOT } from '../../compatibility/released.ts';
import type { Action } from '../plan.ts';
import { killControlPlane } from './faults.ts';

export const UPGRADES: readonly Action[] = [
  {
    name: 'upgrade-mysql',
    claims: ['timeline'],
    isDue: (it) => it.series === '8.4' && it.round >= 5 && !it.hasPendingRestore,
    async run({ site, stage }) {
      await site.change({ mysql: { version: '9.7', image: null } });
      await site.waitFor('the upgrade has ended', ({ status }) => {
        return status.mysqlVersion === '9.7' && status.upgrade === undefined;
      });
      // A backup of 8.4 cannot be restored into this cluster any more.
      await site.command('backup', 'create', 'demo', '--no-verify');
      stage.timelineSinceMs = Date.now();
    },
  },
  {
    // As on Kubernetes: the operator is replaced, and each member gets the new agent when it restarts.
    name: 'upgrade-operator',
    claims: ['all'],
    isInLastRelease: true,
    isDue: ({ release, round }) => release === 'last' && round >= 3,
    async run({ site, stage }) {
      const pids = async () => (await site.status()).members.map(({ local }) => local.mysqldPid);
      const before = await pids();
      const folder = join(site.runtime.folder, 'current');
      mkdirSync(folder);
      const programs = await preparePrograms(folder, pino({ level: 'silent' }));
      const load = (file) => `await import(${JSON.stringify(pathToFileURL(file))});`;
      const manifests = JSON.stringify(join(CURRENT_ROOT, 'manifests'));
      writeFileSync(join(site.runtime.data, 'programs/agent.mjs'), load(programs.agent));
      writeFileSync(
        join(site.runtime.data, 'programs/control-plane.mjs'),
        `process.argv[process.argv.indexOf('--manifests') + 1] = ${manifests};
        ${load(programs.controlPlane)}`,
      );
      await killControlPlane(site);
      [stage.release, site.isReleased] = ['mixed', false];
      await site.change({ mysql: { config: { max_connections: 201 } } });
      await stage.settled();
      assert.deepEqual(await pids(), before, 'The upgrade of the operator has restarted a server.');
    },
  },
  {
    name: 'upgrade-package',
    claims: ['all'],
    isInLastRelease: true,
    isDue: ({ release, round }) => release === 'mixed' && round >= 9,
    async run({ site, stage }) {
      site.spec = (await site.cluster()).spec;
      site.stops.push(Date.now());
      await site.command('down');
      site.runtime.main = join(CURRENT_ROOT, 'cli/src/main.ts');
      await site.up();
      stage.release = 'current';
      await stage.enableBinlogEndpoint();
    },
  },
];
