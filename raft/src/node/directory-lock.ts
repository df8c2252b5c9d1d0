/**
 * An exclusive lock on a directory. The lock is a Unix socket on which its owner listens. The
 * kernel closes it when the process exits, so a lock that refuses connections is stale. A PID file
 * would not work, because PIDs are reused and differ between containers.
 */
import { randomUUID } from 'node:crypto';
import { link, open, rename, rm } from 'node:fs/promises';
import net from 'node:net';
import path from 'node:path';
import { FileLogError } from './errors.ts';

const NAME = 'lock';

/** An exclusive lock, which is held until `release` is called or the process exits. */
export interface DirectoryLock {
  release(): Promise<void>;
}

function listen(at: string): Promise<net.Server> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => socket.destroy());
    server.once('error', reject);
    server.listen(at, () => {
      // The lock must not keep the process alive.
      server.unref();
      resolve(server);
    });
  });
}

function isListening(at: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(at);
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/**
 * Locks an existing directory against other processes on this host, as `FileLog` does.
 * @throws FileLogError `RAFT_LOG_IN_USE` if it is already locked
 */
export async function lockDirectory(directory: string): Promise<DirectoryLock> {
  await using handle = await open(directory, 'r');
  // Socket paths are limited to about 100 bytes. The path through the descriptor is always short.
  const base = process.platform === 'linux' ? `/proc/self/fd/${handle.fd}` : directory;
  const own = `${NAME}.${randomUUID()}`;
  const server = await listen(`${base}/${own}`);
  try {
    await claim(directory, base, own);
  } catch (error) {
    await closeServer(server);
    throw error;
  } finally {
    await rm(path.join(directory, own), { force: true });
  }
  return {
    release: async () => {
      await rm(path.join(directory, NAME), { force: true });
      await closeServer(server);
    },
  };
}

function closeServer(server: net.Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
  });
}

/** Links this process's socket to the lock's name, which fails atomically if the name exists. */
async function claim(directory: string, base: string, own: string): Promise<void> {
  const file = path.join(directory, NAME);
  for (let tries = 0; tries < 3; tries++) {
    try {
      await link(path.join(directory, own), file);
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    if (await isListening(`${base}/${NAME}`)) break;
    const dead = `${NAME}.${randomUUID()}`;
    try {
      await rename(file, path.join(directory, dead));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') continue;
      throw error;
    }
    // If another process acquired the lock just before the rename, restore its lock.
    const stolen = await isListening(`${base}/${dead}`);
    if (stolen) await link(path.join(directory, dead), file);
    await rm(path.join(directory, dead), { force: true });
    if (stolen) break;
  }
  throw new FileLogError(
    'RAFT_LOG_IN_USE',
    `${directory} is in use by another process: stop that one, or give this node a directory of its own`,
    { file },
  );
}
