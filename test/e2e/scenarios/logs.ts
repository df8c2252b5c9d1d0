/** The commands of docs/guides/logs.md through the kubectl plugin. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { applySpec, findPlantedProblems, until } from '../../support/cluster/find-in-logs.ts';
import type { Scenario } from '../scenario.ts';

const PLUGIN = fileURLToPath(new URL('../../../cli/src/kubectl.ts', import.meta.url));

export const LOG_SCENARIOS: readonly Scenario[] = [
  {
    name: 'logs and top find planted problems',
    act: async ({ nodes, mysql, pods, primary, say, signal }) => {
      const place = ['--kubeconfig', nodes.controlPlane.kubeconfig, '-n', mysql.namespace];
      const start = (command: string, ...args: string[]) =>
        promisify(execFile)(
          process.execPath,
          ['--conditions=@radondb/source', PLUGIN, command, mysql.name, ...place, ...args],
          { signal, timeout: 240_000, maxBuffer: 2 ** 26 },
        );
      const cluster = {
        radondb: async (command: string, ...args: string[]) =>
          (await start(command, ...args)).stdout,
        kubectl: (...args: string[]) => mysql.kubectl(args),
        login: {
          host: (await mysql.services()).primary,
          port: 3306,
          ...(await mysql.credentials()),
        },
        say,
      };
      const follower = start('logs', '--type', 'slow', '-f');
      let followed = '';
      follower.child.stdout?.on('data', (text) => {
        followed += text;
      });
      follower.catch(() => {});
      try {
        await findPlantedProblems(cluster);
        await until('logs -f', async () => followed.includes('slowmarker'));
        assert.equal(followed.match(/slowmarker/g)?.length, 1);
      } finally {
        follower.child.kill();
      }
      assert.match(await mysql.kubectl(['logs', primary.name]), /"type":"slow".*slowmarker/);
      const file = join(nodes.folder, 'report.tar.gz');
      await cluster.radondb('report', '-f', file);
      const report = gunzipSync(await readFile(file)).toString();
      assert.match(report, /ready for connections/);
      assert.doesNotMatch(report, /slowmarker/);
      await applySpec(cluster, { logs: null });
      const containers = (all: typeof pods) => all.map(({ containerId }) => containerId);
      assert.deepEqual(containers(await mysql.pods()), containers(pods));
    },
  },
];
