/** Everything that differs between cgroup v1 and v2. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const MOUNT = '/sys/fs/cgroup';
/** Beside the other programs of the machine, all pods together count as this many processes. */
const PROCESSES = 20;
const REQUIRED = ['cpu', 'cpuset', 'memory', 'pids'];

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
export const isV2 = (mount = MOUNT): boolean => existsSync(join(mount, 'cgroup.controllers'));

/** Where groups are created: one directory for each hierarchy of v1, or the only one of v2. */
export async function controlGroupTops(mount = MOUNT): Promise<readonly string[]> {
  if (isV2(mount)) return [mount];
  const entries = await readdir(mount, { withFileTypes: true });
  // This includes `unified` where both versions are mounted, because runc creates groups there too.
  return entries.filter((it) => it.isDirectory()).map(({ name }) => join(mount, name));
}

/** Creates a group for each node below `parent`, which is an existing child of the root group. */
export async function createNodeGroups(
  parent: string,
  nodes: readonly string[],
  mount = MOUNT,
): Promise<void> {
  if (isV2(mount)) {
    // A kubelet refuses a group without the machine's controllers, and v2 passes none down by itself.
    for (const group of [mount, join(mount, parent)]) await delegateControllers(group);
    await writeFile(join(mount, parent, 'cpu.weight'), String(PROCESSES * 100));
  } else {
    await writeFile(join(mount, 'cpu', parent, 'cpu.shares'), String(PROCESSES * 1024)).catch(
      () => {},
    );
  }
  for (const top of await controlGroupTops(mount))
    for (const node of nodes) await mkdir(join(top, parent, node));
}

async function delegateControllers(group: string): Promise<void> {
  const list = (file: string): string[] => read(group, file).match(/\S+/g) ?? [];
  const [available, enabled] = [list('cgroup.controllers'), list('cgroup.subtree_control')];
  const advice = 'A container needs --privileged --cgroupns=host.';
  const missing = REQUIRED.filter((name) => !available.includes(name));
  if (missing.length > 0)
    throw new Error(`${group} lacks the controllers ${missing.join(', ')}. ${advice}`);
  const change = available.flatMap((name) => (enabled.includes(name) ? [] : `+${name}`)).join(' ');
  if (change === '') return;
  await writeFile(join(group, 'cgroup.subtree_control'), change).catch((cause: Error) => {
    throw new Error(`Cannot enable controllers in ${group}: ${cause.message}. ${advice}`, {
      cause,
    });
  });
}

export type Throttling = { readonly periods: number; readonly throttled: number };

/** @param membership the text of `/proc/PID/cgroup` */
export function cpuThrottling(membership: string, mount = MOUNT): Throttling {
  const stat = read(groupOf(membership, 'cpu', mount), 'cpu.stat');
  return { periods: counter(stat, 'nr_periods'), throttled: counter(stat, 'nr_throttled') };
}

/** `limit` and `used` are bytes. `used` is the memory that the kernel cannot reclaim. */
export type MemoryUse = { readonly limit: number; readonly used: number; readonly kills: number };

/** @param membership the text of `/proc/PID/cgroup` */
export function memoryUse(membership: string, mount = MOUNT): MemoryUse {
  const group = groupOf(membership, 'memory', mount);
  const stat = read(group, 'memory.stat');
  if (isV2(mount))
    return {
      limit: Number(read(group, 'memory.max').replace('max', 'Infinity')),
      used: counter(stat, 'anon') + counter(stat, 'shmem'),
      kills: counter(read(group, 'memory.events'), 'oom_kill'),
    };
  return {
    limit: counter(stat, 'hierarchical_memory_limit'),
    used: counter(stat, 'rss') + counter(stat, 'shmem'),
    kills: counter(read(group, 'memory.oom_control'), 'oom_kill'),
  };
}

function groupOf(membership: string, controller: string, mount: string): string {
  const hierarchy = isV2(mount) ? '' : controller;
  for (const [, names, path] of membership.matchAll(/^\d+:([^:]*):(.*)$/gm))
    if (names.split(',').includes(hierarchy)) return join(mount, hierarchy, path);
  throw new Error(`The process is in no ${controller} cgroup:\n${membership}`);
}

function counter(text: string, name: string): number {
  const value = new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1];
  if (value === undefined) throw new Error(`The cgroup has no counter ${name}:\n${text}`);
  return Number(value);
}
