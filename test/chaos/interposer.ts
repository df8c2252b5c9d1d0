import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, open, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { compile } from './compile.ts';
import type { MachineTrouble, SlowSyncs } from './ports.ts';

/** As `interpose.c` numbers them. */
const DISK = { works: 0n, stalls: 1n, fails: 2n, full: 3n, slow: 4n, readsSlowly: 5n } as const;
const CRASHED_AT_BYTE = 32;
const NS_A_MS = 1_000_000;
const US_A_MS = 1_000;

/** A library between the members' processes and the C library: it gives one process a disk that stalls, or a clock that is wrong. */
export class Interposer {
  /** @throws Error when there is no C compiler */
  static async build(folder: string): Promise<Interposer> {
    await mkdir(folder, { recursive: true });
    const libraries = ['interpose', 'slow-files'].map(async (name) => {
      const library = join(folder, `${name}.so`);
      await compile(`${name}.c`, library, ['-shared', '-fPIC', `-DFOLDER="${folder}"`]);
      return library;
    });
    return new Interposer(folder, (await Promise.all(libraries)).join(':'));
  }

  readonly #folder: string;
  /** For whoever starts the members. */
  readonly env: Readonly<Record<string, string>>;

  private constructor(folder: string, libraries: string) {
    this.#folder = folder;
    this.env = { LD_PRELOAD: libraries };
  }

  /** Servers that this process starts within `work` are started with it. */
  async around<T>(work: () => Promise<T>): Promise<T> {
    Object.assign(process.env, this.env);
    try {
      return await work();
    } finally {
      for (const name of Object.keys(this.env)) delete process.env[name];
    }
  }

  /** @throws Error when the process was started without `env` */
  async tell(pid: number, what: MachineTrouble): Promise<void> {
    const { disk, clockMs, slowMs = 0, crashAfter = 0 } = what;
    const clockNs = BigInt(clockMs) * BigInt(NS_A_MS);
    const slowUs = BigInt(slowMs * US_A_MS);
    const words = new BigInt64Array([DISK[disk], clockNs, slowUs, BigInt(crashAfter)]);
    const control = await open(join(this.#folder, String(pid)), 'r+');
    try {
      await control.write(words, 0, words.byteLength, 0);
    } finally {
      await control.close();
    }
  }

  /** Applies during `work`. Returns whether a sync of each member was delayed. */
  async delaySyncs(
    members: readonly string[],
    { files, delayMs, isIdle = false }: SlowSyncs,
    work: () => Promise<void>,
  ): Promise<boolean> {
    const paths = members.map((member) => join(this.#folder, member));
    try {
      for (const path of paths) {
        await rm(`${path}.delayed`, { force: true });
        await writeFile(`${path}.slow`, `${delayMs} ${files} ${Number(isIdle)}`);
      }
      await work();
      return paths.every((path) => existsSync(`${path}.delayed`));
    } finally {
      for (const path of paths) await rm(`${path}.slow`, { force: true });
    }
  }

  /** When that process ended as it was told to; unix milliseconds. Null: it did not. */
  async crashedAtMs(pid: number): Promise<number | null> {
    const words = await readFile(join(this.#folder, String(pid)));
    const atNs = words.readBigInt64LE(CRASHED_AT_BYTE);
    return atNs === 0n ? null : Number(atNs) / NS_A_MS;
  }
}

export function hasCompiler(): boolean {
  try {
    execFileSync('cc', ['--version'], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}
