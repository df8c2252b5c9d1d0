/** What the long-lived processes of the operator and of a cluster use, and whether it levels off. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ROLE_LABEL } from '@radondb/api';
import { scrape } from '../support/monitoring/exposition.ts';

/** By `OWNER MEASURE`, such as `shop-0/node memoryMiB`. */
export type Usage = Record<string, number>;

/** The growth that counts as none: the larger of this amount and 2%. */
const NOISE = { memoryMiB: 3, openFiles: 4, threads: 3, series: 2, files: 6, MiB: 10, objects: 4 };

const read = (path) => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};

/** A pod's UID is part of the names of its control groups. */
function processesIn({ metadata }) {
  return readdirSync('/proc')
    .filter((pid) => /^\d+$/.test(pid) && read(`/proc/${pid}/cgroup`).includes(metadata.uid))
    .map((pid) => ({ pid, program: basename(read(`/proc/${pid}/cmdline`).split('\0')[0]) }))
    .filter(({ program }) => program === 'node' || program === 'mysqld');
}

function filesBelow(folder) {
  const sizes = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile())
    .map((it) => statSync(join(it.parentPath, it.name), { throwIfNoEntry: false })?.size ?? 0);
  return { files: sizes.length, MiB: sizes.reduce((a, b) => a + b, 0) / 2 ** 20 };
}

/** @throws Error if a process or a folder disappears meanwhile */
export async function usageOfPod(pod): Promise<Usage> {
  const { name, labels } = pod.metadata;
  const isMember = labels['radondb.com/cluster'] !== undefined;
  const port = pod.metadata.namespace === 'shop' ? 9104 : 8080;
  const metrics = await scrape(`http://${pod.status.podIP}:${port}/metrics`);
  const parts = { [name]: { series: metrics.size } };
  for (const { pid, program } of processesIn(pod)) {
    const status = read(`/proc/${pid}/status`);
    // A worker of the agent ends with each switchover.
    if (program === 'node' && !/^NSpid:.*\s1$/m.test(status)) continue;
    // A replica has appliers and a primary has sessions, so each role is compared with itself.
    const owner = `${name}/${program}${program === 'mysqld' ? `/${labels[ROLE_LABEL]}` : ''}`;
    parts[owner] = {
      memoryMiB: Number(/RssAnon:\s*(\d+)/.exec(status)[1]) / 1024,
      threads: Number(/Threads:\s*(\d+)/.exec(status)[1]),
      openFiles: readdirSync(`/proc/${pid}/fd`).length,
    };
    if (!isMember || program !== 'mysqld') continue;
    // The buffer pool has a fixed size, but takes its memory only as the data grows.
    const pool = metrics.get('mysql_global_status_innodb_buffer_pool_bytes_data') / 2 ** 20;
    if (Number.isNaN(pool)) throw new Error(`${name} does not report its buffer pool`);
    parts[owner].memoryMiB -= pool;
    parts[`${name}/volume`] = filesBelow(`/proc/${pid}/root/var/lib/radondb`);
    parts[`${name}/tmp`] = filesBelow(`/proc/${pid}/root/tmp`);
  }
  return Object.fromEntries(
    Object.entries(parts).flatMap(([owner, measures]) =>
      Object.entries(measures).map(([measure, value]) => [`${owner} ${measure}`, value]),
    ),
  );
}

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** The median of each quarter of the run. The first is the warm-up, and a figure grows if it keeps rising after that. */
export function trends(samples: readonly Usage[]) {
  const size = samples.length / 4;
  const quarters = [0, 1, 2, 3].map((it) => samples.slice(it * size, (it + 1) * size));
  return [...new Set(samples.flatMap(Object.keys))].toSorted().map((name) => {
    const medians = quarters.map((part) => median(part.map((it) => it[name] ?? 0)));
    const [, second, third, last] = medians;
    const before = third < last ? Math.min(second, third) : last;
    const noise = Math.max(NOISE[name.split(' ')[1]], before * 0.02);
    return { name, medians, grows: last - before > noise };
  });
}
