/** A cluster with few resources, in a namespace with a quota. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { cpuThrottling } from '../../nodes/control-groups.ts';
import { IMAGES } from '../../nodes/operator.ts';
import { processesOf } from '../pod-processes.ts';
import type { Scenario } from '../scenario.ts';
import { VERSION } from './operator.ts';

const SECONDS = 60;
/** Its name sorts after `mysql`, because `MemberPod.containerId` is that of the first container. */
const SIDECAR = {
  name: 'sidecar',
  image: `${IMAGES[1]}:${VERSION}`,
  command: [
    '/radondb/node',
    '-e',
    "process.on('SIGTERM', process.exit); setInterval(() => {}, 1e6)",
  ],
  resources: { limits: { cpu: '200m', memory: '128Mi' } },
};

/** The kernel's counters for the CPU cgroup of a container. */
function throttling(containerId: string) {
  const groups = readFileSync(`/proc/${processesOf(containerId).agent}/cgroup`, 'utf8');
  return cpuThrottling(groups);
}

export const LIMIT_SCENARIOS: readonly Scenario[] = [
  {
    name: 'sysbench under a CPU limit of 500m',
    act: async ({ mysql, pods, mustGo, whole, say, signal }) => {
      const get = (what, path) =>
        mysql.kubectl(['get', ...what.split(' '), '-o', `jsonpath={${path}}`]);
      assert.equal(
        new Set(pods.map(({ node }) => node)).size,
        pods.length,
        'one member on each node',
      );
      for (const { uid } of pods) mustGo(uid);
      await mysql.patch({
        mysql: { resources: { limits: { cpu: '500m', memory: '1Gi' } } },
        pod: { sidecars: [SIDECAR] },
      });
      await mysql.kubectl(['create', 'quota', 'limits', '--hard=limits.cpu=4,limits.memory=8Gi']);
      await whole();
      await mysql.kubectl(['wait', `myc/${mysql.name}`, '--for=condition=ConfigApplied']);
      await mysql.kubectl(['wait', `myc/${mysql.name}`, '--for=condition=Ready']);
      assert.equal(
        await get(`pods -l radondb.com/cluster=${mysql.name}`, '.items[*].status.qosClass'),
        'Guaranteed Guaranteed Guaranteed',
      );
      const [primary, epoch] = [
        await get(`myc ${mysql.name}`, '.status.primary'),
        await get(`myc ${mysql.name}`, '.status.epoch'),
      ];
      const { containerId } = (await mysql.pods()).find(({ name }) => name === primary);
      const { user, password } = await mysql.credentials();
      const options = [
        `--mysql-host=${(await mysql.services()).primary}`,
        `--mysql-user=${user}`,
        `--mysql-password=${password}`,
        '--mysql-db=app',
        '--table-size=20000',
        '--threads=16',
        `--time=${SECONDS}`,
      ];
      const sysbench = (command) =>
        promisify(execFile)('sysbench', ['oltp_read_write', ...options, command], { signal });
      await sysbench('prepare');
      const before = throttling(containerId);
      const { stdout } = await sysbench('run');
      const after = throttling(containerId);
      const share = (after.throttled - before.throttled) / (after.periods - before.periods);
      say(`sysbench: ${/transactions:.*/.exec(stdout)?.[0].replaceAll(/\s+/g, ' ')}`);
      say(`${primary} was throttled in ${Math.round(share * 100)}% of the periods`);
      assert.ok(after.throttled - before.throttled > SECONDS, 'the limit throttles the primary');
      await sysbench('cleanup');
      await mysql.kubectl(['wait', `myc/${mysql.name}`, '--for=condition=Ready']);
      assert.equal(await get(`myc ${mysql.name}`, '.status.epoch'), epoch, 'no failover');
      await mysql.kubectl(['delete', 'quota', 'limits']);
    },
  },
];
