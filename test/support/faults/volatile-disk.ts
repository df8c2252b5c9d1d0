/** A file system on a loop device that can lose its unsynced data, as in a power loss. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../wait.ts';

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. */
const SHUT_DOWN = 'open(D, $ARGV[0]) && ioctl(D, 0x8004587d, $how = pack("L", 2)) or die $!';
const BOOT_ID = '/proc/sys/kernel/random/boot_id';

/**
 * Executes this test file again in its own mount namespace, so that no other process sees its boot
 * ID and no mount outlives it. Returns the reason to skip the test, or false.
 */
export function enterMountNamespace(): string | false {
  if (process.env['RADONDB_TEST_INSIDE'] !== undefined) return false;
  if (!existsSync('/dev/loop-control') || spawnSync('unshare', ['--mount', 'true']).status !== 0)
    return 'loop devices need root';
  const command = ['env', 'unshare', '--mount', process.execPath, ...process.execArgv];
  return process.execve('/usr/bin/env', [...command, ...process.argv.slice(1)], {
    ...process.env,
    RADONDB_TEST_INSIDE: '1',
  });
}

/** Call `enterMountNamespace` first. */
export class VolatileDisk {
  readonly #folder: string;
  readonly #image: string;
  readonly #bootId: string;

  /** Mounts a copy of `folder` over it, and keeps the image in `scratch`. */
  constructor(folder: string, scratch: string) {
    this.#folder = folder;
    this.#image = join(scratch, 'disk.img');
    this.#bootId = join(scratch, 'boot-id');
    mkdirSync(folder, { recursive: true });
    execFileSync('mkfs.ext4', ['-q', '-d', folder, this.#image, '16G']);
    this.#boot();
    execFileSync('mount', ['--bind', this.#bootId, BOOT_ID]);
    rmSync(join(folder, 'lost+found'), { recursive: true });
  }

  /** The processes are frozen first, so that none of them reacts to an I/O error. */
  losePower(pids: readonly number[]): void {
    if (!pids.every((pid) => pid > 0)) throw new Error(`a process is not running: ${pids.join()}`);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    execFileSync('perl', ['-e', SHUT_DOWN, this.#folder]);
    spawnSync('kill', ['-KILL', ...pids.map(String)]);
  }

  /** Mounts what has survived, with a new boot ID. */
  async reboot(): Promise<void> {
    await eventually(
      'the disk is released',
      () => spawnSync('umount', [this.#folder]).status === 0,
    );
    this.#boot();
  }

  close(): void {
    spawnSync('umount', ['--lazy', this.#folder]);
    spawnSync('umount', [BOOT_ID]);
  }

  #boot(): void {
    writeFileSync(this.#bootId, randomUUID());
    execFileSync('mount', ['-o', 'loop', this.#image, this.#folder]);
  }
}
