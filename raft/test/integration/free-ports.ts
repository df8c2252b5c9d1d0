import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';

/**
 * A base such that the next six ports are free. The ports lie below the ephemeral range, where an
 * outgoing connection could take the port of a node that is not running.
 */
export async function freeBase(): Promise<number> {
  for (;;) {
    const base = randomInt(10_000, 13_000);
    const servers = Array.from({ length: 6 }, () => net.createServer());
    const taken = await Promise.allSettled(
      servers.map((server, i) => once(server.listen(base + 1 + i, '127.0.0.1'), 'listening')),
    );
    await Promise.all(servers.map((server) => new Promise((done) => server.close(done))));
    if (taken.every(({ status }) => status === 'fulfilled')) return base;
  }
}
