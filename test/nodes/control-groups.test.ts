/** Ordinary directories stand in for the kernel's. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { aFolder } from '../../lib/binaries/test/builders.ts';
import { cpuThrottling, createNodeGroups, memoryUse } from './control-groups.ts';

async function aMount(t: TestContext, files: Record<string, string>): Promise<string> {
  const mount = await aFolder(t);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(mount, path)), { recursive: true });
    writeFileSync(join(mount, path), `${text}\n`);
  }
  return mount;
}

test('on v2, every controller is passed down to the groups of the nodes', async (t) => {
  const mount = await aMount(t, {
    'cgroup.controllers': 'cpuset cpu io memory pids',
    'cgroup.subtree_control': 'cpu memory pids',
    'run/cgroup.controllers': 'cpuset cpu io memory pids',
    'run/cgroup.subtree_control': '',
  });
  await createNodeGroups('/run', ['node-1'], mount);
  const read = (path: string): string => readFileSync(join(mount, path), 'utf8');
  assert.equal(read('cgroup.subtree_control'), '+cpuset +io');
  assert.equal(read('run/cgroup.subtree_control'), '+cpuset +cpu +io +memory +pids');
  assert.equal(read('run/cpu.weight'), '2000');
  assert.ok(existsSync(join(mount, 'run/node-1')));
});

test('on v2, missing controllers are named', async (t) => {
  const mount = await aMount(t, { 'cgroup.controllers': 'cpu pids', 'cgroup.subtree_control': '' });
  await assert.rejects(createNodeGroups('/run', [], mount), /lacks the controllers cpuset, memory/);
});

test('both versions give the same counters', async (t) => {
  const v1 = await aMount(t, {
    'cpu/pod/cpu.stat': 'nr_periods 9\nnr_throttled 4',
    'memory/pod/memory.stat': 'rss_huge 1\nrss 30\nshmem 2\nhierarchical_memory_limit 64',
    'memory/pod/memory.oom_control': 'oom_kill_disable 0\noom_kill 1',
  });
  const v2 = await aMount(t, {
    'cgroup.controllers': '',
    'pod/cpu.stat': 'usage_usec 700\nuser_usec 500\nnr_periods 9\nnr_throttled 4',
    'pod/memory.stat': 'anon 30\nfile 11\nshmem 2',
    'pod/memory.max': '64',
    'pod/memory.events': 'oom 3\noom_kill 1',
  });
  for (const [mount, membership] of [
    [v1, '4:memory:/pod\n3:cpuset:/\n2:cpu,cpuacct:/pod\n0::/\n'],
    [v2, '0::/pod\n'],
  ]) {
    assert.deepEqual(cpuThrottling(membership, mount), { periods: 9, throttled: 4 });
    assert.deepEqual(memoryUse(membership, mount), { limit: 64, used: 32, kills: 1 });
  }
});
