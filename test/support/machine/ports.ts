/**
 * Ports that a test's servers listen on, also after they were stopped for a while. They lie below those that the system gives to connections
 * and to whoever asks for any port: one of these would now and then be taken between two starts of a server.
 */
import { createServer, type Server } from 'node:net';

const HOST = '127.0.0.1';
const FIRST_PORT = 14_000;
/** API servers' ports begin here. */
const END = 20_000;
const PORTS_IN_BLOCK = 200;

/** The first port of this process's block: whoever listens on it has the block. */
let block: Promise<number> | null = null;
let next = 1;

/** Ports that nobody listens on, and that no other test process is given. */
export async function freePorts(count: number): Promise<readonly number[]> {
  block ??= takeBlock();
  const first = await block;
  const ports: number[] = [];
  for (let tries = 0; ports.length < count; tries += 1) {
    if (tries > PORTS_IN_BLOCK) throw new Error(`no ${count} free ports from ${first}`);
    const port = first + next;
    next = (next % (PORTS_IN_BLOCK - 1)) + 1;
    const server = await listen(port);
    if (server === null) continue;
    await new Promise((resolve) => server.close(resolve));
    ports.push(port);
  }
  return ports;
}

async function takeBlock(): Promise<number> {
  for (let first = FIRST_PORT; first < END; first += PORTS_IN_BLOCK) {
    // Held until the process ends; it does not keep it alive.
    if ((await listen(first))?.unref() !== undefined) return first;
  }
  throw new Error(`every block of ports from ${FIRST_PORT} to ${END - 1} is taken`);
}

async function listen(port: number): Promise<Server | null> {
  const server = createServer();
  return await new Promise((resolve) => {
    server.once('error', () => resolve(null));
    server.listen({ host: HOST, port, exclusive: true }, () => resolve(server));
  });
}
