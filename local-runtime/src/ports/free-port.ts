import { createServer } from 'node:net';
import { LOOPBACK, RuntimeFailedError } from '@radondb/runtime/command';
import { listen } from '@radondb/runtime/http';

/** The local runtime listens only on loopback. */

export async function isFreePort(port: number, host = LOOPBACK): Promise<boolean> {
  const server = createServer();
  try {
    await listen(server, { host, port, exclusive: true });
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}

/**
 * Returns the first free port at or above `from` that is not in `taken`, and adds it to `taken`.
 * @throws RuntimeFailedError if there is none
 */
export async function takeFreePort(from: number, taken: Set<number>): Promise<number> {
  for (let port = from; port <= 65_535; port += 1) {
    if (taken.has(port) || !(await isFreePort(port))) continue;
    taken.add(port);
    return port;
  }
  throw new RuntimeFailedError(`There is no free port on ${LOOPBACK} from ${from} up`);
}
