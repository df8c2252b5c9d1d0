/** The time, CPU time and memory of a command, and of the processes that work for it. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { finish } from '../../test/support/mysql/single-server.ts';

export interface Usage {
  readonly seconds: number;
  /** Of the command and of all other processes of the benchmark. */
  readonly cpuSeconds: number;
  /** The same without mysqld and the object store. */
  readonly ownCpuSeconds: number;
  readonly peakMiB: number;
  /** The longest wait of a client's write. */
  readonly pauseSeconds?: number;
}

export interface CommandUsage {
  readonly out: string;
  readonly err: string;
  readonly cpuSeconds: number;
  readonly peakMiB: number;
}

interface Watched {
  readonly isServer: boolean;
  /** The name of an agent's worker or a Job, or `daemon`, which contains the local proxy. */
  readonly worker: string | undefined;
  ticks: number;
}

const SAMPLE_MS = 250;
const TICKS_PER_SECOND = 100;

/** Runs a shell script under GNU time. Its arguments are `"$@"`. */
export async function run(script: string, args: readonly string[]): Promise<CommandUsage> {
  const shell = ['bash', '-o', 'pipefail', '-c', script, 'bash', ...args];
  const { code, out, err } = await finish(spawn('time', ['-f', 'usage %U %S %M', ...shell]), '');
  assert.equal(code, 0, `${args.join(' ')}: ${out.slice(-1_000)}${err.slice(-2_000)}`);
  const [user, system, kib] = err.trimEnd().split(' ').slice(-3).map(Number);
  return { out, err, cpuSeconds: user + system, peakMiB: kib / 1024 };
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'latin1');
  } catch {
    return '';
  }
}

/** Finds the processes of the benchmark by its temporary folders, and by their parents. */
export class Meter {
  readonly folders: string[] = [];
  /** By worker, the peak of its resident memory and of the private part of that. */
  readonly workers = new Map<string, { residentMiB: number; privateMiB: number }>();
  readonly #watched = new Map<string, Watched>();

  /** @param worker whose private memory counts instead of that of the command */
  async measure(work: () => Promise<CommandUsage | undefined>, worker?: string): Promise<Usage> {
    const ticks = { server: 0, own: 0 };
    let workerMiB = 0;
    const sample = (): void => {
      for (const { watched, moreTicks, privateMiB } of this.#sample()) {
        ticks[watched.isServer ? 'server' : 'own'] += moreTicks;
        if (worker !== undefined && watched.worker === worker)
          workerMiB = Math.max(workerMiB, privateMiB);
      }
    };
    this.#sample();
    const startMs = performance.now();
    using _sampling = setInterval(sample, SAMPLE_MS);
    const command = await work();
    const seconds = (performance.now() - startMs) / 1_000;
    sample();
    const ownCpuSeconds = ticks.own / TICKS_PER_SECOND + (command?.cpuSeconds ?? 0);
    const cpuSeconds = ownCpuSeconds + ticks.server / TICKS_PER_SECOND;
    const peakMiB = worker === undefined ? (command?.peakMiB ?? 0) : workerMiB;
    return { seconds, cpuSeconds, ownCpuSeconds, peakMiB };
  }

  #sample() {
    return readdirSync('/proc').flatMap((pid) => {
      const fields = /^\d+$/.test(pid)
        ? readProc(pid, 'stat')
            .replace(/^.*\) /s, '')
            .split(' ')
        : [];
      const watched = fields.length > 12 ? this.#watch(pid, fields[1]) : undefined;
      if (watched === undefined) return [];
      const moreTicks = Number(fields[11]) + Number(fields[12]) - watched.ticks;
      watched.ticks += moreTicks;
      return { watched, moreTicks, privateMiB: this.#noteMemory(pid, watched) };
    });
  }

  /** Commands are left to GNU time, which also sees their last moments. */
  #watch(pid: string, parent: string): Watched | undefined {
    const isChild = this.#watched.has(parent);
    const line = readProc(pid, 'cmdline').replaceAll('\0', ' ');
    const isServer = /\/(mysqld|minio) /.test(line);
    const isOwn =
      (isServer && parent === String(process.pid)) ||
      (line.includes(' --daemon') && this.folders.some((it) => line.includes(it)));
    if (!isChild && !isOwn && !this.#watched.has(pid)) return undefined;
    // A process can be seen before it has executed its program.
    const worker = /worker\.(?:mjs|ts) (\S+)/.exec(line)?.[1] ?? / --(daemon) /.exec(line)?.[1];
    const watched = { isServer, worker, ticks: this.#watched.get(pid)?.ticks ?? 0 };
    this.#watched.set(pid, watched);
    return watched;
  }

  #noteMemory(pid: string, { worker }: Watched): number {
    if (worker === undefined) return 0;
    const status = readProc(pid, 'status');
    const [resident, own] = ['VmHWM', 'RssAnon'].map(
      (name) => Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1] ?? 0) / 1024,
    );
    const peak = this.workers.getOrInsert(worker, { residentMiB: 0, privateMiB: 0 });
    peak.residentMiB = Math.max(peak.residentMiB, resident);
    peak.privateMiB = Math.max(peak.privateMiB, own);
    return own;
  }
}
