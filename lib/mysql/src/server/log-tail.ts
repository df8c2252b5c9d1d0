import { open } from 'node:fs/promises';

const TAIL_BYTES = 16 * 1024;
const TAIL_LINES = 12;

/** The hint for an error log that reports corrupt data files. */
export const DAMAGED =
  'The data directory is corrupt. Do not delete it: this member can be rebuilt from a clone.';

export const NO_AIO = 'The node has no asynchronous I/O contexts left: raise fs.aio-max-nr.';

const PORT_IN_USE = 'A port is in use by another process.';
const DATA_IN_USE = 'Another mysqld is using this data directory.';
/** Hints that blame another process, not this server's settings or data. */
export const IN_USE: ReadonlySet<string | null> = new Set([PORT_IN_USE, DATA_IN_USE]);

/** Patterns in the error log, with advice for the user. The first match wins. */
const HINTS: readonly (readonly [RegExp, string])[] = [
  [/io_setup\(\)|Cannot initialize AIO/u, NO_AIO],
  [
    /Can't start server: Bind on TCP\/IP port|Address already in use|Do you already have another mysqld/iu,
    PORT_IN_USE,
  ],
  [
    /Unable to lock \.\/ibdata1|InnoDB: Check that you do not already have another mysqld/iu,
    DATA_IN_USE,
  ],
  [
    /No space left on device|errno: 28|Disk is full/iu,
    'The disk is full: free some space or expand the volume.',
  ],
  [
    /Permission denied|errno: 13|OS error: 13/iu,
    'mysqld cannot access its files: check their owner and permissions.',
  ],
  [/Cannot allocate memory/u, 'mysqld cannot allocate memory: raise the memory limit.'],
  [/corrupt|checksum mismatch|Assertion failure/iu, DAMAGED],
  // A newer series has begun to upgrade the data, and the member was rolled back.
  [/Invalid MySQL server downgrade/u, DAMAGED],
  [/unknown variable|unknown option/iu, 'my.cnf has an option that this mysqld does not support.'],
  [/Can't open shared library/iu, 'A plugin library is missing: check plugin_dir.'],
];

/**
 * The log's current size, which is where the lines of the next start begin. Creates a missing log.
 */
export async function logSize(file: string): Promise<number> {
  await using handle = await open(file, 'a');
  return (await handle.stat()).size;
}

/**
 * The last error lines after offset `from`, or the last lines if there is no error, with a hint.
 */
export async function readLogTail(
  file: string,
  from: number,
): Promise<{ readonly lines: readonly string[]; readonly hint: string | null }> {
  await using handle = await open(file, 'r');
  const { size } = await handle.stat();
  const start = Math.max(from, size - TAIL_BYTES);
  const buffer = Buffer.alloc(Math.max(0, size - start));
  await handle.read(buffer, 0, buffer.length, start);
  const all = buffer
    .toString('utf8')
    .split('\n')
    .filter((line) => line.trim() !== '');
  const errors = all.filter((line) => line.includes('[ERROR]'));
  const lines = (errors.length > 0 ? errors : all).slice(-TAIL_LINES);
  const text = (errors.length > 0 ? errors : all).join('\n');
  return { lines, hint: HINTS.find(([pattern]) => pattern.test(text))?.[1] ?? null };
}
